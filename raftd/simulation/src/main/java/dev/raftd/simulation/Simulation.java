package dev.raftd.simulation;

import dev.raftd.server.replica.host.Bootstrap;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Simulates a whole cluster for one seed: members, disks, network, clients and faults, in one thread and in virtual time.
public final class Simulation {
    private static final int WATCHERS = 2;

    private final World world;
    private final Nemesis nemesis;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<SimWatcher> watchers = new ArrayList<>();

    private Simulation(long seed, SimOptions options) {
        SimulationLogging.disable();
        world = new World(seed, options);
        nemesis = new Nemesis(world);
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
        try {
            play();
        } catch (RuntimeException | Error e) {
            world.violated(Rule.NO_BUG, ErrorText.withStackTrace(e));
        }
        return new SimulationResult(world.seed, world.violation(), world.events.steps(), world.events.nowNanos(), world.events.hash(),
                world.coverage.counts());
    }

    private void play() {
        begin();
        world.events.run(world.parameters.faultNanos(world.options), () -> true);
        AssemblyCheck assembly = new AssemblyCheck(world);
        boolean recovered = !world.events.isStopped() && new RecoveryPhase(world, nemesis, clients, watchers).run();
        if (!world.events.isStopped()) {
            new FinalChecks(world).run(recovered);
            assembly.run();
        }
        if (recovered && !world.events.isStopped()) {
            new HealthRules(world).raiseAlarm();
        }
    }

    private void begin() {
        TreeMap<Long, String> founders = new TreeMap<>();
        for (long id = 1; id <= world.parameters.members(); id++) {
            founders.put(id, SimProcess.url(id));
        }
        for (long id : founders.keySet()) {
            SimNode node = new SimNode(world, id, Bootstrap.founding(founders));
            world.nodes.put(id, node);
            node.startAfter(id * 1_000);
        }
        for (int i = 1; i <= world.parameters.workload().clients(); i++) {
            SimClient client = new SimClient(world, i);
            clients.add(client);
            client.begin();
        }
        new SimReader(world).begin();
        world.transactions.begin();
        world.leases.begin();
        world.users.begin();
        world.values.begin();
        for (int i = 1; i <= WATCHERS; i++) {
            SimWatcher watcher = new SimWatcher(world, i);
            watchers.add(watcher);
            watcher.begin();
        }
        nemesis.schedule(world.parameters.plan(world.random, world.options));
    }
}
