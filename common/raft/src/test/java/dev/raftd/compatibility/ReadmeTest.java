package dev.raftd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import dev.raftd.raft.RawNode;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The library promises what its README shows.
class ReadmeTest {
    private static final Path README = Path.of(System.getProperty("top.dir"), "common/README.md");
    private static final Pattern PACKAGE_ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\|(.*)$");
    private static final Pattern CLASS_NAME = Pattern.compile("`([A-Z]\\w+)`");

    @Test
    void theReadyLoopPrintsWhatTheReadmeSays(@TempDir Path dir) throws IOException, InterruptedException {
        String readme = Files.readString(README);
        Path source = Files.writeString(dir.resolve("Example.java"), block(readme, "java"));
        Path java = Path.of(System.getProperty("java.home"), "bin/java");
        String classPath = locationOf(RawNode.class) + File.pathSeparator + locationOf(CodedInputStream.class);
        Path errors = dir.resolve("errors");

        Process process = new ProcessBuilder(java.toString(), "-XX:TieredStopAtLevel=1", "-cp", classPath, source.toString())
                .redirectError(errors.toFile()).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = process.waitFor();

        assertThat(status).as("the example printed: %s%s", out, Files.readString(errors)).isZero();
        assertThat(out).isEqualTo(block(readme, "text"));
    }

    @Test
    void everyClassInTheTableIsPublic() throws IOException, ClassNotFoundException {
        List<String> names = PACKAGE_ROW.matcher(Files.readString(README)).results().flatMap(row -> classNames(row).stream()).toList();
        assertThat(names).contains(RawNode.class.getName());
        for (String name : names) {
            assertThat(Modifier.isPublic(Class.forName(name).getModifiers())).as(name).isTrue();
        }
    }

    private static List<String> classNames(MatchResult row) {
        return CLASS_NAME.matcher(row.group(2)).results().map(name -> "dev.raftd." + row.group(1) + "." + name.group(1)).toList();
    }

    private static String block(String markdown, String language) {
        Matcher block = Pattern.compile("(?s)```" + language + "\n(.*?)```").matcher(markdown);
        assertThat(block.find()).as("a %s block", language).isTrue();
        return block.group(1);
    }

    private static Path locationOf(Class<?> type) {
        return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }
}
