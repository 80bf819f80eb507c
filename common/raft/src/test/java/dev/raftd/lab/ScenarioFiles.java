package dev.raftd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.raftd.lab.LabRunner.LabSummary;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/// Creates one test for each data file.
final class ScenarioFiles {
    private static final LabRunner.Decoder UTF_8 = (bytes, _) -> new String(bytes, StandardCharsets.UTF_8);

    private ScenarioFiles() {}

    static Stream<DynamicTest> tests(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> sorted = files.sorted().toList();
            assertThat(sorted).isNotEmpty();
            return sorted.stream().map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> passes(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// AssertJ reports the lines that differ.
    private static String diff(String path, String expected, String actual) {
        InputStream output = new ByteArrayInputStream(actual.getBytes(StandardCharsets.UTF_8));
        return catchThrowable(() -> assertThat(output).as(path).hasContent(expected)).getMessage();
    }

    static void passes(Path file) throws IOException {
        StringBuilder out = new StringBuilder();
        LabSummary summary = LabRunner.run(List.of(file), UTF_8, ScenarioFiles::diff, false, out);
        assertThat(summary.allPassed()).as(out.toString()).isTrue();
    }
}
