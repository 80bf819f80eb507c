package dev.raftd.simulation.scenarios;

import dev.raftd.server.replica.host.Bootstrap;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.simulation.clients.SimReader;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.faults.Nemesis;
import dev.raftd.simulation.rules.Rules;
import dev.raftd.simulation.world.SimDaemon;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// A process of the main scenario. It has the id of its machine for life, and starts without asking its peers.
public final class BareDaemon extends SimDaemon {
    private static final long CLUSTER = 42;

    /// The options of a machine's processes.
    record Options(SimClients workload, Bootstrap bootstrap) implements SimDaemon.Program {
        @Override
        public SimDaemon launch(SimProcess process) {
            return new BareDaemon(process, this);
        }
    }

    private final World world;
    private final Rules rules;
    private final Options options;

    private BareDaemon(SimProcess process, Options options) {
        super(process);
        this.options = options;
        world = options.workload.world;
        rules = options.workload.rules;
    }

    /// Adds the machines of a new cluster, without starting them.
    public static List<SimNode> addFounders(SimClients workload, LongStream ids) {
        TreeMap<Long, String> founders = new TreeMap<>();
        ids.forEach(id -> founders.put(id, url(id)));
        return founders.keySet().stream().map(id -> add(workload, id, Bootstrap.founding(founders))).toList();
    }

    /// A nemesis that can also add members.
    static Nemesis nemesis(SimClients workload) {
        return new Nemesis(workload.world, new SimReader(workload)::read, peerUrls -> {
            long id = workload.world.nodes.lastKey() + 1;
            Map<Long, String> urls = new TreeMap<>(peerUrls);
            urls.put(id, url(id));
            return add(workload, id, Bootstrap.joining(urls));
        });
    }

    private static SimNode add(SimClients workload, long id, Bootstrap bootstrap) {
        SimNode node = new SimNode(workload.world, id, "member " + id, url(id), new Options(workload, bootstrap));
        workload.world.nodes.put(id, node);
        return node;
    }

    private static String url(long id) {
        return "http://peer" + id;
    }

    /// Starts up in the same order as the daemon: data directory, log, replica.
    @Override
    protected void start() {
        DataDir dir = DataDir.open(process.node().disk(), new Identity(process.id(), CLUSTER));
        CrashRecovery.Recovered recovered = CrashRecovery.open(dir, world.parameters.disk().log());
        var _ = process.open(dir, recovered, () -> false);
        rules.recovered(process);
        long checkpointMillis = world.random.fork("checkpoints").pick(List.of(0L, 100L, 100L, 300L, 5_000L));
        ReplicaConfig config = process
                .configure("member-" + process.id(), world.trace.logger(process.id()),
                        options.workload.values.limits(process.random("values")))
                .with(new ReplicaConfig.Features(FormatLevel.NEWEST, checkpointMillis));
        process.load(config, options.bootstrap, new ReplicaListeners(process.watches(), process.commitObservers(), null));
        process.serve();
    }

    @Override
    protected void stopAfterRemoval() {
        world.coverage.hit("removed member stops");
        process.node().halt("it was removed");
    }

    @Override
    public void dataMissing(long reporter) {
        process.run(() -> process.node().onDataLossReported(reporter));
    }

    @Override
    public void dataRolledBack(long reporter) {
        dataMissing(reporter);
    }
}
