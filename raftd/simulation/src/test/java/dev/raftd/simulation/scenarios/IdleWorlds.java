package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/// Simulated clusters without clients or planned faults, for scripted tests of the rules.
public final class IdleWorlds {
    private IdleWorlds() {}

    /// The members start within the first tick, each at its own moment.
    public static World starting(long seed, int members) {
        World world = new World(seed, SimOptions.DEFAULT.withFocus(Set.of("RESET")));
        world.endFaults();
        SeededRandom random = world.random.fork("starts");
        BareDaemon.addFounders(new SimClients(world), LongStream.rangeClosed(1, members))
                .forEach(node -> node.startAfter(random.between(1, world.parameters.tickMillis() * RunParameters.MILLIS)));
        return world;
    }

    static SimClients workload(World world) {
        return ((BareDaemon.Options) world.node(1).program()).workload();
    }

    public static void runElections(World world, int timeouts) {
        world.events.run(world.events.nowNanos() + timeouts * world.parameters.electionNanos(), () -> true);
    }

    public static void runUntil(World world, BooleanSupplier isDone) {
        world.events.run(world.events.nowNanos() + 20 * world.parameters.electionNanos(), () -> !isDone.getAsBoolean());
        assertThat(world.violation()).isNull();
        assertThat(isDone.getAsBoolean()).isTrue();
    }

    public static void put(SimProcess leader, Bytes value) {
        leader.requests().write(KeyWrite.put(Bytes.utf8("k"), value, KeyWrite.UNCONDITIONAL), null, _ -> {});
        leader.wakeLoop();
    }
}
