package dev.raftd.simulation.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.raft.LogState;
import dev.raftd.simulation.scenarios.IdleWorlds;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class HealthRulesTest {
    /// Its members cache almost no entries, and take no snapshot after a small write.
    private final World world = LongStream.range(1, 10_000).mapToObj(seed -> IdleWorlds.starting(seed, 3))
            .filter(candidate -> candidate.parameters.disk().log().cacheBytes() < 100)
            .filter(candidate -> candidate.parameters.limits().compaction().logBytes() > 10_000).findFirst().orElseThrow();

    @Test
    void aPendingReadFaultIsLeftToItsMember() {
        SimProcess restarted = restartFollower();
        restarted.node().device().failNextRead();

        new HealthRules(world).check();

        assertThat(world.violation()).isNull();
        assertThat(restarted.node().device().readFaults()).isZero();
    }

    @Test
    void anUnreadableLogEndsOnlyItsOwner() {
        SimProcess restarted = restartFollower();
        restarted.node().markDamaged();
        restarted.node().disk().failReads(true);

        new HealthRules(world).check();

        assertThat(world.violation()).isNull();
        assertThat(world.running()).hasSize(2).doesNotContain(restarted);
    }

    @Test
    void aMemberRefusesWritesOnlyOnceItsRequestsKnowOfNoLeader() {
        IdleWorlds.runElections(world, 4);
        world.leader().node().kill();
        SimProcess follower = world.running().getLast();

        IdleWorlds.runUntil(world, () -> follower.turns().status().lead() == 0);
        assertThat(HealthRules.refusesWrites(follower)).isFalse();

        IdleWorlds.runUntil(world, () -> follower.requests().leader() == 0);
        assertThat(HealthRules.refusesWrites(follower)).isTrue();
    }

    /// Before its first turn, a member has no leader. If its snapshot makes it a voter, it reads its unapplied entries for the evidence.
    private SimProcess restartFollower() {
        IdleWorlds.runElections(world, 4);
        SimNode node = world.nodes.get(world.leader().id() % 3 + 1);
        for (int i = 0; i < 10 && node.process().log().snapshot().metadata().index() <= 3; i++) {
            IdleWorlds.put(world.leader(), Bytes.utf8("x".repeat(100_000)));
            IdleWorlds.runElections(world, 2);
        }
        for (int i = 0; i < 3; i++) {
            IdleWorlds.put(world.leader(), Bytes.EMPTY);
            IdleWorlds.runElections(world, 1);
        }
        node.kill();
        node.startAfter(1);
        IdleWorlds.runUntil(world, () -> world.running().size() == 3);
        LogState log = node.process().turns().log();
        assertThat(log.committed()).isGreaterThan(log.applied());
        return node.process();
    }
}
