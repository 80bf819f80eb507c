package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.RunParameters.MILLIS;

import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNet;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// The sites and the leader priorities of a run. It judges a leader by the true latencies, and shares no code with the daemon's ranking.
final class Geography {
    private static final int SITES_MAX = 4;
    private static final long LATENCY_NANOS_MAX = 120 * MILLIS;
    /// Twice the lowest bandwidth at which a heartbeat that does not overtake still arrives within the default election timeout.
    private static final long BYTES_PER_SECOND_MIN = 128 << 10;
    /// With half of the best round trip, this is more than any difference that the daemon may ignore.
    private static final long TOLERANCE_NANOS = 15 * MILLIS;

    private final World world;
    private final SeededRandom random;
    private final int priorityMax;
    private final TreeMap<Long, Integer> siteByMachine = new TreeMap<>();
    private long slowestBytesPerSecond = Long.MAX_VALUE;

    /// @param hasPriorities false gives all members the same priority
    Geography(World world, boolean hasPriorities) {
        this.world = world;
        random = world.random.fork("geography");
        priorityMax = hasPriorities ? random.pick(List.of(1, 2, 100)) : 0;
        boolean hasZones = random.percent(70);
        world.sites = machine -> new ReplicaConfig.Site(priority(machine),
                hasZones ? "site-" + siteByMachine.getOrDefault(machine, 0) : "");
    }

    /// Spreads the machines over sites, and connects those. A site is far from all others, or near to another near one.
    void spread(List<SimNode> machines) {
        int count = (int) random.between(2, SITES_MAX);
        machines.forEach(machine -> siteByMachine.put(machine.id(), random.below(count)));
        List<Long> remotenessNanos = new ArrayList<>();
        for (int site = 0; site < count; site++) {
            remotenessNanos.add(random.percent(60) ? random.between(0, 2 * MILLIS) : random.scaled(10 * MILLIS, LATENCY_NANOS_MAX / 2));
            for (int other = 0; other < site; other++) {
                SimNet.Line line = new SimNet.Line(remotenessNanos.get(site) + remotenessNanos.get(other),
                        random.scaled(BYTES_PER_SECOND_MIN, 128 << 20), (int) random.scaled(64 << 10, 4 << 20));
                slowestBytesPerSecond = Math.min(slowestBytesPerSecond, line.bytesPerSecond());
                world.net.connectSites(machinesIn(site), machinesIn(other), line);
                world.trace.line(0, machinesIn(other) + " reach " + machinesIn(site) + " in " + line.latencyNanos() / MILLIS + " ms, at "
                        + (line.bytesPerSecond() >> 10) + " KiB/s");
            }
        }
    }

    private List<Long> machinesIn(int site) {
        return siteByMachine.keySet().stream().filter(machine -> Objects.requireNonNull(siteByMachine.get(machine)) == site).toList();
    }

    long slowestBytesPerSecond() {
        return slowestBytesPerSecond;
    }

    int priority(long machine) {
        return random.fork("priority", machine).below(priorityMax + 1);
    }

    boolean hasPriorities() {
        return priorityMax > 0;
    }

    boolean hasHighestPriorityAlone(long machine) {
        return world.nodes.keySet().stream().allMatch(other -> other == machine || priority(other) < priority(machine));
    }

    /// Why one of the candidates should lead instead; empty if none should.
    ///
    /// @param running the voters that run. A leader is far only if it is so with all voters, and with these alone
    String findBetter(long leader, List<Long> candidates, List<Long> voters, List<Long> running) {
        int quorum = voters.size() / 2 + 1;
        for (long other : candidates) {
            if (priority(other) > priority(leader)) {
                return "member " + leader + " leads with priority " + priority(leader) + ", but member " + other + " has "
                        + priority(other);
            }
            if (priority(other) == priority(leader) && isFar(leader, other, voters, quorum) && isFar(leader, other, running, quorum)) {
                return "member " + leader + " leads and reaches a majority in " + majorityNanos(leader, voters, quorum) / MILLIS
                        + " ms, but member " + other + " in " + majorityNanos(other, voters, quorum) / MILLIS + " ms";
            }
        }
        return "";
    }

    private boolean isFar(long member, long other, List<Long> voters, int quorum) {
        return majorityNanos(member, voters, quorum) > majorityNanos(other, voters, quorum) * 3 / 2 + TOLERANCE_NANOS;
    }

    private long majorityNanos(long member, List<Long> voters, int quorum) {
        return voters.stream().mapToLong(voter -> voter == member ? 0 : 2 * world.net.path(member, voter).latencyNanos()).sorted()
                .skip(quorum - 1).findFirst().orElseThrow();
    }
}
