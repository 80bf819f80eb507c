package dev.raftd.server.http;

import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Limits the memory of requests that have arrived but are not answered yet, across all connections. Thread-safe.
public final class RequestMemory {
    /// For calls without a connection.
    static final RequestMemory UNLIMITED = new RequestMemory(Integer.MAX_VALUE, 0);
    /// Smaller requests are not counted, because the limits on the number of pending requests already bound their memory.
    private static final int UNCOUNTED_BYTES_MAX = 1 << 10;
    /// Writes with smaller results never wait for memory.
    private static final int UNCOUNTED_RESULT_BYTES_MAX = 4 << 10;
    /// With this heap, pending requests have the same limit as unread responses. The limit grows with the heap. It is only a
    /// sixteenth of the heap, because a write also exists as an encoded log entry.
    private static final long REFERENCE_HEAP_BYTES = 1 << 30;

    private final int pendingBytesMax;
    private final Semaphore pendingBytes;
    private final AsyncSemaphore resultBytes;

    /// @param bufferedBytesMax see [HttpConfig.RequestSizes]
    RequestMemory(int bufferedBytesMax, long heapBytes) {
        pendingBytesMax = Math.clamp((long) ((double) heapBytes / REFERENCE_HEAP_BYTES * bufferedBytesMax), bufferedBytesMax / 4,
                Integer.MAX_VALUE);
        pendingBytes = new Semaphore(pendingBytesMax);
        // a result exists twice while it is encoded
        resultBytes = new AsyncSemaphore(bufferedBytesMax / 2);
    }

    /// One permit for each byte that proposed writes are expected to return. A write acquires them before it is proposed, because it
    /// cannot be rejected later.
    AsyncSemaphore resultBytes() {
        return resultBytes;
    }

    static boolean isLargeResult(long bytes) {
        return bytes > UNCOUNTED_RESULT_BYTES_MAX;
    }

    int pendingBytesMax() {
        return pendingBytesMax;
    }

    static boolean isCounted(int bytes) {
        return bytes > UNCOUNTED_BYTES_MAX;
    }

    /// Counts a request until the caller runs the returned action, which it must do once.
    ///
    /// @return null if the limit is reached
    @Nullable
    Runnable hold(int bytes) {
        return pendingBytes.tryAcquire(bytes) ? () -> pendingBytes.release(bytes) : null;
    }
}
