package dev.raftd.simulation.deployment;

import dev.raftd.server.lifecycle.recover.MemberLaunch;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.startup.StartSettings;
import dev.raftd.simulation.world.SimDaemon;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The service of a machine in a [Deployment]: the options for its next process, and the last exit.
public final class SimService implements SimDaemon.Program {
    public long id;
    /// The number of members in its list.
    public int listed;
    public String token = Deployment.POLICY.token();
    public boolean joins;
    public boolean repairsItself = true;
    public boolean forcesNewCluster;
    public boolean hasCertificate;
    /// Null if a process has served clients since.
    public @Nullable ExitReason lastExit;
    private final Deployment cluster;
    /// The key in the list. A clone has that of its original.
    private final long number;

    SimService(Deployment cluster, long number, int listed) {
        this.cluster = cluster;
        this.number = number;
        this.listed = listed;
        id = number;
    }

    public static SimService of(SimNode machine) {
        return (SimService) machine.program();
    }

    /// The code of the last exit; empty if a process has served clients since.
    public String lastExitCode() {
        return lastExit == null ? "" : lastExit.code();
    }

    SimService copy() {
        SimService copy = new SimService(cluster, number, listed);
        copy.id = id;
        copy.token = token;
        copy.joins = joins;
        copy.repairsItself = repairsItself;
        return copy;
    }

    @Override
    public SimDaemon launch(SimProcess process) {
        return new FullDaemon(cluster, process);
    }

    /// The list has the present address of every machine.
    public StartSettings settings(SimNode machine) {
        String name = "m" + number;
        SortedMap<Long, Address> list = Deployment.list(listed);
        Address own = Deployment.addressOf(machine);
        cluster.machines.forEach(other -> list.replace(other.id(), Deployment.addressOf(other)));
        list.replace(number, own);
        Map<String, String> keys = new TreeMap<>();
        list.forEach((key, each) -> keys.put(each.url(), key.toString()));
        if (!joins && list.remove(number) != null) {
            list.put(id, own);
        }
        ClusterConfig config = new ClusterConfig(id, name, joins ? new TreeMap<>() : list,
                list.values().stream().filter(other -> joins && !other.equals(own)).toList(), null,
                repairsItself ? new ClusterConfig.RepairSettings(own, Deployment.POLICY.limit(), false) : null,
                new MemberLaunch(false, Long.toString(number), keys, token, MemberLaunch.S3Access.NONE));
        return new StartSettings(config, Path.of(name), machine.url(), cluster.copy == null ? List.of() : SimSource.URLS, forcesNewCluster);
    }
}
