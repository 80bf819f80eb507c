package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailoverCheckTest {
    private static final int SEARCHED_WORLDS = 500;

    private final World world = settledWorlds(3).findFirst().orElseThrow();
    private final SimProcess leader = world.leader();
    private final List<SimProcess> followers = world.running().stream().filter(member -> member != leader).toList();
    private final FailoverCheck check = new FailoverCheck(IdleWorlds.workload(world), leader, world.running());

    /// With a timeout of 15 ticks, the second follower's turn comes three ticks after that of the first.
    private static Stream<World> settledWorlds(int voters) {
        return LongStream.iterate(1, seed -> seed + 1).mapToObj(seed -> IdleWorlds.starting(seed, voters))
                .filter(world -> world.parameters.electionTicks() == 15).filter(FailoverCheckTest::settles);
    }

    private static boolean settles(World world) {
        IdleWorlds.runElections(world, 4);
        return new FailoverCheck(IdleWorlds.workload(world), world.leader(), world.running()).isApplicable();
    }

    @Test
    void aSilentLeaderIsReplacedInTimeWheneverTheMembersTick() {
        assertThat(settledWorlds(3).limit(25)).allSatisfy(each -> {
            new FailoverCheck(IdleWorlds.workload(each), each.leader(), each.running()).requireNewLeader(FailoverCheck.LeaderFault.SILENCE);
            assertThat(each.violation()).isNull();
        });
    }

    @Test
    void theSecondFollowerMayWinIfTheFirstMissedTheLastHeartbeats() {
        world.net.cut(leader.id(), followers.getFirst().id(), world.parameters.electionNanos());
        world.events.run(world.events.nowNanos() + 2 * world.parameters.tickMillis() * RunParameters.MILLIS, () -> true);
        check.requireNewLeader(FailoverCheck.LeaderFault.SILENCE);

        assertThat(world.violation()).isNull();
        assertThat(world.leader()).isSameAs(followers.getLast());
    }

    @Test
    void theVoteMaySplitIfTheSecondFollowerMissedTheLastHeartbeat() {
        World split = splitVote(_ -> {});

        assertThat(split.violation()).isNull();
    }

    @Test
    void aSplitVoteExcusesOnlyThreeTimeouts() {
        World stalled = splitVote(each -> each.events.after(each.parameters.electionNanos() * 5 / 4,
                () -> each.running().forEach(member -> member.node().pause(3 * each.parameters.electionNanos()))));

        assertThat(stalled.violation().detail()).contains("after a split vote", "elect no leader within 47 ticks");
    }

    /// The first world in which the vote splits after the leader falls silent. Its followers must tick at almost the same time.
    private static World splitVote(Consumer<World> atSilence) {
        return settledWorlds(3).limit(SEARCHED_WORLDS).filter(each -> {
            SimProcess silent = each.leader();
            SimProcess second = each.running().stream().filter(member -> member != silent).toList().getLast();
            each.net.cut(silent.id(), second.id(), each.parameters.electionNanos());
            each.events.run(each.events.nowNanos() + 3 * each.parameters.tickMillis() * RunParameters.MILLIS, () -> true);
            atSilence.accept(each);
            new FailoverCheck(IdleWorlds.workload(each), silent, each.running()).requireNewLeader(FailoverCheck.LeaderFault.SILENCE);
            return each.coverage.counts().containsKey("failover after a split vote");
        }).findFirst().orElseThrow(() -> new AssertionError("no vote has split"));
    }

    @Test
    void aRefusalThatLeavesAQuorumExcusesNoDelay() {
        World five = settledWorlds(5).findFirst().orElseThrow();
        SimProcess silent = five.leader();
        List<SimProcess> others = five.running().stream().filter(member -> member != silent).toList();
        others.subList(0, 3).forEach(member -> five.net.cut(silent.id(), member.id(), five.parameters.electionNanos()));
        five.events.run(five.events.nowNanos() + 2 * five.parameters.tickMillis() * RunParameters.MILLIS, () -> true);
        others.get(1).node().pause(five.parameters.electionNanos() * 3 / 2);
        new FailoverCheck(IdleWorlds.workload(five), silent, five.running()).requireNewLeader(FailoverCheck.LeaderFault.SILENCE);

        assertThat(others.getLast().turns().refusals()).anyMatch(refusal -> refusal.candidate() == others.getFirst().id());
        assertThat(five.violation()).isNotNull();
        assertThat(five.violation().detail()).contains("elect no leader within 17 ticks");
    }

    @Test
    void aLateCampaignIsAViolation() {
        followers.getFirst().node().pause(world.parameters.electionNanos() * 3 / 2);
        check.requireNewLeader(FailoverCheck.LeaderFault.SILENCE);

        assertThat(world.violation().detail()).contains("elect no leader within 17 ticks");
    }
}
