package dev.raftd.server.network.net;

import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.Budgets;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Limits the memory of responses that clients have not read yet, across all connections. Thread-safe.
public final class LargeResponses {
    /// Smaller responses are built in one piece while there is room.
    public static final int LARGE_BYTES = 64 << 10;
    /// A connection that holds memory and reads too little for this long is closed if other clients need the memory.
    public static final int STALL_MILLIS = 2_000;
    /// Freed memory resumes this many connections, and this many waiters of each. Thousands would only find it taken again.
    static final int RESUMED_MAX = 2;
    private static final int RESUMED_PER_TICK_MAX = 256;
    /// While memory is low, watches can borrow from a reserve of 1/8 of the limit.
    private static final int RESERVE_DIVISOR = 8;
    /// What all connections together may buffer without counting it.
    private static final long ALL_UNSHARED_BYTES = 64 << 20;
    private static final int UNSHARED_BYTES_MIN = 2 << 10;

    private final Budget bytes;
    private final long bytesMax;
    private final Budget reserveBytes;
    /// Whether a connection has returned memory to the reserve since the last tick.
    private final AtomicBoolean repaid = new AtomicBoolean();
    private volatile int unsharedBytes = LARGE_BYTES;
    /// The connections that have reserved memory.
    private final Set<UnreadResponses> holders = ConcurrentHashMap.newKeySet();
    /// The connections whose watches or responses wait for memory, oldest first.
    private final Queue<UnreadResponses> waiting = new ConcurrentLinkedQueue<>();

    public LargeResponses(Budgets budgets, int bytesMax) {
        this.bytesMax = bytesMax;
        bytes = budgets.bytes("responses", bytesMax);
        reserveBytes = budgets.bytes("response_reserve", bytesMax / RESERVE_DIVISOR);
    }

    /// Closes stalled connections until a response of this size fits.
    ///
    /// @param caller the connection that needs the memory; it is never closed
    /// @return whether it fits
    boolean makeRoom(long sizeBytes, @Nullable UnreadResponses caller) {
        boolean fits = evictDownTo(Math.max(0, bytesMax - sizeBytes), caller);
        if (!fits) {
            bytes.refused();
        }
        return fits;
    }

    /// Closes stalled connections, largest first, until at most `targetBytes` are in use. Closes none if they hold too little memory.
    private boolean evictDownTo(long targetBytes, @Nullable UnreadResponses spared) {
        while (bytes.used() > targetBytes) {
            List<UnreadResponses> stalled = holders.stream().filter(holder -> holder != spared && holder.isStalled(STALL_MILLIS)).toList();
            if (bytes.used() - stalled.stream().mapToLong(UnreadResponses::sharedBytes).sum() > targetBytes) {
                return false;
            }
            stalled.stream().max(Comparator.comparingLong(UnreadResponses::sharedBytes)).ifPresent(UnreadResponses::evict);
        }
        return true;
    }

    /// Closes stalled connections if a connection that does read waits for their memory. Must be called at regular intervals.
    public void tick() {
        if (waiting.stream().anyMatch(waiter -> !waiter.isStalled(STALL_MILLIS))) {
            evictDownTo(bytesMax / 2, null);
        }
        // a waiter that was resumed may have ended without taking memory, and then resumes no other
        if (repaid.getAndSet(false) || !isMemoryLow()) {
            for (int left = waiting.size(); left > 0; left--) {
                resumeOldest(RESUMED_PER_TICK_MAX);
            }
        }
    }

    public void divideAmong(long connections) {
        unsharedBytes = Math.clamp(ALL_UNSHARED_BYTES / Math.max(1, connections), UNSHARED_BYTES_MIN, LARGE_BYTES);
    }

    /// What one connection may buffer without counting it.
    int unsharedBytes() {
        return unsharedBytes;
    }

    /// Whether less than a quarter of the memory is free.
    boolean isAlmostFull() {
        return bytes.used() > bytesMax / 4 * 3;
    }

    /// Takes memory from the reserve. One connection can take at most half of it.
    boolean borrow(long sizeBytes) {
        return sizeBytes <= bytesMax / RESERVE_DIVISOR / 2 && reserveBytes.tryAcquire(sizeBytes);
    }

    void borrowAnyway(long sizeBytes) {
        reserveBytes.acquireAnyway(sizeBytes);
    }

    void repay(long sizeBytes) {
        reserveBytes.release(sizeBytes);
        repaid.set(true);
    }

    /// Resumes a connection once, when memory is no longer low or the reserve has been repaid.
    void whenFree(UnreadResponses connection) {
        bytes.refused();
        waiting.add(connection);
        resumeWaiting();
    }

    void requeue(UnreadResponses connection) {
        waiting.add(connection);
    }

    /// Runs other connections' tasks, so the caller must not hold a lock.
    void resumeWaiting() {
        for (int i = 0; i < RESUMED_MAX && !waiting.isEmpty() && !isMemoryLow(); i++) {
            resumeOldest(RESUMED_MAX);
        }
    }

    private void resumeOldest(int countMax) {
        UnreadResponses oldest = waiting.poll();
        if (oldest != null) {
            oldest.resumeByOthers(countMax);
        }
    }

    /// Records that a connection now holds `afterBytes` instead of `beforeBytes`.
    void resize(UnreadResponses holder, long beforeBytes, long afterBytes) {
        bytes.acquireAnyway(afterBytes - beforeBytes);
        if (afterBytes == 0) {
            holders.remove(holder);
        } else if (beforeBytes == 0) {
            holders.add(holder);
        }
    }

    /// Whether less than half of the memory is free.
    public boolean isMemoryLow() {
        return bytes.used() > bytesMax / 2;
    }
}
