package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.condition.Effects;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/// The random clients never fill a store, so these tests bring `Rule.RETENTION` to the limit of the index.
@NullMarked
class SimRetentionTest {
    private static final int PUTS = 150;

    @Test
    void theDefaultRetentionGivesWayBeforePutsFail() {
        World world = overwritten(true);

        assertThat(world.coverage.counts()).containsKey("history compacted early");
        assertThat(IdleWorlds.workload(world).rules.stores.state().revision()).isGreaterThan(PUTS);
    }

    @Test
    void aHistoryThatMustBeKeptFillsTheStore() {
        World world = overwritten(false);

        assertThat(world.coverage.counts()).doesNotContainKey("history compacted early");
        assertThat(world.leader().replica().conditions().has(Effects.STORE_FULL)).isTrue();
    }

    private static World overwritten(boolean givesWay) {
        World world = LongStream.iterate(1, seed -> seed + 1).mapToObj(seed -> IdleWorlds.starting(seed, 3))
                .filter(each -> each.parameters.workload().hasDefaultRetention() == givesWay
                        && IdleWorlds.workload(each).values.indexBytesMax > 0)
                .findFirst().orElseThrow();
        IdleWorlds.runElections(world, 4);
        String key = "k".repeat((int) IdleWorlds.workload(world).values.indexBytesMax / 100);
        for (int i = 0; i < PUTS; i++) {
            SimProcess leader = world.leader();
            leader.requests().write(RecoveryPhase.uncheckedPut(key, "" + i), null, _ -> {});
            leader.wakeLoop();
            world.events.run(world.events.nowNanos() + world.parameters.electionNanos() / 4, () -> true);
        }
        assertThat(world.violation()).isNull();
        return world;
    }
}
