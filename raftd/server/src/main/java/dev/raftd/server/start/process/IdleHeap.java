package dev.raftd.server.start.process;

import dev.raftd.server.start.process.CollectionTrigger.FreeShare;
import org.jspecify.annotations.NullMarked;

/// Returns free heap to the operating system while a member is quiet, and takes it back when work arrives. G1 resizes the heap only in a
/// collection, and a quiet member has no other reason for one. Confined to one thread.
@NullMarked
final class IdleHeap {
    /// A few hundred requests allocate this much.
    private static final long QUIET_BYTES_PER_SECOND = 4L << 20;
    private static final int QUIET_SECONDS = 15;
    /// A shorter burst, such as a periodic listing, does without the full young generation.
    private static final int BUSY_SECONDS = 3;
    /// A collection reads all live data, so it must promise this size, and 1/GAIN_DIVISOR of the heap.
    private static final long GAIN_BYTES = 8L << 20;
    private static final int GAIN_DIVISOR = 8;
    /// A larger heap keeps room for the young generation, so that each burst of requests does not cause collections.
    private static final FreeShare QUIET_FREE = new FreeShare(0, 12);
    /// G1 prepares the emptying of regions in one pause, and spreads it over eight more.
    private static final int YOUNG_COLLECTIONS = 9;
    /// The launcher's size for the young generation, which G1 uses only if that much of the heap is free.
    private static final long YOUNG_BYTES = 32L << 20;

    /// @param allocatedBytes since the process started
    /// @param oldBytes the used part of the old generation, with its garbage
    /// @param indexBytes the store's own estimate, which shows at once what a compaction has freed
    record Sizes(long allocatedBytes, long heapBytes, long oldBytes, long indexBytes) {}

    interface Collector {
        Sizes sizes();

        /// Finds the garbage, frees the regions that hold nothing else, and resizes the heap. Blocks, but does not stop other threads.
        void collect(FreeShare free);

        /// One short pause. Those after [#collect] also empty some of the regions that are partly garbage.
        void collectYoung();
    }

    private final Collector collector;
    private Sizes afterShrinking = new Sizes(0, 0, 0, 0);
    private long allocatedBytes;
    private long quietSeconds;
    private long busySeconds;
    private boolean isShrunk;

    IdleHeap(Collector collector) {
        this.collector = collector;
    }

    /// Must be called once a second.
    void check() {
        Sizes now = collector.sizes();
        boolean isBusy = now.allocatedBytes - allocatedBytes > QUIET_BYTES_PER_SECOND;
        quietSeconds = isBusy ? 0 : quietSeconds + 1;
        busySeconds = isBusy ? busySeconds + 1 : 0;
        allocatedBytes = now.allocatedBytes;
        if (busySeconds >= BUSY_SECONDS && isShrunk) {
            isShrunk = false;
            if (now.heapBytes - now.oldBytes < YOUNG_BYTES) {
                collector.collect(new FreeShare(FreeShare.percent(YOUNG_BYTES, now.oldBytes), 100));
            }
        } else if (quietSeconds >= QUIET_SECONDS && gainBytes(now) > Math.max(GAIN_BYTES, now.heapBytes / GAIN_DIVISOR)) {
            shrink();
        }
    }

    private long gainBytes(Sizes now) {
        return now.heapBytes - afterShrinking.heapBytes + Math.max(0, afterShrinking.indexBytes - now.indexBytes);
    }

    private void shrink() {
        collector.collect(QUIET_FREE);
        if (collector.sizes().oldBytes > YOUNG_BYTES) {
            for (int i = 0; i < YOUNG_COLLECTIONS; i++) {
                collector.collectYoung();
            }
            collector.collect(QUIET_FREE);
        }
        afterShrinking = collector.sizes();
        allocatedBytes = afterShrinking.allocatedBytes;
        quietSeconds = 0;
        isShrunk = true;
    }
}
