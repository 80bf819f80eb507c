package dev.raftd.server.start.upkeep;

import dev.raftd.Invariant;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.base.task.Backoff;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.lifecycle.follow.CopyClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Runs periodic tasks. A thread starts with its first task. Thread-safe.
public final class Tasks implements CopyClock, AutoCloseable {
    /// Short, because clients wait for some tasks.
    private static final long FAILURE_PAUSE_MILLIS_MAX = 1_000;

    private final Map<String, ScheduledThreadPoolExecutor> threads = new ConcurrentHashMap<>();
    private final Map<String, Started> tasks = new ConcurrentHashMap<>();
    private volatile boolean isClosed;

    /// Confined to its thread, except for `isWoken`.
    private final class Started {
        final Task task;
        final ScheduledThreadPoolExecutor thread;
        final AtomicBoolean isWoken = new AtomicBoolean();
        final TaskFailure failure;
        final Backoff backoffMillis = new Backoff(100, FAILURE_PAUSE_MILLIS_MAX);
        @Nullable
        Future<?> next;

        Started(Task task) {
            this.task = task;
            thread = thread(task.thread());
            failure = new TaskFailure(task.name(), Tasks.this::now, 0);
        }

        void run() {
            isWoken.set(false);
            try {
                long pauseMillis = isClosed ? Task.NEVER : task.run().getAsLong();
                runAfter(pauseMillis == task.periodMillis() ? aligned(pauseMillis, now()) : pauseMillis);
                failure.forget();
                backoffMillis.reset();
            } catch (RuntimeException | Error e) {
                Uncaught.haltIfBroken(e);
                runAfter(Math.max(task.periodMillis(), backoffMillis.next()));
                failure.failed(e);
            }
        }

        void runAfter(long millis) {
            if (next != null) {
                next.cancel(false);
            }
            next = millis == Task.NEVER ? null : thread.schedule(this::run, millis, TimeUnit.MILLISECONDS);
        }
    }

    /// Shortens a regular pause by up to a quarter, towards a multiple of its length on the clock. Tasks then soon share wake-ups.
    static long aligned(long periodMillis, long nowMillis) {
        if (periodMillis == 0 || periodMillis == Task.NEVER) {
            return periodMillis;
        }
        return periodMillis - Math.min(Math.floorMod(nowMillis, periodMillis), periodMillis / 4);
    }

    private ScheduledThreadPoolExecutor thread(String name) {
        return threads.computeIfAbsent(name, _ -> {
            var thread = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name(name).factory(),
                    new ThreadPoolExecutor.DiscardPolicy());
            thread.setRemoveOnCancelPolicy(true);
            thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            return thread;
        });
    }

    public void start(List<Task> table) {
        for (Task task : table) {
            Started started = new Started(task);
            Invariant.check(tasks.put(task.name(), started) == null, task.name() + " is started twice");
            started.thread.execute(() -> started.runAfter(task.firstMillis()));
        }
    }

    /// Ends the pause of a task, or repeats the task if it is running. Does not block, and ignores a task that has not been started.
    public void wake(String name) {
        Started started = tasks.get(name);
        if (started != null && started.isWoken.compareAndSet(false, true)) {
            started.thread.execute(started::run);
        }
    }

    /// Ends the tasks of one thread, including the one that is running.
    public void interrupt(String thread) {
        thread(thread).shutdownNow();
    }

    /// Ends all repetition, runs a last step on one of the threads, and waits for it no longer than the timeout.
    public void finish(String thread, Runnable step, Duration timeout) {
        isClosed = true;
        CompletableFuture.runAsync(Uncaught.reporting(step), thread(thread))
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    /// Does not wait for running tasks, because their calls may hang. Does not interrupt them, because that would close their files.
    @Override
    public void close() {
        isClosed = true;
        threads.values().forEach(ScheduledThreadPoolExecutor::shutdown);
    }

    @Override
    public long now() {
        return System.nanoTime() / 1_000_000;
    }

    @Override
    public long wall() {
        return System.currentTimeMillis();
    }

    @Override
    public void sleep(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
