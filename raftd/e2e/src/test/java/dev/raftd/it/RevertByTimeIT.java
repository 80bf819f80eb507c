package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A revert by time with real processes, after a large deletion and without a readable archive.
@Tag("full")
@Tag("soak-commands")
final class RevertByTimeIT {
    private static final int KEYS = 1_500;
    /// Needs quotes and an escape in a shell.
    private static final String PREFIX = "it's $HOME\t/";

    @Test
    void thePrintedCommandFinishesATerminatedRevertAfterARestart(@TempDir Path dir) throws Exception {
        Path archive = dir.resolve("mount/archive");
        Files.createDirectories(archive);
        try (Member member = Member.alone(dir, Map.of(), "--backup-to", archive.toString(), "--quota", "8MiB", "--request-timeout",
                "60s")) {
            start(member);
            RealCluster.await("the archive", () -> member.get(Paths.BACKUP_VERIFY).body().contains("\"ok\":true"), member::output);
            Files.move(archive.getParent(), dir.resolve("unmounted"));
            StringBuilder keys = new StringBuilder();
            for (int i = 0; i < KEYS; i++) {
                keys.append(Member.JSON.writeValueAsString(Map.of("key", PREFIX + i + "k".repeat(700), "value", "v"))).append('\n');
            }
            assertThat(Dist.run(keys.toString(), raftctl(member, "import")).status()).isZero();
            Instant time = Instant.now();
            assertThat(Dist.run("", raftctl(member, "del", "--prefix", PREFIX)).status()).isZero();

            // the list of keys is larger than the pipe, so the process cannot end by itself
            Path err = dir.resolve("err");
            Process revert = new ProcessBuilder(raftctl(member, "revert", "--prefix", PREFIX, "--to", time.toString(), "--dry-run"))
                    .redirectError(err.toFile()).start();
            try {
                assertThat(revert.getInputStream().read()).as(Files.readString(err)).isEqualTo('c');
                assertThat(revert.toHandle().destroy()).isTrue();
                assertThat(revert.waitFor()).isEqualTo(143);
            } finally {
                revert.destroyForcibly();
            }
            member.kill();
            start(member);

            Dist.Result dryRun = paste(Files.readString(err));
            assertThat(paste(dryRun.err()).out()).contains("from the history", "reverted " + KEYS + " keys");
        }
    }

    private static void start(Member member) throws Exception {
        member.start();
        member.awaitStartOrExit();
        RealCluster.await("a leader", () -> member.get(Paths.KV + "?prefix=none").statusCode() == 200, member::output);
    }

    private static List<String> raftctl(Member member, String... words) {
        List<String> command = Dist.command("raftctl", "-e", member.clientUrl, "--timeout", "60s");
        command.addAll(List.of(words));
        return command;
    }

    private static Dist.Result paste(String message) throws Exception {
        assertThat(message).contains("run: raftctl ");
        Dist.Result result = Dist.run("", List.of("env", "PATH=" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"), "bash", "-c",
                message.substring(message.lastIndexOf("raftctl -e"))));
        assertThat(result.status()).as(result.err()).isZero();
        return result;
    }
}
