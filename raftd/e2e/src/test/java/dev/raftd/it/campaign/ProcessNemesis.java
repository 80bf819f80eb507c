package dev.raftd.it.campaign;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Injects and ends random faults, and restarts members that exited because of them. Phases with faults alternate with quiet phases. Some
/// phases end with a power cut of all members. Confined to one thread.
final class ProcessNemesis {
    private static final long UPDATE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int PAUSE_MILLIS_MAX = 900;
    private static final int FAULTS_MILLIS_MIN = 2000;
    private static final int FAULTS_MILLIS_MAX = 7000;
    private static final int QUIET_MILLIS_MIN = 1000;
    private static final int QUIET_MILLIS_MAX = 2000;
    private static final int LEADERLESS_MILLIS = 200;
    private static final int PHASES_PER_POWER_CUT = 4;

    private record Active(Fault fault, Host victim, Fault.InjectedFault injected, long endNanos) {
        @Override
        public String toString() {
            return fault.name() + " on " + victim + (injected.detail().isEmpty() ? "" : ", " + injected.detail());
        }
    }

    private final CampaignCluster cluster;
    private final List<Fault> faults;
    private final RandomGenerator random;
    private final Timeline timeline;
    private final List<Active> active = new ArrayList<>();
    private final Map<String, Integer> injectedFaults = new TreeMap<>();
    private final Map<String, Integer> exits = new TreeMap<>();

    ProcessNemesis(CampaignCluster cluster, List<Fault> faults, RandomGenerator random, Timeline timeline) {
        this.cluster = cluster;
        this.faults = faults;
        this.random = random;
        this.timeline = timeline;
    }

    /// How often each fault was injected.
    Map<String, Integer> injectedFaults() {
        return injectedFaults;
    }

    /// How often members exited with each expected status.
    Map<String, Integer> exits() {
        return exits;
    }

    void run(long millis) throws IOException, InterruptedException {
        long deadline = after(millis);
        while (System.nanoTime() < deadline) {
            quietPhase(deadline);
            faultPhase(Math.min(deadline, after(random.nextInt(FAULTS_MILLIS_MIN, FAULTS_MILLIS_MAX))));
            endAll(a -> true);
            if (random.nextInt(PHASES_PER_POWER_CUT) == 0) {
                inject(MemberFaults.POWER_CUT_OF_ALL);
            }
        }
        endAll(a -> true);
    }

    private static long after(long millis) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /// Extends the phase until there is a leader.
    private void quietPhase(long deadline) throws IOException, InterruptedException {
        updateUntil(Math.min(deadline, after(QUIET_MILLIS_MIN)));
        while (System.nanoTime() < deadline && cluster.leaderOrNull() == null) {
            updateUntil(after(LEADERLESS_MILLIS));
        }
        updateUntil(Math.min(deadline, after(random.nextInt(QUIET_MILLIS_MAX))));
    }

    private void faultPhase(long deadline) throws IOException, InterruptedException {
        while (System.nanoTime() < deadline) {
            inject(faults.get(random.nextInt(faults.size())));
            updateUntil(Math.min(deadline, after(random.nextInt(PAUSE_MILLIS_MAX))));
        }
    }

    private void updateUntil(long nanos) throws IOException, InterruptedException {
        while (System.nanoTime() < nanos) {
            update();
            LockSupport.parkNanos(UPDATE_NANOS);
        }
    }

    private interface Filter {
        boolean test(Active active);
    }

    /// Ends the faults that are due, and restarts members that exited.
    void update() throws IOException, InterruptedException {
        long now = System.nanoTime();
        endAll(a -> a.endNanos <= now);
        for (Host host : cluster.hosts()) {
            Host.Exit exit = host.exit();
            if (exit == null) {
                continue;
            }
            if (!exit.expected()) {
                throw new AssertionError(host + " exited with status " + exit.status() + ", which no fault explains\n"
                        + lastLines(host));
            }
            if (!hasExclusiveFault(host) && !host.isStoppedOnPurpose()) {
                timeline.add("start  " + host + ", which exited with status " + exit.status());
                exits.merge("status " + exit.status(), 1, Integer::sum);
                host.start();
            }
        }
    }

    private static String lastLines(Host host) {
        List<String> lines = host.output().lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
    }

    private void endAll(Filter filter) throws IOException, InterruptedException {
        for (Active a : List.copyOf(active)) {
            if (filter.test(a)) {
                active.remove(a);
                a.injected.activeFault().end();
                timeline.add("end    " + a);
            }
        }
    }

    private void inject(Fault fault) throws IOException, InterruptedException {
        Host victim = victim(fault);
        if (victim == null) {
            return;
        }
        Fault.InjectedFault injected = fault.injector().inject(cluster, victim, random);
        long millis = fault.millisMin() + random.nextInt(fault.millisMax() - fault.millisMin() + 1);
        Active started = new Active(fault, victim, injected, after(millis));
        active.add(started);
        injectedFaults.merge(fault.name(), 1, Integer::sum);
        timeline.add("begin  " + started + ", for " + millis + " ms");
    }

    /// Prefers the leader, because its faults have the most effects.
    private @Nullable Host victim(Fault fault) throws InterruptedException {
        List<Host> possible = cluster.hosts().stream().filter(h -> canInject(fault, h)).toList();
        if (possible.isEmpty()) {
            return null;
        }
        Host leader = random.nextInt(3) == 0 ? cluster.leaderOrNull() : null;
        return leader != null && possible.contains(leader) ? leader : possible.get(random.nextInt(possible.size()));
    }

    private boolean canInject(Fault fault, Host host) {
        if (fault.check().whyUnsupported(host) != null
                || fault.impact().isExclusive && (hasExclusiveFault(host) || !host.member.isRunning())) {
            return false;
        }
        if (active.stream().anyMatch(a -> a.victim == host && a.fault.impact() == fault.impact())) {
            return false;
        }
        if (!fault.impact().disables || fault.impact() == Fault.Impact.ALL) {
            return true;
        }
        Set<Host> disabled = new HashSet<>(Set.of(host));
        active.stream().filter(a -> a.fault.impact().disables).forEach(a -> disabled.add(a.victim));
        cluster.hosts().stream().filter(h -> !h.member.isRunning()).forEach(disabled::add);
        return disabled.size() <= (cluster.hosts().size() - 1) / 2;
    }

    private boolean hasExclusiveFault(Host host) {
        return active.stream().anyMatch(a -> a.fault.impact().isExclusive && (a.victim == host || a.fault.impact() == Fault.Impact.ALL));
    }
}
