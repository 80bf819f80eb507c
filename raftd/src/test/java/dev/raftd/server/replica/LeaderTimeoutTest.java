package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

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
}
