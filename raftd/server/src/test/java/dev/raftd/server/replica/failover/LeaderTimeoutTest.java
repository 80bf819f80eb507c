package dev.raftd.server.replica.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence;
import dev.raftd.server.replica.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderTimeoutTest {
    private static final int TIMEOUT = TestCluster.ELECTION_TICKS;

    private static List<Long> followers(TestCluster cluster, long leader) {
        return cluster.nodes.keySet().stream().filter(id -> id != leader).toList();
    }

    @Test
    void theFollowerWithTheLowestIdReplacesASilentLeaderOneTickAfterTheTimeout() {
        for (long seed = 1; seed <= 5; seed++) {
            TestCluster cluster = TestCluster.of(3, seed);
            long leader = cluster.leader();
            cluster.tick(TIMEOUT);
            List<Long> followers = followers(cluster, leader);
            cluster.isolate(leader);
            cluster.tick(TIMEOUT - 1);
            assertThat(followers).allMatch(id -> cluster.replica(id).leader() == leader);
            cluster.tick(2);
            assertThat(followers).allMatch(id -> cluster.replica(id).leader() == followers.getFirst());
        }
    }

    /// A timeout of n ticks lasts between n - 1 and n, depending on when the last heartbeat arrives.
    @Test
    void theFirstTwoFollowersNeverTimeOutTogether() {
        for (int ticks = 4; ticks <= 50; ticks++) {
            assertThat(LeaderTimeout.timeoutTicks(ticks, 1) - 1).isGreaterThan(LeaderTimeout.timeoutTicks(ticks, 0));
            assertThat(LeaderTimeout.timeoutTicks(ticks, 6)).isLessThan(2 * ticks);
        }
    }

    @Test
    void aMemberExpectsALeaderForTwoElectionTimeouts() {
        TestCluster cluster = TestCluster.of(3, 1);
        long follower = followers(cluster, cluster.leader()).getFirst();
        cluster.tick(TIMEOUT);
        cluster.isolate(follower);
        cluster.tick(2 * TIMEOUT - 2);
        assertThat(cluster.replica(follower).leader()).isZero();
        assertThat(cluster.replica(follower).requests().expectsLeader()).isTrue();
        cluster.tick(2);
        assertThat(cluster.replica(follower).requests().expectsLeader()).isFalse();
    }

    @Test
    void theFirstFounderLeadsAsSoonAsAllAreConnected() {
        TestCluster cluster = new TestCluster(1);
        cluster.found(3);
        List<Long> ids = List.of(3L, 2L, 1L);
        ids.forEach(id -> cluster.replica(id).advanceElectionTicks());
        cluster.links = ids.stream().map(id -> new Evidence.Link(id, TestCluster.peerUrl(id), true, 0, 0, "", "", 0, 100, -1, 1,
                Evidence.PacketLoss.NONE, null, null, null, 0, Evidence.PathEvidence.UNKNOWN)).toList();
        ids.forEach(cluster.replica(2)::streamOpened);
        cluster.replica(1).streamOpened(2);
        cluster.settle();
        assertThat(ids).allMatch(id -> cluster.replica(id).leader() == 0);

        cluster.replica(1).streamOpened(3);
        cluster.settle();
        assertThat(ids).allMatch(id -> cluster.replica(id).leader() == 1);
    }
}
