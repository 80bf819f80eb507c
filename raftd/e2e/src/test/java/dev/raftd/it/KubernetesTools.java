package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Finds and runs the programs that the tests of Kubernetes need.
final class KubernetesTools {
    static final Path TOP = Path.of(System.getProperty("top.dir"));

    private KubernetesTools() {}

    static void assumeInstalled(String... programs) {
        for (String program : programs) {
            assumeTrue(Stream.of(System.getenv("PATH").split(":", -1)).anyMatch(dir -> Files.isExecutable(Path.of(dir, program))),
                    program + " is not installed; .ci/install-tools installs it");
        }
    }

    /// Runs a command that must succeed, and returns its output.
    static String output(List<String> command) throws IOException, InterruptedException {
        Dist.Result result = Dist.run("", command);
        assertThat(result.status()).as("%s: %s", command, result).isZero();
        return result.out();
    }
}
