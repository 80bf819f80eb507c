package dev.raftd.server.base.task;

import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The lasting failure of a repeated task. Its repetitions are not logged, so that an outage does not fill the log. Thread-safe.
public final class TaskFailure {
    public static final String CRASHED = "an internal error occurred; see the member's log, and report the bug";
    private static final Logger LOG = LoggerFactory.getLogger(TaskFailure.class);

    private final String task;
    private final LongSupplier monotonicMillis;
    private final long graceMillis;
    private final Backoff backoffMillis = new Backoff(2_000, 60_000);
    private volatile @Nullable Throwable cause;
    private volatile @Nullable String message;
    private long sinceMillis;
    private long dueMillis;

    /// @param task        such as `copying the leases`
    /// @param graceMillis a shorter failure is neither logged nor reported
    public TaskFailure(String task, LongSupplier monotonicMillis, long graceMillis) {
        this.task = task;
        this.monotonicMillis = monotonicMillis;
        this.graceMillis = graceMillis;
    }

    /// Null unless the last attempt failed.
    public @Nullable Throwable cause() {
        return cause;
    }

    /// The text for a status. Null unless the failure has outlasted the grace period.
    public @Nullable String message() {
        return message;
    }

    /// Whether to run an expensive task. After a failure, the back-off replaces its schedule.
    public synchronized boolean isDue(boolean isScheduled) {
        return cause == null ? isScheduled : monotonicMillis.getAsLong() >= dueMillis;
    }

    /// An unchecked failure has no grace period, and each new kind is logged with its stack.
    public synchronized void failed(Throwable failure) {
        long now = monotonicMillis.getAsLong();
        Throwable former = cause;
        cause = failure;
        sinceMillis = former == null ? now : sinceMillis;
        dueMillis = now + backoffMillis.next();
        if (failure instanceof RuntimeException || failure instanceof Error) {
            if (former == null || former.getClass() != failure.getClass()) {
                LOG.error("{} failed and will run again", task, failure);
            }
            message = failure.toString();
        } else if (now - sinceMillis >= graceMillis) {
            if (message == null) {
                LOG.warn("{} fails and will be retried: {}", task, failure.getMessage());
            }
            message = String.valueOf(failure.getMessage());
        }
    }

    /// For a task that passes its exception on to its thread, which logs it.
    public void crashed() {
        message = CRASHED;
    }

    public synchronized void succeeded() {
        if (message != null) {
            LOG.warn("{} works again", task);
        }
        forget();
    }

    /// Ends the failure without a log line, as when the task passes to another member.
    public synchronized void forget() {
        cause = null;
        message = null;
        backoffMillis.reset();
    }
}
