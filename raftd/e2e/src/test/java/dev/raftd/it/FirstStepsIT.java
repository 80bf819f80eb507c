package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The distribution does what a new user tries first.
@Tag("smoke")
final class FirstStepsIT extends ArchivedMembers {
    @Test
    void aPutInTheShellOfDevSurvivesARestoreAndAKill() throws Exception {
        Path snapshot = dir.resolve("backup.snap");
        Dist.Result shell = Dist.run("""
                put --timeout 2m greeting hello
                get --timeout 2m greeting
                snapshot save --timeout 2m '%s'
                """.formatted(snapshot), Dist.command("raftctl", "dev"));
        assertThat(shell.status()).as(shell.toString()).isZero();
        assertThat(shell.out()).contains("hello");

        Member restored = createCluster("restore", snapshot.toString());
        assertThat(restored.put("farewell", "bye", "farewell").statusCode()).isEqualTo(200);
        restored.kill();
        restored.start();
        awaitHealthy(restored);
        assertThat(run("raftctl", "-e", restored.clientUrl, "--timeout", "2m", "get", "greeting").strip()).isEqualTo("hello");
        assertThat(run("raftctl", "-e", restored.clientUrl, "--timeout", "2m", "get", "farewell").strip()).isEqualTo("bye");
    }

    /// A failed training does not fail the build, and the JVM silently ignores a cache that does not fit.
    @ParameterizedTest
    @ValueSource(strings = {"raftd", "raftctl"})
    void aProgramLoadsItsClassesFromTheTrainedCache(String program) throws Exception {
        assumeFalse(Boolean.getBoolean("skip.aot"), "the AOT cache is not built; run mvn verify without -Dskip.aot");
        List<String> command = Dist.command(program, "--version");
        command.addAll(0, List.of("env", program.toUpperCase(Locale.ROOT) + "_JAVA_OPTS=-Xlog:class+load"));
        assertThat(Dist.run("", command).out().lines().filter(line -> line.contains(" picocli.CommandLine "))).singleElement().asString()
                .endsWith("source: shared objects file");
    }
}
