package dev.raftd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A sentence is for people, and may be reworded at any time. Code that needs one of its facts gets a field.
final class SentencesTest {
    private static final String SENTENCE = "(\\b(detail|next|sentence)\\(\\)|\\b(detail|sentence)\\b)";
    private static final String SEARCH = "(contains|startsWith|endsWith|indexOf|lastIndexOf|matches|regionMatches|split|replace\\w*)\\(";
    private static final Pattern SEARCHES_SENTENCE = Pattern
            .compile(SENTENCE + "\\)?\\s*\\.(" + SEARCH + "|equals\\(\")|\\.matcher\\([\\w.()\\s]*?" + SENTENCE);
    /// The reader of stored texts, and the removal of a final period.
    private static final Set<String> ALLOWED = Set.of("StoredTexts.java", "ExitReason.java");

    @Test
    @Tag("full")
    @Tag("gate")
    void onlyTheReaderOfStoredTextsSearchesASentence() throws IOException {
        List<String> searches = new ArrayList<>();
        for (Path sources : Modules.directories("src/main/java")) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(SentencesTest::isChecked).toList()) {
                    SEARCHES_SENTENCE.matcher(Files.readString(file)).results()
                            .forEach(found -> searches.add(file.getFileName() + ": " + found.group()));
                }
            }
        }
        assertThat(searches).as("give the fact a field; only StoredTexts reads sentences, from data that has no fields").isEmpty();
    }

    /// The simulation checks what members say, as a test does.
    private static boolean isChecked(Path file) {
        return file.toString().endsWith(".java") && !ALLOWED.contains(file.getFileName().toString())
                && !file.toString().contains("/dev/raftd/simulation/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"problem.detail().endsWith(WAIT)", "cause.next()\n    .contains(DISARM)", "sentence.split(\"; \")",
            "USER.matcher(e.problem().detail())", "String.valueOf(own.detail()).startsWith(x)", "cause.sentence().equals(\"down\")"})
    void aSearchIsFound(String code) {
        assertThat(code).containsPattern(SEARCHES_SENTENCE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cause.next() + \"; then\"", "detail.substring(0, MAX)", "detail.equals(lastReport)",
            "alarm.code().equals(\"io\")"})
    void otherUsesAreAllowed(String code) {
        assertThat(code).doesNotContainPattern(SEARCHES_SENTENCE);
    }
}
