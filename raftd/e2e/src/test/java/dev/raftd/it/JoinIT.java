package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SegmentedLog;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Restarts joining members before they have received the log.
@Tag("soak-membership")
final class JoinIT {
    @TempDir
    Path dir;

    /// The stored term does not contain the URLs of the other members. Without them, the member would wait for a leader forever.
    @Test
    @Timeout(900)
    void joiningMemberThatStoredOnlyATermRequestsTheMembersAgain() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 1)) {
            Member joining = cluster.joining(2);
            HttpResponse<String> added = cluster.awaitLeader().post(Paths.MEMBERS,
                    "{\"id\":2,\"peerUrl\":\"" + cluster.peerUrl(joining) + "\",\"learner\":false}");
            assertThat(added.statusCode()).as(added.body()).isEqualTo(200);
            MembersResponse members = Member.JSON.readValue(added.body(), MembersResponse.class);
            storeOnlyATerm(dir.resolve("node-2"), members.clusterId());
            joining.start();
            cluster.awaitApplied(members.index());
            cluster.await("a vote", () -> joining.status().config().voters().equals(List.of(1L, 2L)));
        }
    }

    @Test
    @Timeout(900)
    void peersAreIgnoredOnceTheMemberHasData() throws Exception {
        storeOnlyATerm(dir.resolve("node-2"), "00000000000000cc");
        List<Integer> ports = Dist.freePorts(2);
        String founders = "1=http://127.0.0.1:1,3=http://127.0.0.1:3";
        try (Member added = new Member(2, "http://127.0.0.1:" + ports.get(0), ports.get(1), dir, "--peers", founders)) {
            added.start();
            RealCluster.await("the member to start or exit", () -> added.output().contains("raftd 2 ready") || !added.isRunning(),
                    added::output);
            assertThat(added.stop()).isZero();
            assertThat(added.output()).contains("--peers is ignored");
        }
    }

    private static void storeOnlyATerm(Path dataDir, String clusterId) {
        DataDir opened = DataDir.open(RealDisk.open(dataDir), new Identity(2, Long.parseUnsignedLong(clusterId, 16)));
        try (SegmentedLog log = CrashRecovery.open(opened, LogConfig.DEFAULT).log()) {
            log.append(new HardState(1, 0, 0), List.of());
            log.sync();
        }
        opened.close();
    }
}
