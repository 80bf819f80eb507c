package dev.raftd.server.start.process;

import java.util.function.LongSupplier;

/// Starts a concurrent garbage collection when the old generation has grown by a fixed share of the live data. Confined to one thread.
///
/// G1's own trigger is a share of the current heap, and G1 resizes the heap while it still contains the garbage. Depending on its options,
/// the heap then either grows with every collection, or shrinks until collections never stop. So the launcher turns that trigger off.
///
/// G1 also keeps a fixed share of the heap free, which would be gigabytes for a large store. This class lowers that share as the store grows.
public final class CollectionTrigger implements Runnable {
    static final long PERIOD_MILLIS = 250;
    /// The old generation may grow by 1/SMALL_GROWTH_DIVISOR of the live data within these limits, or by 1/GROWTH_DIVISOR if that is more.
    private static final long GROWTH_BYTES_LOW = 24L << 20;
    private static final long GROWTH_BYTES_HIGH = 128L << 20;
    private static final int SMALL_GROWTH_DIVISOR = 4;
    private static final int GROWTH_DIVISOR = 12;
    /// Limits on the free part of the heap after a collection. Lower limits would make G1 shrink and grow the heap constantly.
    private static final long FREE_BYTES_LOW = 128L << 20;
    private static final long FREE_BYTES_HIGH = 320L << 20;

    /// The range in which G1 keeps the free share of the heap.
    record FreeShare(int minPercent, int maxPercent) {
        /// Lowers both percentages so that the free space stays near the byte limits.
        FreeShare limitedFor(long usedBytes) {
            return new FreeShare(Math.min(minPercent, percent(FREE_BYTES_LOW, usedBytes)),
                    Math.min(maxPercent, percent(FREE_BYTES_HIGH, usedBytes)));
        }

        static int percent(long freeBytes, long usedBytes) {
            return (int) Math.ceilDiv(100 * freeBytes, freeBytes + usedBytes);
        }
    }

    private final LongSupplier oldBytes;
    private final long heapBytesMax;
    private final Runnable collection;
    /// The smallest old generation size since the last collection. G1 frees the garbage only gradually after a collection.
    private long liveBytes;

    /// @param oldBytes   returns the used size of the old generation
    /// @param collection runs a collection and blocks until it is done
    public CollectionTrigger(LongSupplier oldBytes, long heapBytesMax, Runnable collection) {
        this.oldBytes = oldBytes;
        this.heapBytesMax = heapBytesMax;
        this.collection = collection;
        // a store that was just loaded has little garbage, and a collection would slow down the replay of the log
        liveBytes = oldBytes.getAsLong();
    }

    @Override
    public void run() {
        long usedBytes = oldBytes.getAsLong();
        liveBytes = Math.min(liveBytes, usedBytes);
        long smallGrowthBytes = Math.clamp(liveBytes / SMALL_GROWTH_DIVISOR, GROWTH_BYTES_LOW, GROWTH_BYTES_HIGH);
        // a small heap needs room for the objects that are created during the collection
        long growthBytesMax = Math.min(Math.max(smallGrowthBytes, liveBytes / GROWTH_DIVISOR), (heapBytesMax - liveBytes) / 3);
        if (usedBytes - liveBytes > growthBytesMax) {
            collection.run();
            liveBytes = oldBytes.getAsLong();
        }
    }
}
