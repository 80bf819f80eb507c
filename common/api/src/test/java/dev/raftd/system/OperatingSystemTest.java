package dev.raftd.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.Modules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("full")
@Tag("gate")
@Timeout(180)
final class OperatingSystemTest {
    static Stream<OperatingSystem> systems() {
        return Stream.of(new Linux(), new OtherUnix());
    }

    @ParameterizedTest
    @MethodSource("systems")
    void onlyAStoppedProcessIsStopped(OperatingSystem system) throws Exception {
        Process process = new ProcessBuilder("sh", "-c", "read -r line; kill -STOP $$").start();
        try {
            assertThat(system.isStopped(process.pid())).isFalse();
            process.getOutputStream().close();
            while (!system.isStopped(process.pid())) {
                assertThat(process.isAlive()).isTrue();
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThat(system.isStopped(process.pid())).isFalse();
    }

    @ParameterizedTest
    @MethodSource("systems")
    void aTerminalIsToldFromAPipe(OperatingSystem system) throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/bin/script")), "script is not installed");
        String probe = "\"$JAVA\" --enable-native-access=ALL-UNNAMED -D%s=%s '%s' </dev/null".formatted(OperatingSystem.PROPERTY,
                system.getClass().getSimpleName(), Probe.class.getName());
        ProcessBuilder builder = new ProcessBuilder("script", "-qec", probe + "; " + probe + " | cat", "/dev/null");
        builder.environment().put("JAVA", Path.of(System.getProperty("java.home"), "bin/java").toString());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));

        assertThat(new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .containsExactly("true 20000", "false 10000");
    }

    /// Prints whether its output is a terminal, and its file type.
    static final class Probe {
        public static void main(String[] args) throws IOException {
            OperatingSystem system = OperatingSystem.CURRENT;
            System.out.println(system.isTerminal(1) + " " + Integer.toOctalString((int) system.attribute(1, "mode") & 0170000));
        }
    }

    @Test
    void codeThatNamesTheKernelsFilesReadsThemThroughTheSeam() throws IOException {
        List<String> readers = new ArrayList<>();
        for (Path sources : Modules.directories("src/main/java")) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(Files::isRegularFile).filter(file -> !file.getParent().endsWith("system")).toList()) {
                    String source = Files.readString(file);
                    assertThat(source).as("%s", file).doesNotContain("\"os.name\"");
                    if (source.contains("\"/proc/") || source.contains("\"/sys/")) {
                        assertThat(source).as("%s", file).contains("OperatingSystem.CURRENT.kernelFile(");
                        readers.add(file.getFileName().toString());
                    }
                }
            }
        }
        assertThat(readers).contains("ProcessStalls.java");
    }
}
