package dev.raftd.simulation;

import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.simulation.SimulationResult.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state shared by the parts of a simulation.
final class World {
    final long seed;
    final SimOptions options;
    final SeededRandom random;
    final RunParameters parameters;
    final EventQueue events = new EventQueue();
    final Coverage coverage = new Coverage();
    final EventTrace trace;
    final SimNet net;
    final Rules rules;
    final ClientRecords records;
    final SimTransactions transactions;
    final SimLeases leases;
    final ReplicaConfig.Features features;
    final SimUsers users;
    final SimValues values;
    /// All nodes by id, including those of removed members.
    final TreeMap<Long, SimNode> nodes = new TreeMap<>();
    private boolean faultsEnded;
    private @Nullable Violation violation;

    World(long seed, SimOptions options) {
        this.seed = seed;
        this.options = options;
        random = new SeededRandom(seed);
        parameters = RunParameters.draw(random, options);
        trace = new EventTrace(options.trace(), events);
        net = new SimNet(this);
        rules = new Rules(this);
        records = new ClientRecords(this);
        transactions = new SimTransactions(this);
        leases = new SimLeases(this);
        features = new ReplicaConfig.Features(FormatLevel.NEWEST, random.fork("checkpoints").pick(List.of(0L, 100L, 100L, 300L, 5_000L)));
        users = new SimUsers(this);
        values = new SimValues(this);
    }

    /// Records a violation. The first one ends the run.
    void violated(Rule rule, String detail) {
        if (violation == null) {
            violation = new Violation(rule.name(), detail, events.nowNanos(), trace.last(),
                    trace.lastSteps(id -> "member " + id, this::describe));
            events.stop();
        }
    }

    private String describe(long id) {
        SimProcess process = node(id).process();
        return process != null && process.isServing() ? StateText.of(process.turns()) : Nemesis.role(node(id));
    }

    void check(boolean holds, Rule rule, String format, Object... arguments) {
        if (!holds) {
            violated(rule, String.format(Locale.ROOT, format, Stream.of(arguments).map(StateText::ofArgument).toArray()));
        }
    }

    /// Prevents all further faults, including the remaining steps of faults in progress.
    void endFaults() {
        faultsEnded = true;
    }

    /// Schedules a later step of a fault. The step is dropped once all faults have ended, so that it cannot disturb the recovery phase.
    void faultAfter(long nanos, Runnable action) {
        events.after(nanos, () -> {
            if (!faultsEnded) {
                action.run();
            }
        });
    }

    boolean haveFaultsEnded() {
        return faultsEnded;
    }

    @Nullable
    Violation violation() {
        return violation;
    }

    SimNode node(long id) {
        SimNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("unknown member " + id);
        }
        return node;
    }

    List<SimProcess> running() {
        List<SimProcess> running = new ArrayList<>();
        nodes.values().forEach(node -> {
            SimProcess process = node.process();
            if (process != null && process.isServing()) {
                running.add(process);
            }
        });
        return running;
    }

    /// The leader of the latest term, null if there is none.
    @Nullable
    SimProcess leader() {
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
