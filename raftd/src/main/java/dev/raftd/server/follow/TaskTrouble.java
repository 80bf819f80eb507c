package dev.raftd.server.follow;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The lasting failure of one task. Thread-safe.
final class TaskTrouble {
    static final String CRASHED = "an internal error occurred; see the member's log, and report the bug";
    private static final Logger LOG = LoggerFactory.getLogger(CopyDriver.class);
    /// An election on either side ends sooner, and is no news.
    private static final long LASTING_MILLIS = 2_000;

    private final String task;
    private final CopyClock clock;
    private boolean isFailing;
    private long sinceMillis;
    private volatile @Nullable String reported;

    /// @param task such as `copying the leases`
    TaskTrouble(String task, CopyClock clock) {
        this.task = task;
        this.clock = clock;
    }

    synchronized void failed(Exception cause) {
        if (!isFailing) {
            isFailing = true;
            sinceMillis = clock.now();
        } else if (clock.now() - sinceMillis >= LASTING_MILLIS) {
            if (reported == null) {
                LOG.warn("{} fails: {}", task, cause.getMessage());
            }
            reported = cause.getMessage();
        }
    }

    /// The task's thread logs the exception.
    void crashed() {
        reported = CRASHED;
    }

    synchronized void succeeded() {
        if (reported != null) {
            LOG.info("{} works again", task);
        }
        forget();
    }

    synchronized void forget() {
        isFailing = false;
        reported = null;
    }

    synchronized boolean isFailing() {
        return isFailing;
    }

    @Nullable
    String reported() {
        return reported;
    }
}
