package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Assembles a second distribution from the jars of this build.
final class InterruptedBuildIT {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));

    @Test
    void aSignalDuringTheTrainingLeavesNoProcessNoDataAndNoCache(@TempDir Path dir) throws Exception {
        Path temporary = Files.createDirectory(dir.resolve("tmp"));
        Path log = dir.resolve("log");
        Process build = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin/java").toString(), "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary, TOP.resolve("raftd/dist/src/assembly/Assemble.java").toString(), TOP.toString(),
                dir.resolve("dist").toString(), "false", TOP.relativize(Dist.HOME.getParent()).toString()).redirectErrorStream(true)
                .redirectOutput(log.toFile()).start();
        List<ProcessHandle> programs = List.of();
        try {
            RealCluster.await("three members and two clients", () -> build.children().count() == 5, () -> Files.readString(log));
            programs = build.children().toList();
            build.destroy();
            assertThat(build.waitFor(Dist.WAIT_SECONDS, TimeUnit.SECONDS)).isTrue();

            assertThat(programs).noneMatch(ProcessHandle::isAlive);
            assertThat(temporary).isEmptyDirectory();
            assertThat(dir.resolve("dist/lib")).isDirectoryNotContaining("glob:**.aot");
        } finally {
            programs.forEach(ProcessHandle::destroyForcibly);
            build.destroyForcibly();
        }
    }
}
