package dev.raftd.server.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Encodes large responses on a separate thread, so that the event loop keeps serving small requests. Limits the memory of large responses
/// that are being encoded or are still unread, across all connections. Thread-safe.
final class LargeResponses implements AutoCloseable {
    /// Smaller responses are not counted, because the connection limit already bounds their memory.
    static final int LARGE_BYTES = 64 << 10;
    /// A connection that holds memory and reads too little for this long is closed if other clients need the memory.
    static final int STALL_MILLIS = 2_000;
    /// While memory is low, watches can borrow from a reserve of 1/8 of the limit.
    private static final int RESERVE_DIVISOR = 8;

    private final ExecutorService encoder = Executors.newSingleThreadExecutor(new DefaultThreadFactory("response-encoder", true));
    private final AtomicLong bytes = new AtomicLong();
    private final int bytesMax;
    private final Semaphore reserveBytes;
    /// Whether a connection has returned memory to the reserve since the last tick.
    private final AtomicBoolean repaid = new AtomicBoolean();
    /// The connections that have reserved memory.
    private final Set<UnreadResponses> holders = ConcurrentHashMap.newKeySet();
    /// Resumes the connections whose watches wait for memory, oldest first.
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    LargeResponses(int bytesMax) {
        this.bytesMax = bytesMax;
        reserveBytes = new Semaphore(bytesMax / RESERVE_DIVISOR);
    }

    int bytesMax() {
        return bytesMax;
    }

    /// Whether a response of this size is allowed. A large response is always allowed if it is the only one.
    boolean hasRoom(long sizeBytes) {
        return sizeBytes < LARGE_BYTES || makeRoom(sizeBytes, null);
    }

    /// Closes stalled connections until a response of this size fits.
    ///
    /// @param caller the connection that needs the memory; it is never closed
    /// @return whether it fits
    boolean makeRoom(long sizeBytes, @Nullable UnreadResponses caller) {
        return evictDownTo(Math.max(0, bytesMax - sizeBytes), caller);
    }

    /// Closes stalled connections, largest first, until at most `targetBytes` are in use. Closes none if they hold too little memory.
    private boolean evictDownTo(long targetBytes, @Nullable UnreadResponses spared) {
        while (bytes.get() > targetBytes) {
            List<UnreadResponses> stalled = holders.stream().filter(holder -> holder != spared && holder.isStalled(STALL_MILLIS)).toList();
            if (bytes.get() - stalled.stream().mapToLong(UnreadResponses::sharedBytes).sum() > targetBytes) {
                return false;
            }
            stalled.stream().max(Comparator.comparingLong(UnreadResponses::sharedBytes)).ifPresent(UnreadResponses::evict);
        }
        return true;
    }

    /// Closes stalled connections if watches wait for their memory. Must be called at regular intervals.
    void tick() {
        if (hasWaitingWatches()) {
            evictDownTo(bytesMax / 2, null);
        }
        if (repaid.getAndSet(false)) {
            for (int left = waiting.size(); left > 0; left--) {
                resumeOldest();
            }
        }
    }

    /// Takes memory from the reserve. One connection can take at most half of it.
    boolean borrow(long sizeBytes) {
        return sizeBytes <= bytesMax / RESERVE_DIVISOR / 2 && reserveBytes.tryAcquire((int) sizeBytes);
    }

    void repay(long sizeBytes) {
        reserveBytes.release((int) sizeBytes);
        repaid.set(true);
    }

    boolean hasWaitingWatches() {
        return !waiting.isEmpty();
    }

    /// Runs a task once, when memory is no longer low or the reserve has been repaid.
    void whenFree(Runnable task) {
        waiting.add(task);
        resumeWaiting();
    }

    /// Runs other connections' tasks, so the caller must not hold a lock.
    void resumeWaiting() {
        while (!waiting.isEmpty() && !isMemoryLow()) {
            resumeOldest();
        }
    }

    private void resumeOldest() {
        Runnable task = waiting.poll();
        if (task != null) {
            task.run();
        }
    }

    /// Counts a response towards the limit until the caller runs the returned action.
    Runnable add(long sizeBytes) {
        if (sizeBytes < LARGE_BYTES) {
            return () -> {};
        }
        bytes.addAndGet(sizeBytes);
        return () -> {
            bytes.addAndGet(-sizeBytes);
            resumeWaiting();
        };
    }

    /// Records that a connection now holds `afterBytes` instead of `beforeBytes`.
    void resize(UnreadResponses holder, long beforeBytes, long afterBytes) {
        bytes.addAndGet(afterBytes - beforeBytes);
        if (afterBytes == 0) {
            holders.remove(holder);
        } else if (beforeBytes == 0) {
            holders.add(holder);
        }
    }

    /// Whether less than half of the memory is free.
    boolean isMemoryLow() {
        return bytes.get() > bytesMax / 2;
    }

    CompletableFuture<byte[]> encode(Supplier<byte[]> body) {
        return CompletableFuture.supplyAsync(body, encoder);
    }

    long bytes() {
        return bytes.get();
    }

    @Override
    public void close() {
        encoder.shutdownNow();
    }
}
