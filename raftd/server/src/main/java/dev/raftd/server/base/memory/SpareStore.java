package dev.raftd.server.base.memory;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Owns the heap that is set aside for a second store, and lends it in this order:
///
/// 1. A snapshot from the leader takes all of it, because the member cannot catch up otherwise.
/// 2. The live index takes what exceeds its own share, which has the same size. Only tombstones let it grow that far.
/// 3. One replay of the archive takes what its index needs. It may also use what the live index leaves of its own share.
/// 4. The views of streamed responses keep compacted data in the rest.
///
/// Thread-safe.
public final class SpareStore {
    private static final Logger LOG = LoggerFactory.getLogger(SpareStore.class);
    /// An archive that does not respond must not keep the member from catching up.
    private static final Duration REPLAY_END_TIMEOUT = Duration.ofSeconds(10);

    /// Ends a replay whose memory a snapshot or the live index needs.
    public static final class PreemptedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private PreemptedException(String fault) {
            super(fault + "; retry, or use another member");
        }
    }

    private final Budget budget;
    private final Duration replayEndTimeout;
    private volatile Runnable trimViews = () -> {};
    private volatile long viewBytes;
    private long liveBytes;
    private long replayBytes;
    /// The next snapshot may start loading before the raft loop has taken the previous one.
    private int snapshots;

    public SpareStore(long bytes) {
        this(bytes, REPLAY_END_TIMEOUT);
    }

    SpareStore(long bytes, Duration replayEndTimeout) {
        this.replayEndTimeout = replayEndTimeout;
        budget = new Budget(Math.max(1, bytes), () -> storeBytes() + viewBytes);
        // assume a full store until it is measured
        liveBytes = budget.max();
    }

    public Budget budget() {
        return budget;
    }

    private synchronized long storeBytes() {
        return snapshots > 0 ? budget.max() : Math.min(budget.max(), Math.max(0, liveBytes - budget.max()) + replayBytes);
    }

    /// Records the size of the member's own index. Must be called at regular intervals.
    public synchronized void recordLiveIndex(long bytes) {
        liveBytes = bytes;
    }

    /// The heap that a snapshot, a replay and the views hold. A snapshot is about as large as the store that it replaces.
    public synchronized long heldBytes() {
        return (snapshots > 0 ? liveBytes : 0) + replayBytes + viewBytes;
    }

    /// What the live index leaves of both shares.
    public synchronized long replayBytesMax() {
        return budget.max() + Math.clamp(budget.max() - liveBytes, -budget.max(), Long.MAX_VALUE - budget.max());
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
    /// @return false if it exceeds [#replayBytesMax]
    /// @throws PreemptedException see [#checkReplay]
    public boolean tryResizeReplay(long bytes) {
        synchronized (this) {
            checkReplay();
            if (bytes > replayBytesMax()) {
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
    /// @throws PreemptedException if a snapshot has the share, or the live index has grown into the replay's memory
    public synchronized void checkReplay() {
        if (snapshots > 0 || replayBytes > replayBytesMax()) {
            budget.refused();
            throw new PreemptedException(snapshots > 0
                    ? "this member is loading a snapshot from the leader, and has no memory to replay the archive meanwhile"
                    : "this member's store has grown, and needs the memory of the replayed archive");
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
