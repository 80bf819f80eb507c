package dev.raftd.server.start.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.start.process.CollectionTrigger.FreeShare;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/// The garbage collector of this process. Confined to one thread.
@NullMarked
public final class G1Collector implements IdleHeap.Collector {
    private static final String FREE_MIN_OPTION = "MinHeapFreeRatio";
    private static final String FREE_MAX_OPTION = "MaxHeapFreeRatio";
    private static final int GARBAGE_BYTES = 64 << 10;

    private final HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    private final FreeShare configured = new FreeShare(Integer.parseInt(option(FREE_MIN_OPTION)),
            Integer.parseInt(option(FREE_MAX_OPTION)));
    private final MemoryPoolMXBean old;
    private final LongSupplier indexBytes;
    @SuppressWarnings("unused") // keeps the compiler from removing the allocation
    private volatile byte[] garbage = {};

    private G1Collector(MemoryPoolMXBean old, LongSupplier indexBytes) {
        this.old = old;
        this.indexBytes = indexBytes;
    }

    /// Empty unless `System.gc()` runs concurrently, because a stop-the-world collection would pause the member.
    public static List<Task> tasks(LongSupplier indexBytes) {
        return ManagementFactory.getMemoryPoolMXBeans().stream().filter(pool -> pool.getName().equals("G1 Old Gen")).findAny()
                .map(pool -> new G1Collector(pool, indexBytes)).filter(g1 -> Boolean.parseBoolean(g1.option("ExplicitGCInvokesConcurrent")))
                .map(G1Collector::rows).orElse(List.of());
    }

    private List<Task> rows() {
        Runnable trigger = new CollectionTrigger(this::oldBytes, Runtime.getRuntime().maxMemory(),
                () -> collect(configured.limitedFor(oldBytes())));
        return List.of(Task.of("the heap check", "heap", 0, CollectionTrigger.PERIOD_MILLIS, trigger),
                Task.of("the return of free heap", "heap", 0, 1_000, new IdleHeap(this)::check));
    }

    private String option(String name) {
        return jvm.getVMOption(name).getValue();
    }

    private long oldBytes() {
        return old.getUsage().getUsed();
    }

    @Override
    public IdleHeap.Sizes sizes() {
        return new IdleHeap.Sizes(threads.getTotalThreadAllocatedBytes(), Runtime.getRuntime().totalMemory(), oldBytes(),
                indexBytes.getAsLong());
    }

    @Override
    public void collect(FreeShare free) {
        keepFree(free);
        System.gc();
        // for the collections that G1 starts itself
        keepFree(configured.limitedFor(oldBytes()));
    }

    private void keepFree(FreeShare free) {
        // the JVM rejects a maximum below the current minimum
        jvm.setVMOption(FREE_MIN_OPTION, "0");
        jvm.setVMOption(FREE_MAX_OPTION, Integer.toString(free.maxPercent()));
        jvm.setVMOption(FREE_MIN_OPTION, Integer.toString(free.minPercent()));
    }

    /// Fills the young generation, because Java has no call for such a collection.
    @Override
    public void collectYoung() {
        long before = collections();
        while (collections() == before) {
            garbage = new byte[GARBAGE_BYTES];
        }
    }

    private long collections() {
        return collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
    }
}
