package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.failure;
import static dev.raftd.server.replica.TestCluster.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Placement;
import dev.raftd.api.TransferResponse;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.log.SimDisks;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaderPlacementTest {
    private static final int TIMEOUT = TestCluster.ELECTION_TICKS;
    private static final int MEASURING = 15 * TIMEOUT;

    /// @param far the member that is 40 ms from the others; 0 for none
    private static TestCluster cluster(long seed, long far, int... priorities) {
        TestCluster cluster = new TestCluster(seed);
        cluster.roundTripsMillis = (from, to) -> from == far || to == far ? 40 : 2;
        for (int i = 0; i < priorities.length; i++) {
            cluster.addNode(i + 1, SimDisks.fresh());
            cluster.nodes.get(i + 1L).site = new ReplicaConfig.Site(priorities[i], "");
        }
        cluster.bootstrap(priorities.length);
        return cluster;
    }

    private static Result<TransferResponse> transfer(TestCluster cluster, long to) {
        Replica leader = cluster.replica(cluster.leader());
        return cluster.ask(reply -> leader.requests().transfer(to, reply));
    }

    private static void stop(TestCluster cluster, long id) {
        cluster.replica(id).refuseRequests();
        var done = cluster.replica(id).transferLeadership();
        cluster.until("the transfer", done::isDone);
        cluster.kill(id);
    }

    private static int ticksUntilItLeads(TestCluster cluster, long id) {
        int ticks = 0;
        while (!cluster.replica(id).view().leads()) {
            assertThat(++ticks).isLessThan(1_000);
            cluster.tick(1);
        }
        return ticks;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theFarMemberGetsNoElectionAndNoHandover(long far) {
        for (long seed = 1; seed <= 5; seed++) {
            TestCluster cluster = cluster(seed, far, 0, 0, 0);
            for (int round = 0; round < 4; round++) {
                long leader = cluster.leader();
                assertThat(leader).as("seed %d, round %d", seed, round).isNotEqualTo(far);
                cluster.tick(5 * TIMEOUT);
                if (round % 2 == 0) {
                    stop(cluster, leader);
                } else {
                    cluster.kill(leader);
                }
                assertThat(cluster.leader()).isNotEqualTo(far);
                cluster.start(leader);
            }
        }
    }

    /// A founder's first timeout is short, and passes before TLS has connected it.
    @Test
    void theFarFounderDoesNotWinBecauseItsTimeoutPassedFirst() {
        for (long seed = 1; seed <= 40; seed++) {
            TestCluster cluster = new TestCluster(seed);
            cluster.found(3);
            cluster.nodes.keySet().forEach(id -> cluster.replica(id).advanceElectionTicks());
            cluster.tick(TIMEOUT / 2);
            cluster.roundTripsMillis = (_, _) -> -1;
            cluster.tick(2 * TIMEOUT);
            cluster.roundTripsMillis = (from, to) -> from == 1 || to == 1 ? 40 : 2;
            assertThat(cluster.leader()).as("seed %d", seed).isNotEqualTo(1);
        }
    }

    @Test
    void foundersThatNeverLearnTheirDistancesElectALeader() {
        TestCluster cluster = new TestCluster(1);
        cluster.roundTripsMillis = (_, _) -> -1;
        cluster.found(3);
        cluster.nodes.keySet().forEach(id -> cluster.replica(id).advanceElectionTicks());
        cluster.tick(6 * TIMEOUT);
        assertThat(cluster.replica(1).leader()).isNotZero();
    }

    @Test
    void aLeaderThatRespondsSlowlyAfterItsStartStays() {
        TestCluster cluster = cluster(1, 0, 0, 0, 0);
        long leader = cluster.leader();
        cluster.roundTripsMillis = (from, to) -> from == leader || to == leader ? 40 : 2;
        cluster.tick(10 * TIMEOUT);
        cluster.roundTripsMillis = (_, _) -> 2;
        cluster.tick(2 * MEASURING);
        assertThat(cluster.leader()).isEqualTo(leader);
    }

    @Test
    void aFarMemberLeadsAsALastResortAndThenGivesWay() {
        TestCluster cluster = cluster(1, 1, 0, 0, 0);
        cluster.tick(MEASURING);
        long leader = cluster.leader();
        long other = 5 - leader;
        cluster.cut(leader, other);
        cluster.put(leader, "k", "v");
        cluster.kill(leader);
        cluster.heal();
        assertThat(cluster.leader()).isEqualTo(1);
        assertThat(ticksUntilItLeads(cluster, other)).isLessThan(5 * TIMEOUT);
    }

    @Test
    void aFarMemberThatTookOverFromAStoppingLeaderGivesWay() {
        TestCluster cluster = cluster(1, 1, 0, 0, 0);
        cluster.tick(MEASURING);
        long leader = cluster.leader();
        long other = 5 - leader;
        cluster.cut(leader, other);
        cluster.tick(2 * TIMEOUT);
        stop(cluster, leader);
        cluster.heal();
        assertThat(cluster.leader()).isEqualTo(1);
        assertThat(ticksUntilItLeads(cluster, other)).isLessThan(5 * TIMEOUT);
    }

    @Test
    void aFarMemberThatTookOverForItsPriorityGivesWayToANearOneWithTheSame() {
        TestCluster cluster = cluster(1, 3, 0, 1, 1);
        cluster.tick(MEASURING);
        ok(transfer(cluster, 1));
        cluster.kill(2);
        ticksUntilItLeads(cluster, 3);
        cluster.tick(5 * TIMEOUT);
        cluster.start(2);
        assertThat(ticksUntilItLeads(cluster, 2)).isLessThan(5 * TIMEOUT);
    }

    @Test
    void anOperatorsTransferOutweighsDistanceButNotPriority() {
        TestCluster cluster = cluster(1, 1, 0, 0, 0);
        cluster.tick(TIMEOUT);
        ok(transfer(cluster, 1));
        cluster.tick(30 * TIMEOUT);
        assertThat(cluster.leader()).isEqualTo(1);

        TestCluster preferring = cluster(1, 0, 0, 0, 1);
        preferring.tick(TIMEOUT);
        ok(transfer(preferring, 1));
        assertThat(ticksUntilItLeads(preferring, 3)).isBetween(3 * TIMEOUT, 4 * TIMEOUT);
    }

    @Test
    void theHighestPriorityReturnsAfterEachRestartWithoutAFailedWrite() {
        TestCluster cluster = cluster(1, 3, 0, 1, 2);
        assertThat(cluster.leader()).isEqualTo(3);
        for (int round = 0; round < 5; round++) {
            cluster.tick(TIMEOUT);
            stop(cluster, 3);
            assertThat(cluster.leader()).isEqualTo(2);
            cluster.start(3);
            for (int tick = 0; tick < 4 * TIMEOUT; tick++) {
                cluster.put(1 + tick % 2, "k", "v");
                cluster.tick(1);
            }
            assertThat(cluster.leader()).isEqualTo(3);
        }
    }

    @Test
    void aMemberThatKeepsCrashingWaitsLongerEachTime() {
        TestCluster cluster = cluster(1, 0, 0, 0, 1);
        List<Integer> timeouts = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            cluster.tick(TIMEOUT);
            cluster.kill(3);
            cluster.leader();
            cluster.start(3);
            timeouts.add(ticksUntilItLeads(cluster, 3) / TIMEOUT);
        }
        assertThat(timeouts).containsExactly(3, 12, 48);
    }

    @Test
    void transfersThatFailBecomeRare() {
        TestCluster cluster = cluster(1, 0, 0, 0, 1);
        cluster.tick(TIMEOUT);
        ok(transfer(cluster, 1));
        Set<Long> blockedTicks = new HashSet<>();
        cluster.drops = message -> {
            boolean isTransfer = message.type() == MessageType.MSG_TIMEOUT_NOW;
            if (isTransfer) {
                blockedTicks.add(cluster.replica(1).tick());
            }
            return isTransfer;
        };
        cluster.tick(200 * TIMEOUT);
        assertThat(blockedTicks).as("four attempts").hasSize(4 * TIMEOUT);
    }

    @Test
    void aMemberThatLagsOrCannotReachAMajorityDoesNotGetTheLeadership() {
        TestCluster cluster = cluster(1, 0, 0, 0, 0, 0, 1);
        cluster.tick(TIMEOUT);
        long term = ok(transfer(cluster, 1)).term();
        cluster.nodes.get(5L).diskStalled = true;
        cluster.put(1, "k", "v");
        cluster.tick(10 * TIMEOUT);
        cluster.nodes.get(5L).diskStalled = false;
        List.of(2L, 3L, 4L).forEach(id -> cluster.cut(5, id));
        cluster.tick(10 * TIMEOUT);
        assertThat(cluster.replica(1).term()).isEqualTo(term);
        cluster.heal();
        assertThat(ticksUntilItLeads(cluster, 5)).isLessThan(4 * TIMEOUT);
    }

    @Test
    void aMemberThatHasReachedOnlyTheLeaderSinceItsStartDoesNotDeposeIt() {
        TestCluster cluster = cluster(1, 0, 0, 0, 0, 0, 1);
        cluster.tick(TIMEOUT);
        stop(cluster, 5);
        long leader = cluster.leader();
        long term = cluster.replica(leader).term();
        cluster.nodes.keySet().stream().filter(id -> id != leader).forEach(id -> cluster.cut(5, id));
        cluster.start(5);
        cluster.tick(10 * TIMEOUT);
        assertThat(cluster.replica(leader).term()).isEqualTo(term);
    }

    @Test
    void aDrainedMemberGivesUpItsLeadershipUntilTheDrainEnds() {
        TestCluster cluster = cluster(1, 1, 0, 0, 1);
        cluster.tick(TIMEOUT);
        cluster.replica(3).placements().setDrained(true);
        assertThat(ticksUntilItLeads(cluster, 2)).isLessThanOrEqualTo(2);
        cluster.tick(10 * TIMEOUT);
        assertThat(cluster.leader()).isEqualTo(2);
        assertThat(failure(transfer(cluster, 3)).detail()).contains("member 3 is drained");
        assertThat(cluster.status(1).placements()).extracting(Placement::availability).containsExactly(Placement.Availability.READY,
                Placement.Availability.READY, Placement.Availability.DRAINED);
        cluster.replica(3).placements().setDrained(false);
        assertThat(ticksUntilItLeads(cluster, 3)).isLessThan(4 * TIMEOUT);
    }

    @Test
    void drainedMembersDoNotPassTheLeadershipAround() {
        TestCluster cluster = cluster(1, 0, 0, 0, 0);
        cluster.nodes.keySet().forEach(id -> cluster.replica(id).placements().setDrained(true));
        cluster.tick(TIMEOUT);
        long term = cluster.replica(cluster.leader()).term();
        cluster.tick(20 * TIMEOUT);
        assertThat(cluster.replica(cluster.leader()).term()).isEqualTo(term);
    }

    @Test
    void aTransferWithoutATargetGoesToTheBestOtherVoter() {
        TestCluster cluster = cluster(1, 1, 0, 0, 0);
        cluster.tick(TIMEOUT);
        long leader = cluster.leader();
        assertThat(ok(transfer(cluster, 0)).leader()).isEqualTo(5 - leader);
        assertThat(failure(transfer(cluster(1, 0, 0), 0)).detail()).contains("no other voter");
    }
}
