package dev.raftd.simulation;

import dev.raftd.simulation.world.SimulationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Runs many seeds in parallel. Each seed runs on a single thread and shares no state with the others.
public final class SeedRun {
    /// The combined results.
    ///
    /// @param violations sorted by seed
    /// @param coverage   how often each situation occurred
    public record Summary(long seeds, long steps, long virtualNanos, List<SimulationResult> violations, Map<String, Long> coverage) {}

    private final LongFunction<SimulationResult> scenario;
    private final BooleanSupplier keepRunning;
    private final Consumer<Summary> progress;
    private final long end;
    private final AtomicLong next;
    private final TreeMap<Long, SimulationResult> violations = new TreeMap<>();
    private final TreeMap<String, Long> coverage = new TreeMap<>();
    private long seeds;
    private long steps;
    private long virtualNanos;
    /// An error in the simulation itself, as opposed to a violation.
    private volatile @Nullable Throwable failure;

    /// @param scenario    runs one seed
    /// @param keepRunning called before each seed; returns false to stop
    /// @param progress    called after each seed, by one thread at a time
    public SeedRun(long first, long count, LongFunction<SimulationResult> scenario, BooleanSupplier keepRunning,
            Consumer<Summary> progress) {
        this.scenario = scenario;
        this.keepRunning = keepRunning;
        this.progress = progress;
        next = new AtomicLong(first);
        end = first + count;
    }

    public Summary run(int threads) throws InterruptedException {
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            // between virtual threads, a switch to one of the SimFibers needs no system call
            workers.add(Thread.ofVirtual().name("seeds-" + i).start(this::work));
        }
        for (Thread worker : workers) {
            worker.join();
        }
        if (failure != null) {
            throw new IllegalStateException("the simulation itself failed", failure);
        }
        return summary();
    }

    private void work() {
        try {
            while (failure == null && keepRunning.getAsBoolean()) {
                long seed = next.getAndIncrement();
                if (seed >= end) {
                    return;
                }
                done(scenario.apply(seed));
            }
        } catch (RuntimeException | Error e) {
            failure = e;
        }
    }

    private synchronized void done(SimulationResult outcome) {
        seeds++;
        steps += outcome.steps();
        virtualNanos += outcome.virtualNanos();
        outcome.coverage().forEach((what, times) -> coverage.merge(what, times, Long::sum));
        if (outcome.violation() != null) {
            violations.put(outcome.seed(), outcome);
        }
        progress.accept(summary());
    }

    private synchronized Summary summary() {
        return new Summary(seeds, steps, virtualNanos, List.copyOf(violations.values()), new TreeMap<>(coverage));
    }
}
