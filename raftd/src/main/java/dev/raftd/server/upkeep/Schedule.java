package dev.raftd.server.upkeep;

import dev.raftd.server.process.RepeatedTask;
import dev.raftd.server.reply.Uncaught;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The threads for periodic work. Each starts with its first task. Thread-safe.
public final class Schedule implements AutoCloseable {
    static final Duration SECOND = Duration.ofSeconds(1);

    /// The tasks of a lane run one at a time. Work that can stall has its own lane.
    public enum Lane {
        /// Never blocks.
        TIMER,
        /// Waits for other members.
        HASH_CHECK,
        /// Reads files that may be on a slow file system.
        CERTIFICATES,
        /// Writes to the data directory, and is therefore not interrupted.
        HISTORY
    }

    private final Map<Lane, ScheduledThreadPoolExecutor> lanes = new EnumMap<>(Lane.class);

    public Schedule() {
        for (Lane lane : Lane.values()) {
            Thread.Builder threads = lane == Lane.HASH_CHECK ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
            String name = lane.name().toLowerCase(Locale.ROOT).replace('_', '-');
            lanes.put(lane, new ScheduledThreadPoolExecutor(1, threads.name(name).factory(), new ThreadPoolExecutor.DiscardPolicy()));
        }
    }

    /// @param name identifies the task in log messages
    public void every(Duration pause, Duration first, Lane lane, String name, Runnable task) {
        executor(lane).scheduleWithFixedDelay(new RepeatedTask(name, task), first.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    void everySecond(Lane lane, String name, Runnable task) {
        every(SECOND, SECOND, lane, name, task);
    }

    void after(Duration delay, Lane lane, Runnable task) {
        executor(lane).schedule(Uncaught.reporting(task), delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Runs the task once, unless another one already waits in the lane.
    void offer(Lane lane, String name, Runnable task) {
        if (executor(lane).getQueue().isEmpty()) {
            executor(lane).execute(new RepeatedTask(name, task));
        }
    }

    private ScheduledThreadPoolExecutor executor(Lane lane) {
        return Objects.requireNonNull(lanes.get(lane));
    }

    /// Does not wait for running tasks.
    @Override
    public void close() {
        executor(Lane.HISTORY).shutdown();
        EnumSet.complementOf(EnumSet.of(Lane.HISTORY)).forEach(lane -> executor(lane).shutdownNow());
    }
}
