package dev.raftd.server.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.raftd.server.task.Task;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Starts a concurrent garbage collection when the old generation has grown by a fixed share of the live data. Confined to one thread.
///
/// G1's own trigger is a share of the current heap, and G1 resizes the heap while it still contains the garbage. Depending on its options,
/// the heap then either grows with every collection, or shrinks until collections never stop. So the launcher turns that trigger off.
///
/// G1 also keeps a fixed share of the heap free, which would be gigabytes for a large store. This class lowers that share as the store grows.
public final class CollectionTrigger implements Runnable {
    static final long PERIOD_MILLIS = 250;
    /// The old generation may grow by this size, or by 1/GROWTH_DIVISOR of the live data if that is more.
    private static final long GROWTH_BYTES = 128L << 20;
    private static final int GROWTH_DIVISOR = 12;
    /// Limits on the free part of the heap after a collection. Lower limits would make G1 shrink and grow the heap constantly.
    private static final long FREE_BYTES_LOW = 128L << 20;
    private static final long FREE_BYTES_HIGH = 320L << 20;
    /// When the start is over, a member with less data than this collects once, so that G1 returns the heap that only the start needed.
    private static final long SMALL_BYTES = 24L << 20;
    private static final long START_SECONDS = 20;
    private static final String FREE_MIN_OPTION = "MinHeapFreeRatio";
    private static final String FREE_MAX_OPTION = "MaxHeapFreeRatio";

    /// The range in which G1 keeps the free share of the heap.
    record FreeShare(int minPercent, int maxPercent) {
        /// Lowers both percentages so that the free space stays near the byte limits.
        FreeShare limitedFor(long usedBytes) {
            return new FreeShare(Math.min(minPercent, percent(FREE_BYTES_LOW, usedBytes)),
                    Math.min(maxPercent, percent(FREE_BYTES_HIGH, usedBytes)));
        }

        private static int percent(long freeBytes, long usedBytes) {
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

    /// Empty unless `System.gc()` runs concurrently, because a stop-the-world collection would pause the member.
    public static Optional<CollectionTrigger> forThisProcess() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        boolean isConcurrent = Boolean.parseBoolean(jvm.getVMOption("ExplicitGCInvokesConcurrent").getValue());
        FreeShare configured = new FreeShare(Integer.parseInt(jvm.getVMOption(FREE_MIN_OPTION).getValue()),
                Integer.parseInt(jvm.getVMOption(FREE_MAX_OPTION).getValue()));
        return ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> isConcurrent && pool.getName().equals("G1 Old Gen"))
                .findAny().map(old -> new CollectionTrigger(() -> old.getUsage().getUsed(), Runtime.getRuntime().maxMemory(),
                        () -> collect(jvm, configured.limitedFor(old.getUsage().getUsed()))));
    }

    private static void collect(HotSpotDiagnosticMXBean jvm, FreeShare free) {
        // the JVM rejects a maximum below the current minimum
        jvm.setVMOption(FREE_MIN_OPTION, "0");
        jvm.setVMOption(FREE_MAX_OPTION, Integer.toString(free.maxPercent));
        jvm.setVMOption(FREE_MIN_OPTION, Integer.toString(free.minPercent));
        System.gc();
    }

    @Override
    public void run() {
        long usedBytes = oldBytes.getAsLong();
        liveBytes = Math.min(liveBytes, usedBytes);
        // a small heap needs room for the objects that are created during the collection
        long growthBytesMax = Math.min(Math.max(GROWTH_BYTES, liveBytes / GROWTH_DIVISOR), (heapBytesMax - liveBytes) / 3);
        if (usedBytes - liveBytes > growthBytesMax) {
            collection.run();
            liveBytes = oldBytes.getAsLong();
        }
    }

    void collectIfSmall() {
        if (oldBytes.getAsLong() < SMALL_BYTES) {
            collection.run();
        }
    }

    public List<Task> tasks() {
        return List.of(Task.of("the heap check", "heap", 0, PERIOD_MILLIS, this),
                Task.of("the collection after the start", "heap", START_SECONDS * 1_000, Task.NEVER, this::collectIfSmall));
    }
}
