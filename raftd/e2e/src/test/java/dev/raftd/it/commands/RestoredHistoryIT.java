package dev.raftd.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.HistoryResponse;
import dev.raftd.api.Paths;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak-backup")
final class RestoredHistoryIT {
    private static void writeAndArchive(Member member, String script) throws Exception {
        member.start();
        member.awaitStartOrExit();
        assertThat(Ctl.at(member.clientUrl).patient().input(script).run().err()).isEmpty();
        RealCluster.await("the archive", () -> member.get(Paths.BACKUP_VERIFY).body().contains("\"ok\":true"), member::output);
    }

    @Test
    void theHistoryFollowsARestoreWithoutTheUndoneChangesOrAGap(@TempDir Path dir) throws Exception {
        String archive = dir.resolve("archive").toString();
        try (Member first = Member.alone(dir, Map.of(), "--backup-to", archive)) {
            writeAndArchive(first, "put k kept\n");
            assertThat(first.put("k", "undone", "second").statusCode()).isEqualTo(200);
            RealCluster.await("the write", () -> first.status().backup().revision() == 3, first::output);
            first.stop();
        }
        List<Integer> ports = Dist.freePorts(2);
        String peers = "1=http://127.0.0.1:" + ports.getFirst();
        String url = "http://127.0.0.1:" + ports.getLast();
        String data = dir.resolve("restored").toString();
        Dist.Result restore = Dist.run("raftd", "restore", archive, "--id", "1", "--peers", peers, "--data-dir", data, "--to-revision", "2",
                "--bump-revision", "1500");
        assertThat(restore.status()).as(restore.err()).isZero();
        try (Member second = new Member(1, url, dir.resolve("restored.log"),
                Dist.command("raftd", "start", "--id", "1", "--peers", peers, "--data-dir", data, "--listen-client", url, "--backup-to",
                        archive),
                Map.of())) {
            writeAndArchive(second, "put k later\n");
            Run run = Ctl.at(url).patient().run("history", "--prefix", "k", "-o", "json");
            assertThat(run.status()).as(run.toString()).isZero();
            assertThat(Member.JSON.readValue(run.out(), HistoryResponse.class).changes())
                    .extracting(change -> change.revision() + " " + change.value().asUtf8()).containsExactly("2 kept", "1503 later");
        }
    }
}
