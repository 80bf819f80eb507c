package dev.raftd.ctl.client;

import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The timeout of a read. It counts only the time in which this process is running and waits for the network. Thread-safe.
///
/// On an overloaded machine, a new JVM can use up the whole timeout before it has sent the request. That says nothing about the member.
final class ReadTimeout implements AutoCloseable {
    private static final int SAMPLES_MIN = 20;
    /// Ends the read even if other requests keep this process busy.
    private static final int STRETCH_MAX = 10;
    private static final ScheduledThreadPoolExecutor TIMER = timer();

    private final ScheduledFuture<?> sampling;
    /// Confined to the timer's thread.
    private long waitedNanos;
    private volatile boolean isExpired;

    ReadTimeout(NetworkClock clock, Duration timeout, Runnable cancel) {
        long timeoutNanos = timeout.toNanos();
        long periodNanos = Math.clamp(timeoutNanos / SAMPLES_MIN, TimeUnit.MILLISECONDS.toNanos(1), NetworkClock.POLL_NANOS_MAX);
        // With a fixed delay, a pause of this process counts as one period.
        sampling = TIMER.scheduleWithFixedDelay(() -> {
            waitedNanos += clock.isRunning() ? periodNanos : periodNanos / STRETCH_MAX;
            if (waitedNanos >= timeoutNanos) {
                isExpired = true;
                cancel.run();
            }
        }, periodNanos, periodNanos, TimeUnit.NANOSECONDS);
    }

    private static ScheduledThreadPoolExecutor timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name("read-timeout").daemon().factory());
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    boolean isExpired() {
        return isExpired;
    }

    @Override
    public void close() {
        sampling.cancel(false);
    }
}
