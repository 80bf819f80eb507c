package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.WriteResponse;
import dev.raftd.raft.StateType;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.faults.Nemesis;
import dev.raftd.simulation.rules.ObservedLog;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// Checks that run after every step report a violation without waiting for the end of the run.
class RulesTest {
    private static final long SECOND_NANOS = 1_000_000_000L;

    @Test
    void aLeakedViewIsReportedAlthoughItsProcessCrashesLater() {
        World world = IdleWorlds.starting(1, 1);
        SimNode node = world.node(1);
        world.events.run(5 * SECOND_NANOS, () -> true);
        assertThat(world.violation()).isNull();

        world.running().getFirst().turns().openStore();
        world.events.after(SECOND_NANOS, node::kill);
        world.events.run(10 * SECOND_NANOS, () -> true);

        assertThat(world.violation()).isNotNull();
        assertThat(world.violation().detail()).isEqualTo("member 1 has 1 open views of its store, but at most 0 are in use");
    }

    @Test
    void aCommitCountsAlthoughItsLeaderStopsInTheSameTurn() {
        World world = IdleWorlds.starting(1, 1);
        SimNode node = world.node(1);
        world.events.run(5 * SECOND_NANOS, () -> true);
        SimProcess leader = world.running().getFirst();
        List<WriteResponse> answers = new ArrayList<>();
        leader.requests().write(KeyWrite.put(Bytes.utf8("k"), Bytes.EMPTY, KeyWrite.UNCONDITIONAL), null, result -> {
            answers.add(((Result.Ok<WriteResponse>) result).value());
            node.kill();
            throw new SimDisk.Crash();
        });
        leader.wakeLoop();
        world.events.run(10 * SECOND_NANOS, () -> true);

        IdleWorlds.workload(world).rules.stores.written(leader, answers.getFirst(), 0);
        assertThat(world.violation()).isNull();
    }

    @Test
    void aPeriodicMomentOfLagIsNoLastingProblem() {
        World world = new World(1, SimOptions.DEFAULT);
        RecoveryPhase phase = new RecoveryPhase(new SimClients(world), new Nemesis(world), List.of(), List.of());
        long election = world.parameters.electionNanos();
        assertThat(phase.await(() -> world.events.nowNanos() % election < election / 10 ? "behind" : "")).isEmpty();

        long startNanos = world.events.nowNanos();
        assertThat(phase.await(() -> "behind")).isEqualTo("behind");
        assertThat(world.events.nowNanos() - startNanos).isEqualTo(60 * election);
    }

    @Test
    void aMemberThatLateVotesElectNeedsNoEntryOfALaterTerm() {
        World world = IdleWorlds.starting(1, 3);
        Predicate<SimProcess> isCandidate = member -> member.turns().status().state() == StateType.CANDIDATE;
        IdleWorlds.runUntil(world, () -> world.running().stream().anyMatch(isCandidate));
        SimProcess late = world.running().stream().filter(isCandidate).findFirst().orElseThrow();
        long term = late.turns().status().term();
        late.node().pause(3 * world.parameters.electionNanos());

        ObservedLog committed = IdleWorlds.workload(world).rules.logs.committed();
        IdleWorlds.runUntil(world, () -> committed.term(committed.last()) > term);
        assertThat(IdleWorlds.workload(world).rules.logs.leader(term)).isZero();
        world.net.cut(world.leader().id(), late.id(), 10 * world.parameters.electionNanos());
        IdleWorlds.runUntil(world, () -> IdleWorlds.workload(world).rules.logs.leader(term) == late.id());
    }

    @Test
    void aLongBacklogGetsMoreTimeOnlyWhileItShrinks() {
        World world = new World(1, SimOptions.DEFAULT);
        RecoveryPhase phase = new RecoveryPhase(new SimClients(world), new Nemesis(world), List.of(), List.of());
        long election = world.parameters.electionNanos();
        LongSupplier shrinking = () -> (200 * election - world.events.nowNanos()) / world.parameters.appendNanos();
        assertThat(phase.awaitWhileCatchingUp(shrinking, () -> shrinking.getAsLong() > 0 ? "behind" : "")).isEmpty();

        long startNanos = world.events.nowNanos();
        assertThat(phase.awaitWhileCatchingUp(() -> 1_000_000 + shrinking.getAsLong() / 3, () -> "behind")).isEqualTo("behind");
        assertThat(world.events.nowNanos() - startNanos).isEqualTo(60 * election);
    }
}
