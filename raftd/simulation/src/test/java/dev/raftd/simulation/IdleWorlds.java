package dev.raftd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.store.kv.KeyWrite;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Simulated clusters without clients or planned faults, for scripted tests of the rules.
final class IdleWorlds {
    private IdleWorlds() {}

    /// The members start within the first tick, each at its own moment.
    static World starting(long seed, int members) {
        SimulationLogging.disable();
        World world = new World(seed, SimOptions.DEFAULT.withFocus(Set.of("RESET")));
        world.endFaults();
        TreeMap<Long, String> founders = new TreeMap<>();
        for (long id = 1; id <= members; id++) {
            founders.put(id, SimProcess.url(id));
        }
        SeededRandom random = world.random.fork("starts");
        for (long id : founders.keySet()) {
            SimNode node = new SimNode(world, id, Bootstrap.founding(founders));
            world.nodes.put(id, node);
            node.startAfter(random.between(1, world.parameters.tickMillis() * RunParameters.MILLIS));
        }
        return world;
    }

    static void runElections(World world, int timeouts) {
        world.events.run(world.events.nowNanos() + timeouts * world.parameters.electionNanos(), () -> true);
    }

    static void runUntil(World world, BooleanSupplier isDone) {
        world.events.run(world.events.nowNanos() + 20 * world.parameters.electionNanos(), () -> !isDone.getAsBoolean());
        assertThat(world.violation()).isNull();
        assertThat(isDone.getAsBoolean()).isTrue();
    }

    static void put(SimProcess leader, Bytes value) {
        leader.requests().write(KeyWrite.put(Bytes.utf8("k"), value, KeyWrite.UNCONDITIONAL), null, _ -> {});
        leader.wakeLoop();
    }
}
