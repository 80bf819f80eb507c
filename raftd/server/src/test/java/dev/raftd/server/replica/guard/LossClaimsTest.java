package dev.raftd.server.replica.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.condition.Effects;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.log.CrashRecovery;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A follower that has served writes hears from another follower that it was removed.
final class LossClaimsTest {
    private final TestCluster cluster = TestCluster.of(3, 1);
    private final long leader = cluster.leader();
    private final long member = cluster.follower();
    private final long witness = 1 + 2 + 3 - leader - member;
    private final LossClaims claims = new LossClaims(cluster.replica(member), Objects.requireNonNull(cluster.nodes.get(member).recovered),
            "/data", () -> (_, _) -> null);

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

    @ParameterizedTest
    @CsvSource({"LATER_START, DIALED, true, false, RUN_APART", "OTHER_DIRECTORY, CALLING_STRANGER, true, false, RUN_APART",
            "REMOVAL, DIALED, true, true, STOP", "OTHER_DIRECTORY, DIALED, true, true, STOP", "LATER_START, DIALED, false, false, STOP",
            "OTHER_DIRECTORY, DIALED, false, false, REFUSE_AND_STOP", "OTHER_DIRECTORY, CALLING_STRANGER, false, false, REFUSE",
            "OTHER_DIRECTORY, CALLING_MEMBER, false, false, WAIT", "LATER_START, CALLING_STRANGER, false, false, WAIT"})
    void onlyAMemberWithWritesRunsApart(LossClaims.Claim claim, ClaimRules.Witness caller, boolean hasWrites, boolean isDisowned,
            ClaimRules.Outcome expected) {
        assertThat(new ClaimRules(claim, caller, hasWrites, isDisowned).outcome()).isEqualTo(expected);
    }

    private LossClaims restarted() {
        cluster.kill(member);
        cluster.start(member);
        cluster.tick(3);
        return new LossClaims(cluster.replica(member), Objects.requireNonNull(cluster.nodes.get(member).recovered), "/data",
                () -> (_, _) -> null);
    }

    @Test
    void writesFromBeforeTheLastMeetingDoNotCount() {
        claims.met(witness);

        assertThat(restarted().mustStop(witness, LossClaims.Claim.LATER_START)).isTrue();
    }

    @Test
    void aLeaseSinceTheLastMeetingCountsAlsoAfterARestart() {
        claims.met(witness);
        var _ = restarted();
        TestCluster.ok(
                cluster.<CommandResult>ask(reply -> cluster.replica(leader).requests().write(new Command.GrantLease(7, 60), null, reply)));
        cluster.converge();

        assertThat(restarted().mustStop(witness, LossClaims.Claim.LATER_START)).isFalse();
    }

    @Test
    void aRemovalIsRealIfThisProcessHasMetItsWitness() {
        claims.met(witness);

        assertThat(mustStop(witness)).isTrue();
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
    void aMemberThatHasAppliedWritesBeforeAnyAnnouncementDoesNotStop() {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        TestCluster young = TestCluster.of(3, 1, new ReplicaConfig.ReplicaLimits(d.requestTimeoutTicks(), d.waitingMax(),
                new ReplicaConfig.Compaction(500_000, 0), d.promoteLagMax(), d.readys(), d.flow(), d.stalledMillis()));
        long id = young.follower();
        CrashRecovery.Recovered stored = Objects.requireNonNull(young.nodes.get(id).recovered);
        LossClaims ofYoung = new LossClaims(young.replica(id), stored, "/data", () -> (_, _) -> null);
        for (int i = 0; i < 10; i++) {
            young.put(young.leader(), "a", "v".repeat(300_000));
        }
        assertThat(stored.log().firstIndex()).isGreaterThan(1);
        assertThat(young.store(id).members().values()).allMatch(each -> each.clientUrls() == null);

        assertThat(ofYoung.mustStop(young.leader(), LossClaims.Claim.OTHER_DIRECTORY)).isFalse();
    }

    @Test
    void aMemberWithoutALeaderStopsAtOnceIfTheWitnessesLeaveItNoMajority() {
        cluster.isolate(member);
        cluster.until("the loss of the leader", () -> cluster.replica(member).leader() == 0);
        assertThat(mustStop(witness)).isFalse();
        assertThat(mustStop(leader)).isTrue();
    }
}
