package dev.raftd.server.start.process;

import dev.raftd.server.base.task.Task;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.management.NotificationEmitter;

/// Warns while the heap is almost full, or the store's index outgrows it. After an `OutOfMemoryError`, the JVM exits without running any
/// Java code, so this is the last chance to tell the other members.
public final class HeapWarning {
    /// Includes garbage. [CollectionTrigger] keeps the old generation below this share unless 70 % of the heap is live.
    private static final int FULL_PERCENT = 80;
    /// The index can only take this share of the heap if `--index-limit` is above its default, or if the heap was lowered.
    private static final int INDEX_PERCENT = 40;
    private static final long CHECK_MILLIS = 250;
    private static final long REPEAT_SECONDS = 5;

    private final MemoryPoolMXBean old;
    private final LongSupplier indexBytes;
    private final Consumer<String> warn;
    private final long heapBytes = Runtime.getRuntime().maxMemory();
    private final long fullBytes;
    private long largestBytes;

    private HeapWarning(MemoryPoolMXBean old, LongSupplier indexBytes, Consumer<String> warn) {
        this.old = old;
        this.indexBytes = indexBytes;
        this.warn = warn;
        fullBytes = old.getUsage().getMax() / 100 * FULL_PERCENT;
    }

    /// @param warn receives the warning on a dedicated thread
    /// @param wake ends the pause of the task with the given name
    public static Optional<Task> task(LongSupplier indexBytes, Consumer<String> warn, Consumer<String> wake) {
        // only the old generation supports a threshold
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()).findAny()
                .map(old -> new HeapWarning(old, indexBytes, warn).task(wake));
    }

    private Task task(Consumer<String> wake) {
        Task task = new Task("the heap warning", "heap-warning", 0, CHECK_MILLIS, this::check);
        old.setUsageThreshold(fullBytes);
        // a small heap can fill up in a fraction of a second, so polling alone would be too slow
        ((NotificationEmitter) ManagementFactory.getMemoryMXBean()).addNotificationListener((_, _) -> wake.accept(task.name()), null, null);
        return task;
    }

    private long check() {
        long bytes = indexBytes.getAsLong();
        // an index that has fitted so far is no reason to expect a failure
        Optional<String> warning = warning(heapBytes, old.getUsage().getUsed() >= fullBytes, bytes > largestBytes ? bytes : 0);
        largestBytes = Math.max(largestBytes, bytes);
        warning.ifPresent(warn);
        return warning.isPresent() ? TimeUnit.SECONDS.toMillis(REPEAT_SECONDS) : CHECK_MILLIS;
    }

    /// @param indexBytes size of the index; 0 if it has been that large before
    static Optional<String> warning(long heapBytes, boolean isAlmostFull, long indexBytes) {
        String heap = "its heap of " + (heapBytes >> 20) + " MiB";
        if (indexBytes > heapBytes / 100 * INDEX_PERCENT) {
            return Optional.of(heap + " is too small for its index of " + (indexBytes >> 20) + " MiB");
        }
        return isAlmostFull ? Optional.of(heap + " is more than " + FULL_PERCENT + " % full") : Optional.empty();
    }
}
