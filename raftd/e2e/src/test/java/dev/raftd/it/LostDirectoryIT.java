package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.server.base.exit.ExitStatus;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The data directory of a running member disappears.
@Tag("full")
@Tag("soak-membership")
@Timeout(600)
final class LostDirectoryIT {
    private final List<String> urls = Machines.urls(3);
    @AutoClose
    private final Machines machines;

    LostDirectoryIT(@TempDir Path dir) {
        machines = new Machines(dir);
    }

    @Test
    @Tag("gate")
    void aSingleMemberRefusesWritesAndServesTheSnapshotThatRescuesIt() throws Exception {
        List<String> alone = urls.subList(0, 1);
        Member member = machines.found(alone).getFirst();
        // such a value is in the log's files only
        String large = "v".repeat(600_000);
        assertThat(member.put("large", large, "large").statusCode()).isEqualTo(200);
        machines.shell("mv 'data 1' gone; rm -r gone; mkdir 'data 1'");

        String why = machines.awaitWhy(List.of(member), "cause     directory_lost");
        assertThat(member.put("late", "x", "late").body()).contains("directory_lost");
        assertThat(List.of(member.get("/health"), member.get("/readyz"), member.get("/livez"))).extracting(HttpResponse::statusCode)
                .containsExactly(503, 503, 200);
        machines.follow(why, "raftctl snapshot save");
        assertThat(member.stop()).isZero();
        assertThat(machines.data(1)).isEmptyDirectory();

        machines.shell("raftd restore rescue.snap --data-dir 'data 1' --name m1 --initial-cluster m1=" + alone.getFirst());
        Member restored = machines.start(1, alone);
        machines.awaitKey(restored, "kept");
        assertThat(restored.get(Paths.KV + "/large").body()).contains(large);
    }

    @Test
    @Tag("gate")
    void aMemberThatLosesItsDirectoryBeforeItsFirstTickServesItsData() throws Exception {
        Member member = machines.found(urls.subList(0, 1), "--heartbeat-interval=60000", "--election-timeout=300000").getFirst();
        machines.shell("mv 'data 1' gone; rm -r gone");
        machines.await("the loss", () -> !member.status().alarms().isEmpty());
        assertThat(member.get(Paths.MEMBERS, MembersResponse.class).members().getFirst().clientUrl()).as("the announced URL").isNull();

        assertThat(member.get(Paths.KV + "/kept?serializable=true").statusCode()).isEqualTo(200);
        assertThat(machines.shell("raftctl snapshot save rescue.snap --serializable -e " + member.clientUrl)).contains("keys 1");
    }

    @Test
    void aMemberWithARelativeDirectoryOutlivesTheRenamingOfItsWorkingDirectory(@TempDir Path parent) throws Exception {
        Path before = Files.createDirectory(parent.resolve("before"));
        try (Member member = machines.create(1, Path.of("data"), urls.subList(0, 1)).withCommand(
                words -> Stream.concat(Stream.of("sh", "-c", "cd \"$0\" && exec \"$@\"", before.toString()), words.stream()).toList(),
                Map.of())) {
            member.start();
            machines.write(member, "kept");

            Files.move(before, parent.resolve("after"));

            // these need new segments
            for (int i = 0; i < 10; i++) {
                assertThat(member.put("large", "v".repeat(600_000), "large" + i).statusCode()).isEqualTo(200);
            }
            assertThat(member.status().alarms()).isEmpty();
            assertThat(member.stop()).isZero();
            assertThat(before).doesNotExist();
        }
    }

    @Test
    void aClusterContinuesWhenItsDirectoriesAreBackAndKeepsThemLockedAfterACleanUp() throws Exception {
        List<Member> members = machines.found(urls);
        machines.shell("for n in 1 2 3; do mv \"data $n\" away$n; done");
        for (Member member : members) {
            machines.await("the loss", () -> !member.status().alarms().isEmpty());
        }
        machines.shell("for n in 1 2 3; do ln -s away$n \"data $n\"; done; find away? -empty -delete");
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            machines.await("the return", () -> !member.isRunning() || member.status().alarms().isEmpty());
            if (!member.isRunning()) {
                // it was preparing a segment at that moment
                assertThat(member.awaitExit()).isEqualTo(ExitStatus.RESTART);
                machines.start(i + 1, urls);
            }
        }
        machines.shell("! raftd recover set-aside away1 2> refusal; grep 'another raftd process' refusal");
        machines.write(members.getFirst(), "later");
    }

    @Test
    void aLeaderHandsOverAndRepairsItself() throws Exception {
        List<Member> members = machines.found(urls, "--self-repair");
        Member leader = members.getFirst();
        machines.shell("raftctl transfer " + leader.status().self().id() + " -e " + leader.clientUrl + "; rm 'data 1'/wal/*.wal");
        machines.await("another leader", () -> members.get(1).status().raft().role().equals("StateLeader")
                || members.get(2).status().raft().role().equals("StateLeader"));
        machines.write(members.get(1), "later");
        assertThat(leader.awaitExit()).isEqualTo(ExitStatus.NEEDS_REPAIR);
        assertThat(leader.output()).contains("alarm directory_lost");
        machines.awaitKey(machines.start(1, urls, "--self-repair"), "later");
    }
}
