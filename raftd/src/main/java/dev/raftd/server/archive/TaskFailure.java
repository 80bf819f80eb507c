package dev.raftd.server.archive;

import dev.raftd.server.archive.ArchiveException.ArchiveFault;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The last failure of a repeated task. Only its start and its end are logged, so that an outage does not fill the log. Confined to the
/// task's thread, except for [#message] and [#isRefusal].
final class TaskFailure {
    private static final Logger LOG = LoggerFactory.getLogger(TaskFailure.class);
    private static final long PAUSE_MILLIS_MIN = 2_000;
    private static final long PAUSE_MILLIS_MAX = 60_000;

    private final String task;
    private final LongSupplier monotonicMillis;
    private volatile @Nullable String message;
    private volatile boolean isOtherCluster;
    private long pauseMillis;
    private long failedMillis;

    TaskFailure(String task, LongSupplier monotonicMillis) {
        this.task = task;
        this.monotonicMillis = monotonicMillis;
    }

    /// Null unless the last attempt failed.
    @Nullable
    String message() {
        return message;
    }

    /// Whether the last attempt found the archive of another cluster.
    boolean isRefusal() {
        return message != null && isOtherCluster;
    }

    /// Whether to run the task. After a failure, a pause that doubles each time replaces its schedule.
    boolean isDue(boolean isScheduled) {
        return message == null ? isScheduled : monotonicMillis.getAsLong() - failedMillis >= pauseMillis;
    }

    void failed(Exception e) {
        String text = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
        if (message == null) {
            LOG.warn("{} fails and will be retried: {}", task, text);
        }
        pauseMillis = message == null ? PAUSE_MILLIS_MIN : Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
        failedMillis = monotonicMillis.getAsLong();
        isOtherCluster = e instanceof ArchiveException unusable && unusable.fault() == ArchiveFault.OTHER_CLUSTER;
        message = text;
    }

    void succeeded() {
        if (message != null) {
            LOG.warn("{} works again", task);
        }
        message = null;
    }

    /// The task has passed to another member.
    void forget() {
        message = null;
    }
}
