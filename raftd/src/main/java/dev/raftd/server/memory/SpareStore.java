package dev.raftd.server.memory;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Owns the heap that is set aside for a second store, and lends it in this order:
///
/// 1. A snapshot from the leader takes all of it, because the member cannot catch up otherwise.
/// 2. One replay of the archive takes what its index needs.
/// 3. The views of streamed responses keep compacted data in the rest.
///
/// Thread-safe.
public final class SpareStore {
    private static final Logger LOG = LoggerFactory.getLogger(SpareStore.class);
    /// An archive that does not respond must not keep the member from catching up.
    private static final Duration REPLAY_END_TIMEOUT = Duration.ofSeconds(10);

    /// Ends a replay whose memory a snapshot needs.
    public static final class PreemptedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private PreemptedException() {
            super("this member is loading a snapshot from the leader, and has no memory to replay the archive meanwhile; "
                    + "retry, or use another member");
        }
    }

    private final Budget budget;
    private final Duration replayEndTimeout;
    private volatile Runnable trimViews = () -> {};
    private volatile long viewBytes;
    private long replayBytes;
    /// The next snapshot may start loading before the raft loop has taken the previous one.
    private int snapshots;

    public SpareStore(long bytes) {
        this(bytes, REPLAY_END_TIMEOUT);
    }

    SpareStore(long bytes, Duration replayEndTimeout) {
        this.replayEndTimeout = replayEndTimeout;
        budget = new Budget(Math.max(1, bytes), () -> storeBytes() + viewBytes);
    }

    public Budget budget() {
        return budget;
    }

    private synchronized long storeBytes() {
        return snapshots > 0 ? budget.max() : replayBytes;
    }

    /// Takes the whole share until [#endSnapshot]. Never fails, and blocks only while a replay frees its store.
    public void beginSnapshot() {
        synchronized (this) {
            snapshots++;
        }
        trimViews.run();
        awaitReplayEnd();
    }

    private synchronized void awaitReplayEnd() {
        long deadlineNanos = System.nanoTime() + replayEndTimeout.toNanos();
        try {
            while (replayBytes > 0 && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (replayBytes > 0) {
            LOG.warn("loading a snapshot while a stalled replay still holds {} bytes of the heap; check that the archive responds",
                    replayBytes);
        }
    }

    public synchronized void endSnapshot() {
        snapshots--;
    }

    /// Sets the size of the replayed store, until [#endReplay].
    ///
    /// @return false if it exceeds the whole share
    /// @throws PreemptedException if a snapshot has the share
    public boolean tryResizeReplay(long bytes) {
        synchronized (this) {
            checkReplay();
            if (bytes > budget.max()) {
                budget.refused();
                return false;
            }
            replayBytes = bytes;
        }
        if (budget.used() > budget.max()) {
            trimViews.run();
        }
        return true;
    }

    /// A replay calls this regularly while it keeps a store that no longer grows.
    ///
    /// @throws PreemptedException if a snapshot has the share
    public synchronized void checkReplay() {
        if (snapshots > 0) {
            budget.refused();
            throw new PreemptedException();
        }
    }

    public synchronized void endReplay() {
        replayBytes = 0;
        notifyAll();
    }

    /// Sets the task that revokes views until [#recordViews] accepts them. It runs on the thread that needs the memory.
    public void onShortage(Runnable trim) {
        trimViews = trim;
    }

    /// Records the compacted data that views keep, and returns whether it fits. While views have the share to themselves, the largest
    /// one always fits, so that a long backup does not exceed the limit by itself.
    public boolean recordViews(long bytes, long largestViewBytes) {
        viewBytes = bytes;
        long takenBytes = storeBytes();
        return bytes <= (takenBytes == 0 ? Math.max(budget.max(), largestViewBytes) : budget.max() - takenBytes);
    }
}
