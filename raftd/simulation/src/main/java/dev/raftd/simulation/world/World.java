package dev.raftd.simulation.world;

import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.simulation.world.SimulationResult.Violation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The machines, the network and the clock of a run.
public final class World {
    final long seed;
    public final SimOptions options;
    public final SeededRandom random;
    public final RunParameters parameters;
    public final EventQueue events = new EventQueue();
    public final Coverage coverage = new Coverage();
    public final SimFibers fibers = new SimFibers();
    public final EventTrace trace;
    public final SimNet net;
    /// All machines by number, including those of removed members.
    public final TreeMap<Long, SimNode> nodes = new TreeMap<>();
    public Observer observer = Observer.NONE;
    /// The leader priority and the zone of each machine.
    public LongFunction<ReplicaConfig.Site> sites = _ -> ReplicaConfig.Site.DEFAULT;
    /// The last term that a leader has started by giving way to a much nearer member; 0 for none.
    public long nearerLeaderTerm;
    private boolean faultsEnded;
    /// Counts how often the faults have ended.
    private int faultPhase;
    private long skippedSeconds;
    private @Nullable Violation violation;

    public World(long seed, SimOptions options) {
        this(seed, options, RunParameters.draw(new SeededRandom(seed), options));
    }

    public World(long seed, SimOptions options, RunParameters parameters) {
        SimulationLogging.disable();
        this.seed = seed;
        this.options = options;
        this.parameters = parameters;
        random = new SeededRandom(seed);
        trace = new EventTrace(options.trace(), events);
        net = new SimNet(this);
    }

    /// Plays a scenario up to its end or its first violation.
    public SimulationResult run(Runnable play) {
        try {
            play.run();
        } catch (RuntimeException | Error e) {
            violated("", e);
        } finally {
            fibers.close();
        }
        return new SimulationResult(seed, violation, events.steps(), events.nowNanos(), events.hash(), coverage.counts());
    }

    /// Lets time pass for a scenario's script, while the condition holds. After a violation, it ends the script.
    public void pass(long nanos, BooleanSupplier keepRunning) {
        events.run(events.nowNanos() + nanos, keepRunning);
        if (violation != null) {
            throw new BrokenInvariant(violation.invariant(), violation.detail());
        }
    }

    public void pass(long nanos) {
        pass(nanos, () -> true);
    }

    public Instant wallClock() {
        return Instant.ofEpochMilli(skippedSeconds * 1_000 + events.nowNanos() / RunParameters.MILLIS);
    }

    /// Advances only the wall clock.
    public void skipSeconds(long seconds) {
        skippedSeconds += seconds;
    }

    /// Records a violation. The first one ends the run.
    public void violated(Rule rule, String detail) {
        violated(rule.name(), detail);
    }

    /// @param place precedes the detail
    void violated(String place, Throwable cause) {
        if (cause instanceof BrokenInvariant broken) {
            violated(broken.invariant, place + broken.getMessage());
        } else {
            violated(Rule.NO_BUG, place + ErrorText.withStackTrace(cause));
        }
    }

    private void violated(String invariant, String detail) {
        if (violation == null) {
            violation = new Violation(invariant, detail, events.nowNanos(), trace.last(),
                    trace.lastSteps(id -> node(id).name(), id -> node(id).describe()));
            events.stop();
        }
    }

    public void check(boolean holds, Rule rule, String format, Object... arguments) {
        if (!holds) {
            violated(rule, String.format(Locale.ROOT, format, Stream.of(arguments).map(StateText::ofArgument).toArray()));
        }
    }

    /// Prevents further faults, including the remaining steps of faults in progress.
    public void endFaults() {
        faultsEnded = true;
        faultPhase++;
    }

    /// Allows faults again, including the continuous ones of the network.
    public void resumeFaults() {
        faultsEnded = false;
        net.resumeNoise();
    }

    /// Schedules a later step of a fault. The step is dropped once the faults have ended, so that it cannot disturb the recovery.
    public void faultAfter(long nanos, Runnable action) {
        int phase = faultPhase;
        events.after(nanos, () -> {
            if (!faultsEnded && phase == faultPhase) {
                action.run();
            }
        });
    }

    public boolean haveFaultsEnded() {
        return faultsEnded;
    }

    public @Nullable Violation violation() {
        return violation;
    }

    public SimNode node(long id) {
        SimNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("unknown member " + id);
        }
        return node;
    }

    /// Null if no machine has the peer URL.
    public @Nullable SimNode at(String url) {
        for (SimNode node : nodes.values()) {
            if (node.url().equals(url)) {
                return node;
            }
        }
        return null;
    }

    /// Null unless a member serves at the peer URL.
    public @Nullable SimProcess memberAt(String url) {
        SimNode node = at(url);
        return node == null ? null : node.member();
    }

    /// Takes a machine away, with its address.
    public void remove(SimNode node) {
        node.stop();
        nodes.remove(node.id());
        trace.forget(node.id());
    }

    public List<SimProcess> running() {
        List<SimProcess> running = new ArrayList<>();
        nodes.values().forEach(node -> {
            SimProcess process = node.member();
            if (process != null) {
                running.add(process);
            }
        });
        return running;
    }

    /// The leader of the latest term, null if there is none.
    public @Nullable SimProcess leader() {
        SimProcess leader = null;
        long term = -1;
        for (SimProcess process : running()) {
            if (process.isLeader() && process.turns().status().term() > term) {
                leader = process;
                term = process.turns().status().term();
            }
        }
        return leader;
    }
}
