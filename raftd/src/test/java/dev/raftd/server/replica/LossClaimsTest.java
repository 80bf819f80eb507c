package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.condition.Effects;
import dev.raftd.raftpb.MessageType;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// A follower that has served writes hears from another follower that it was removed.
final class LossClaimsTest {
    private final TestCluster cluster = TestCluster.of(3, 1);
    private final long leader = cluster.leader();
    private final long member = cluster.follower();
    private final long witness = 1 + 2 + 3 - leader - member;
    private final LossClaims claims = new LossClaims(cluster.replica(member), Objects.requireNonNull(cluster.nodes.get(member).recovered),
            "/data", () -> (_, _) -> null);
    private final int timeoutTicks = cluster.limits.requestTimeoutTicks() + 1;

    LossClaimsTest() {
        // the members announce themselves at a tick
        cluster.tick(3);
        for (int i = 0; i < 10; i++) {
            cluster.put(member, "a", "" + i);
        }
    }

    private boolean mustStop(long claimant) {
        return claims.mustStop(claimant, LossClaims.Claim.REMOVAL);
    }

    @Test
    void aReadThatTimesOutIsRepeatedAtTheNextClaim() {
        cluster.drops = message -> message.type() == MessageType.MSG_READ_INDEX;
        assertThat(mustStop(witness)).isFalse();
        cluster.tick(timeoutTicks);
        assertThat(mustStop(witness)).isFalse();
        cluster.drops = _ -> false;
        assertThat(mustStop(witness)).isFalse();
        cluster.settle();
        assertThat(mustStop(witness)).isFalse();
        assertThat(cluster.replica(member).conditions().has(Effects.SECOND_CLUSTER)).isTrue();
    }

    @Test
    void oneWitnessDoesNotStopAMemberDuringAnElection() {
        cluster.isolate(member);
        cluster.until("the loss of the leader", () -> cluster.replica(member).leader() == 0);
        assertThat(mustStop(witness)).isFalse();
        cluster.heal();
        cluster.until("a second cluster",
                () -> mustStop(witness) || cluster.replica(member).conditions().has(Effects.SECOND_CLUSTER));
        assertThat(mustStop(witness)).isFalse();
    }

    @Test
    void aMemberThatFindsNoLeaderStops() {
        cluster.isolate(member);
        assertThat(mustStop(witness)).isFalse();
        cluster.tick(timeoutTicks);
        assertThat(mustStop(witness)).isTrue();
    }

    @Test
    void aMemberWithoutALeaderStopsAtOnceIfTheWitnessesLeaveItNoMajority() {
        cluster.isolate(member);
        cluster.until("the loss of the leader", () -> cluster.replica(member).leader() == 0);
        assertThat(mustStop(witness)).isFalse();
        assertThat(mustStop(leader)).isTrue();
    }
}
