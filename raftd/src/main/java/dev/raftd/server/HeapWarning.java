package dev.raftd.server;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.management.NotificationEmitter;

/// Warns while the heap is almost full. After an `OutOfMemoryError`, the JVM exits without running any Java code, so this is the last
/// chance to tell the other members.
final class HeapWarning {
    /// Includes garbage. [CollectionTrigger] keeps the old generation below this share unless 70 % of the heap is live.
    private static final int FULL_PERCENT = 80;
    private static final long REPEAT_SECONDS = 5;

    private HeapWarning() {}

    /// @param warn receives the warning on a dedicated thread
    static void start(Consumer<String> warn) {
        // only the old generation supports a threshold
        ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()).findAny()
                .ifPresent(old -> Thread.ofPlatform().daemon().name("heap-warning").start(() -> watch(old, warn)));
    }

    private static void watch(MemoryPoolMXBean old, Consumer<String> warn) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        old.setUsageThreshold(old.getUsage().getMax() / 100 * FULL_PERCENT);
        // a small heap can fill up in a fraction of a second, so polling alone would be too slow
        Semaphore exceeded = new Semaphore(0);
        ((NotificationEmitter) ManagementFactory.getMemoryMXBean()).addNotificationListener((_, _) -> exceeded.release(), null, null);
        try {
            while (true) {
                exceeded.tryAcquire(REPEAT_SECONDS, TimeUnit.SECONDS);
                long usedBytes = old.getUsage().getUsed();
                if (usedBytes >= old.getUsageThreshold()) {
                    warn.accept("its heap of " + (heapBytes >> 20) + " MiB is " + 100 * usedBytes / heapBytes + " % full");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
