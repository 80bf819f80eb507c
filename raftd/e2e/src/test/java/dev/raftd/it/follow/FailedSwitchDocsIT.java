package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.FENCED;
import static dev.raftd.it.follow.StoreProcess.LONG_PAUSE;
import static dev.raftd.it.follow.StoreProcess.SKIP_CLIENTS;
import static dev.raftd.it.follow.StoreProcess.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus;
import dev.raftd.it.Dist;
import dev.raftd.it.Manual;
import dev.raftd.it.grpc.Method;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows the manual's steps for a copy that loses its quorum for good, before and after the switch is committed.
@Tag("full")
@Tag("soak-etcd")
final class FailedSwitchDocsIT extends CopySiteFixture {
    private static final int LIST_ARCHIVE = 0;
    private static final int SOURCE_REVISION = 1;
    private static final int LIFT_FENCE = 2;

    private StoreProcess etcd;
    private SourceProxy proxy;
    private Path archive;
    private List<StoreProcess> copies;
    private StoreProcess leader;

    @BeforeEach
    void startACopyThatForwards() throws Exception {
        etcd = site.etcd();
        proxy = site.proxyOf(List.of(etcd));
        archive = site.newPath("archive");
        copies = site.threeCopiesThrough(proxy, "--backup-to=" + archive);
        leader = CopySite.leaderOf(copies).forward();
    }

    private static String run(String script) throws IOException, InterruptedException {
        return CopySite.run(List.of("env", "PATH=" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"), "sh", "-ec", script));
    }

    private String runBlock(int block) throws IOException, InterruptedException {
        return run(Manual.blocks("The copy loses its quorum while switching", "operate/failed-switch.md").get(block)
                .replace("SOURCE", etcd.url()).replace("ARCHIVE", archive.toString()));
    }

    private long archivedPut(String value) throws InterruptedException {
        long revision = leader.put("a", value);
        leader.await("the archive", () -> leader.member().status().backup().revision() == revision);
        return revision;
    }

    private void loseQuorum() {
        CopySite.followersOf(copies).forEach(StoreProcess::kill);
        leader.awaitFollow("the leader to step down", status -> !status.leading());
    }

    /// Ignores the exit status, which is 1 if the copy has a problem.
    private String followStatus() throws IOException, InterruptedException {
        return Dist.run("", Dist.command("raftctl", "--endpoints=" + leader.url(), "--timeout=60s", "follow", "status")).out();
    }

    @Test
    void theSourceContinuesIfTheCopyHasNotTakenOver() throws Exception {
        long revision = archivedPut("forwarded");
        SourceProxy.Hold raised = proxy.holdResponses(SourceProxy.FENCES);
        var _ = leader.requestSwitch(SKIP_CLIENTS, LONG_PAUSE);
        raised.awaitMessage();
        loseQuorum();
        assertThat(leader.raftctl("why")).contains("source_fenced");
        assertThat(followStatus()).containsPattern("state +" + FollowStatus.SWITCHING).containsPattern("\nrevision +" + revision + "\n");
        leader.kill();

        assertThat(runBlock(LIST_ARCHIVE)).contains("restorable: revisions 1 to " + revision + ",");
        assertThat(runBlock(SOURCE_REVISION)).isEqualTo("\"Revision\" : " + revision + "\n");
        assertThat(etcd.send(Method.PUT, putOf("a", "too early")).text()).isEqualTo(FENCED);
        assertThat(runBlock(LIFT_FENCE)).contains("CORRUPT");
        assertThat(etcd.get("a")).isEqualTo("forwarded");
        assertThat(etcd.put("a", "direct")).isEqualTo(revision + 1);

        StoreProcess second = site.copyOf(etcd, "--backup-to=" + site.newPath("archive")).forward();
        assertThat(second.switchOver(SKIP_CLIENTS).revision()).isEqualTo(revision + 1);
        assertThat(second.get("a")).isEqualTo("direct");
    }

    @Test
    void theArchiveIsRestoredIfTheCopyHasTakenOver() throws Exception {
        long switched = leader.switchOver(SKIP_CLIENTS).revision();
        long revision = archivedPut("only on the copy");
        loseQuorum();
        assertThat(followStatus()).containsPattern("state +" + FollowStatus.SWITCHED).containsPattern("\nrevision +" + revision + "\n");
        leader.kill();

        assertThat(runBlock(LIST_ARCHIVE)).contains("restorable: revisions 1 to " + revision + ",");
        assertThat(runBlock(SOURCE_REVISION)).isEqualTo("\"Revision\" : " + switched + "\n");
        etcd.kill();
        StoreProcess restored = site.restored(CopySite.Launcher.RAFTD_START, archive);
        assertThat(restored.get("a")).isEqualTo("only on the copy");
        assertThat(restored.put("a", "restored")).isGreaterThan(revision);
    }

    @Test
    void theCommandsOfWhyRecoverACopyThatHasTakenOver() throws Exception {
        leader.switchOver(SKIP_CLIENTS);
        long revision = archivedPut("only on the copy");
        loseQuorum();
        List<String> commands = leader.raftctl("why").replace("    #   ", "    ").lines().filter(line -> line.startsWith("    raftd "))
                .toList();
        assertThat(commands).isNotEmpty();
        leader.kill();
        etcd.kill();

        run(String.join("\n", commands));
        for (StoreProcess copy : copies) {
            if (!copy.equals(leader)) {
                copy.loseData();
            }
            copy.launchWithout(proxy.follow());
        }
        for (StoreProcess copy : copies) {
            copy.awaitReady();
            copy.await("three voters", () -> copy.member().status().config().voters().size() == 3);
            assertThat(copy.get("a")).isEqualTo("only on the copy");
        }
        assertThat(leader.put("a", "recovered")).isGreaterThan(revision);
    }
}
