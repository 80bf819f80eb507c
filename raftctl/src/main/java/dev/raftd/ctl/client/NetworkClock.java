package dev.raftd.ctl.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A clock that runs only while all running requests wait for the network. Thread-safe.
///
/// A short deadline decides whether a member is reported as unreachable. On a busy machine, a new JVM can spend seconds on loading classes,
/// reading certificates and parsing. Deadlines on this clock do not count that time against the member.
public final class NetworkClock {
    /// Prevents a busy loop if the clock stops just before a deadline.
    private static final long POLL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    /// A thread that waits on this clock reads it at least this often.
    static final long POLL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    /// A longer time between two readings means that this process was not running, and could not have seen an answer.
    private static final long STEP_NANOS_MAX = 2 * POLL_NANOS_MAX;

    private final LongSupplier realNanos;
    private int requests;
    private int waits;
    private long elapsedNanos;
    private long updatedNanos;

    /// A source of one result.
    public interface TimedPoll<T> {
        /// Returns null after the timeout.
        @Nullable
        T poll(long timeoutNanos) throws InterruptedException;
    }

    NetworkClock(LongSupplier realNanos) {
        this.realNanos = realNanos;
    }

    /// The time that requests have waited so far.
    public synchronized long nanos() {
        update();
        return elapsedNanos;
    }

    /// Waits for a result until this clock has advanced by the limit, and returns null then. The clock stops without requests, so the
    /// source must have a result when its requests have ended.
    public <T> @Nullable T await(Duration limit, TimedPoll<T> source) throws InterruptedException {
        long deadlineNanos = nanos() + limit.toNanos();
        T result = source.poll(0);
        for (long leftNanos = limit.toNanos(); result == null && leftNanos > 0; leftNanos = deadlineNanos - nanos()) {
            result = source.poll(Math.clamp(leftNanos, POLL_NANOS_MIN, POLL_NANOS_MAX));
        }
        return result;
    }

    synchronized void requestStarted() {
        update();
        requests++;
    }

    synchronized void requestEnded() {
        update();
        requests--;
    }

    synchronized void waitStarted() {
        update();
        waits++;
    }

    synchronized void waitEnded() {
        update();
        waits--;
    }

    synchronized boolean isRunning() {
        update();
        return isWaiting();
    }

    private boolean isWaiting() {
        return requests > 0 && waits >= requests;
    }

    private void update() {
        long nowNanos = realNanos.getAsLong();
        if (isWaiting()) {
            elapsedNanos += Math.min(nowNanos - updatedNanos, STEP_NANOS_MAX);
        }
        updatedNanos = nowNanos;
    }
}
