package dev.raftd.server.base.task;

import java.util.function.LongSupplier;

/// A row in the table of periodic tasks.
///
/// @param thread      tasks with the same thread run one at a time
/// @param firstMillis the pause before the first run
/// @param periodMillis the regular pause, and the shortest one after a failure; 0 for none
/// @param run         may block, and returns the pause in milliseconds before its next run
public record Task(String name, String thread, long firstMillis, long periodMillis, LongSupplier run) {
    /// The pause of a task that runs again only if it is woken.
    public static final long NEVER = Long.MAX_VALUE;

    /// A task without a fixed period.
    public Task(String name, String thread, long firstMillis, LongSupplier run) {
        this(name, thread, firstMillis, 0, run);
    }

    public static Task of(String name, String thread, long firstMillis, long periodMillis, Runnable work) {
        return new Task(name, thread, firstMillis, periodMillis, () -> {
            work.run();
            return periodMillis;
        });
    }
}
