package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.condition.Effects;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.storage.Recovery;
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

    /// Without a client URL, a store whose log begins with a snapshot looks like a restored one that has never run.
    @Test
    void aMemberThatHasAppliedWritesBeforeAnyAnnouncementDoesNotStop() {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        TestCluster young = TestCluster.of(3, 1, new ReplicaConfig.ReplicaLimits(d.requestTimeoutTicks(), d.waitingMax(),
                new ReplicaConfig.Compaction(500_000, 0), d.promoteLagMax(), d.readys(), d.flow(), d.stalledMillis()));
        long id = young.follower();
        Recovery.Recovered stored = Objects.requireNonNull(young.nodes.get(id).recovered);
        LossClaims ofYoung = new LossClaims(young.replica(id), stored, "/data", () -> (_, _) -> null);
        for (int i = 0; i < 10; i++) {
            young.put(young.leader(), "a", "v".repeat(300_000));
        }
        assertThat(stored.log().firstIndex()).isGreaterThan(1);
        assertThat(young.store(id).members().values()).allMatch(each -> each.clientUrls() == null);

        assertThat(ofYoung.mustStop(young.leader(), LossClaims.Claim.OTHER_DIRECTORY)).isFalse();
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
