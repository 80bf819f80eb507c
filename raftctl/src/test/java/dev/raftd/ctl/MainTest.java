package dev.raftd.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.ctl.client.FakeMember;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Exit status and error output of the process.
class MainTest {
    private record Exit(int status, String err) {}

    private static Exit version(ProcessBuilder.Redirect output) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
                System.getProperty("java.class.path"), Main.class.getName(), "version").redirectOutput(output).start();
        String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Exit(process.waitFor(), err);
    }

    @Test
    void failedOutputIsReportedAndFails() throws Exception {
        File full = new File("/dev/full");
        assumeTrue(full.exists(), "/dev/full is not installed");
        Exit exit = version(ProcessBuilder.Redirect.to(full));
        assertThat(exit.err()).startsWith("raftctl: io: cannot write the output: ").hasLineCount(1);
        assertThat(exit.status()).isEqualTo(74);
    }

    @Test
    void aFullHeapEndsWithOneLine() throws Exception {
        Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx16m", "-cp",
                System.getProperty("java.class.path"), Main.class.getName(), "-e", FakeMember.closedUrl(), "put", "k", "--file",
                "/dev/zero")
                .start();
        assertThat(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8)).startsWith("raftctl: out_of_memory: ")
                .contains("RAFTCTL_JAVA_OPTS=-Xmx").hasLineCount(1);
        assertThat(process.waitFor()).isEqualTo(70);
    }

    @Test
    void discardedOutputSucceeds() throws Exception {
        assertThat(version(ProcessBuilder.Redirect.DISCARD)).isEqualTo(new Exit(0, ""));
    }
}
