package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Checks the Debian package without installing it. [SystemdIT] runs it.
@Tag("full")
@Tag("soak-packages")
@Timeout(900)
final class DebianPackageIT {
    @TempDir
    Path dir;

    @Test
    void lintianReportsNoError() throws Exception {
        BuiltPackages.assumeInstalled("lintian");
        Path report = dir.resolve("lintian.txt");

        // On a busy machine, lintian can take longer than Dist.run waits.
        Process lintian = new ProcessBuilder("lintian", "--no-cfg", "--fail-on", "error", BuiltPackages.file("*.deb").toString())
                .redirectErrorStream(true).redirectOutput(report.toFile()).start();
        try {
            int status = lintian.waitFor();
            assertThat(status).as(Files.readString(report)).isZero();
        } finally {
            lintian.destroyForcibly();
        }
    }
}
