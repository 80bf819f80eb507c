package dev.raftd.simulation.scenarios;

import dev.raftd.simulation.clients.SimClient;
import dev.raftd.simulation.clients.SimReader;
import dev.raftd.simulation.clients.SimWatcher;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.faults.Nemesis;
import dev.raftd.simulation.rules.AssemblyCheck;
import dev.raftd.simulation.rules.FinalChecks;
import dev.raftd.simulation.rules.HealthRules;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// Simulates a whole cluster for one seed: members, disks, network, clients and faults, in one thread and in virtual time.
public final class Simulation {
    private static final int WATCHERS = 2;

    private final World world;
    private final SimClients workload;
    private final Nemesis nemesis;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<SimWatcher> watchers = new ArrayList<>();

    private Simulation(long seed, SimOptions options) {
        world = new World(seed, options);
        workload = new SimClients(world);
        nemesis = BareDaemon.nemesis(workload);
    }

    /// Runs a simulation. The same seed and options give the same result on any machine.
    public static SimulationResult run(long seed, SimOptions options) {
        return new Simulation(seed, options).run();
    }

    /// The last events of each member in a run, in columns.
    public static List<String> trace(long seed, SimOptions options) {
        Simulation simulation = new Simulation(seed, options.withTrace(true));
        simulation.run();
        return simulation.world.trace.last();
    }

    private SimulationResult run() {
        return world.run(this::play);
    }

    private void play() {
        begin();
        world.events.run(world.parameters.faultNanos(world.options), () -> true);
        AssemblyCheck assembly = new AssemblyCheck(world, workload.rules);
        boolean recovered = !world.events.isStopped() && new RecoveryPhase(workload, nemesis, clients, watchers).run();
        if (!world.events.isStopped()) {
            new FinalChecks(world, workload.rules).run(recovered);
            assembly.run();
        }
        if (recovered && !world.events.isStopped()) {
            new HealthRules(world).raiseAlarm(workload.users.root());
        }
    }

    private void begin() {
        BareDaemon.addFounders(workload, LongStream.rangeClosed(1, world.parameters.members()))
                .forEach(node -> node.startAfter(node.id() * 1_000));
        for (int i = 1; i <= world.parameters.workload().clients(); i++) {
            SimClient client = new SimClient(workload, i);
            clients.add(client);
            client.begin();
        }
        new SimReader(workload).begin();
        workload.begin();
        for (int i = 1; i <= WATCHERS; i++) {
            SimWatcher watcher = new SimWatcher(workload, i);
            watchers.add(watcher);
            watcher.begin();
        }
        nemesis.schedule(world.parameters.plan(world.random, world.options));
    }
}
