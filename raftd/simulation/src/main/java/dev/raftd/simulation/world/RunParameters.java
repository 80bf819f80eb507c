package dev.raftd.simulation.world;

import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.log.LogConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The parameters of a run, drawn from its seed: cluster size, limits, enabled faults and their frequency.
public record RunParameters(int members, long tickMillis, int electionTicks, ReplicaConfig.ReplicaLimits limits, SimWorkload workload,
        DiskParameters disk, NetworkParameters network, FaultSelection faults) {
    public static final long MILLIS = 1_000_000;
    public static final long SECOND = 1_000 * MILLIS;
    /// Faults are always planned for this many election timeouts, so that the plan does not depend on how long the run is.
    private static final int ELECTIONS_MAX = 100;
    /// Size of a small entry in the log if it is written on its own.
    private static final int ENTRY_BYTES = 512;

    /// @param hasDefaultRetention whether the history gives way before puts fail, instead of keeping all versions
    public record SimWorkload(int clients, int keys, long thinkNanos, boolean hasDefaultRetention) {}

    /// @param syncNanos approximate sync duration
    public record DiskParameters(LogConfig log, long syncNanos) {}

    /// @param delayNanos    minimum message delay
    /// @param jitterNanos   average additional delay
    /// @param noisePpm      probability of continuous faults, in parts per million
    /// @param queueMessages maximum number of queued messages per peer
    public record NetworkParameters(long delayNanos, long jitterNanos, int noisePpm, int queueMessages, int chunkBytes) {}

    /// @param drawn          the kinds of faults that the seed selects
    /// @param enabled        the drawn kinds that the options do not disable
    /// @param sparesMajority whether only a minority is damaged, so that the cluster must survive
    public record FaultSelection(Set<FaultKind> drawn, Set<FaultKind> enabled, boolean sparesMajority) {}

    /// Changing the order of the draws changes the run of every seed.
    public static RunParameters draw(SeededRandom seed, SimOptions options) {
        SeededRandom random = seed.fork("swarm");
        Set<FaultKind> drawn = kinds(seed.fork("kinds"), options);
        Set<FaultKind> on = drawn.stream().filter(options::allows).collect(Collectors.toCollection(() -> EnumSet.noneOf(FaultKind.class)));
        int members = Math.min(options.membersMax(), List.of(3, 3, 3, 5, 5, 7, 4, 2, 1).get(random.below(9)));
        long tick = random.pick(List.of(10L, 50L, 100L, 100L));
        int electionTicks = (int) random.between(5, 15);
        // the election timeout must be several times the round-trip time, or no leader can be elected
        long election = electionTicks * tick * MILLIS;
        long entries = random.scaled(1, 1000);
        long retain = random.percent(50) ? 0 : random.scaled(1, entries + 50);
        ReplicaConfig.Compaction compaction = new ReplicaConfig.Compaction(entries * ENTRY_BYTES, retain);
        ReplicaConfig.ReplicaLimits limits = new ReplicaConfig.ReplicaLimits((int) random.between(2L * electionTicks, 8L * electionTicks),
                (int) random.scaled(10, 1000), compaction, random.scaled(10, 1000), new ReplicaConfig.KeptReadys(1, 0),
                new ReplicaConfig.FlowControl((int) random.scaled(1, 256), random.scaled(200, 1 << 20), random.scaled(4_000, 1 << 20)),
                20_000);
        LogConfig log = new LogConfig((int) random.scaled(2, 64) << 10, random.percent(30) ? random.between(0, 4_000) : 16 << 20,
                (int) random.between(0, 2), random.percent(50) ? 0 : random.scaled(4, 64) << 10,
                random.percent(50) ? 0 : random.scaled(1, 1 << 20));
        SimWorkload workload = new SimWorkload((int) random.between(1, options.clientsMax()), (int) random.scaled(1, 16),
                random.scaled(election / 32, election), seed.fork("retention").percent(50));
        long delayNanos = Math.min(random.scaled(20_000, 20 * MILLIS), election / 16);
        long jitterNanos = Math.min(random.scaled(10_000, 10 * MILLIS), election / 32);
        int noisePpm = (int) random.scaled(1_000, 200_000);
        DiskParameters disk = new DiskParameters(log, random.scaled(20_000, 5 * MILLIS));
        NetworkParameters network = new NetworkParameters(delayNanos, jitterNanos, noisePpm, (int) random.scaled(4, 4096),
                (int) random.scaled(64, 64 << 10));
        return new RunParameters(members, tick, electionTicks, limits, workload, disk, network,
                new FaultSelection(drawn, on, random.percent(85)));
    }

    /// Parameters with the daemon's default timeouts and limits, on which the waits in a scenario's script rely.
    ///
    /// @param smallLogBytes the size at which half of the runs truncate the log
    public static RunParameters drawWithDefaults(SeededRandom seed, SimOptions options, int members, long smallLogBytes) {
        SeededRandom random = seed.fork("swarm");
        Set<FaultKind> on = EnumSet.noneOf(FaultKind.class);
        SeededRandom kinds = seed.fork("kinds");
        Stream.of(FaultKind.values()).filter(kind -> kinds.percent(50) && options.allows(kind)).forEach(on::add);
        ReplicaConfig.ReplicaLimits usual = ReplicaConfig.ReplicaLimits.DEFAULT;
        ReplicaConfig.ReplicaLimits limits = new ReplicaConfig.ReplicaLimits(usual.requestTimeoutTicks(), usual.waitingMax(),
                random.percent(50) ? usual.compaction() : new ReplicaConfig.Compaction(smallLogBytes, 5), usual.promoteLagMax(),
                new ReplicaConfig.KeptReadys(1, 0), usual.flow(), usual.stalledMillis());
        DiskParameters disk = new DiskParameters(new LogConfig(32 << 10, 1 << 20, 0, 0, 0), random.scaled(20_000, 2 * MILLIS));
        NetworkParameters network = new NetworkParameters(random.scaled(100_000, 8 * MILLIS), random.scaled(10_000, 3 * MILLIS),
                (int) random.scaled(10_000, 200_000), 4096, (int) random.scaled(4 << 10, 64 << 10));
        return new RunParameters(members, 100, 10, limits, new SimWorkload(0, 0, 0, false), disk, network,
                new FaultSelection(on, on, true));
    }

    private static Set<FaultKind> kinds(SeededRandom random, SimOptions options) {
        EnumSet<FaultKind> on = EnumSet.noneOf(FaultKind.class);
        for (FaultKind kind : FaultKind.values()) {
            boolean drawn = random.percent(50);
            if (options.focus().isEmpty() ? drawn : options.focus().contains(kind.name())) {
                on.add(kind);
            }
        }
        // these faults pick a minority of the initial members, which is only valid if the membership stays the same
        if (on.contains(FaultKind.MEMBERS)) {
            on.remove(FaultKind.DAMAGE);
            on.remove(FaultKind.DATA_LOST);
        }
        return on;
    }

    public boolean has(FaultKind kind) {
        return faults.enabled.contains(kind);
    }

    public long electionNanos() {
        return electionTicks * tickMillis * MILLIS;
    }

    /// The average time from sending an append to its acknowledgement, without faults.
    public long appendNanos() {
        return 2 * (network.delayNanos + network.jitterNanos) + disk.syncNanos;
    }

    /// Duration of the fault phase.
    public long faultNanos(SimOptions options) {
        return Math.min(ELECTIONS_MAX * electionNanos(), options.faultMillis() * electionNanos() / 1_000);
    }

    /// The planned faults, sorted by time. A fault keeps its number if others are omitted.
    public List<PlannedFault> plan(SeededRandom seed, SimOptions options) {
        List<PlannedFault> all = new ArrayList<>();
        for (FaultKind kind : faults.drawn) {
            if (kind.isEvent()) {
                addFaults(all, kind, options.focus().isEmpty() ? 8 : 1, seed.fork("plan", kind.ordinal()));
            }
        }
        all.sort(Comparator.comparingLong(PlannedFault::atNanos).thenComparing(PlannedFault::kind));
        List<PlannedFault> plan = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            PlannedFault f = all.get(i);
            if (options.has(i) && has(f.kind()) && f.atNanos() < faultNanos(options)) {
                plan.add(new PlannedFault(i, f.atNanos(), f.kind(), f.durationNanos(), f.seed()));
            }
        }
        return plan;
    }

    /// @param electionsMax upper bound for the average interval between two faults of this kind, in election timeouts
    private void addFaults(List<PlannedFault> all, FaultKind kind, int electionsMax, SeededRandom random) {
        long meanNanos = random.scaled(electionNanos() / 2, electionNanos() * electionsMax);
        long endNanos = electionNanos() * ELECTIONS_MAX;
        for (long at = random.exponential(meanNanos); at < endNanos; at += random.exponential(meanNanos)) {
            long duration = random.scaled(1, 40) * electionNanos() / 10;
            all.add(new PlannedFault(0, at, kind, duration, random.nextLong()));
        }
    }
}
