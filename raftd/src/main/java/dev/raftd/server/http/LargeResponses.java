package dev.raftd.server.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Encodes large responses on a separate thread, so that the event loop keeps serving small requests. Limits the memory of large responses
/// that are being encoded or are still unread, across all connections. Thread-safe.
final class LargeResponses implements AutoCloseable {
    /// Smaller responses are not counted, because the connection limit already bounds their memory.
    static final int LARGE_BYTES = 64 << 10;

    private final ExecutorService encoder = Executors.newSingleThreadExecutor(new DefaultThreadFactory("response-encoder", true));
    private final AtomicLong bytes = new AtomicLong();
    private final int bytesMax;

    LargeResponses(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    int bytesMax() {
        return bytesMax;
    }

    /// Whether a response of this size is allowed. A large response is always allowed if it is the only one.
    boolean hasRoom(long sizeBytes) {
        long before = bytes.get();
        return sizeBytes < LARGE_BYTES || before == 0 || before + sizeBytes <= bytesMax;
    }

    /// Counts a response towards the limit until the caller runs the returned action.
    Runnable add(long sizeBytes) {
        if (sizeBytes < LARGE_BYTES) {
            return () -> {};
        }
        bytes.addAndGet(sizeBytes);
        return () -> bytes.addAndGet(-sizeBytes);
    }

    /// Counts bytes towards the limit until [#release] is called.
    ///
    /// @return false, without counting the bytes, if they would exceed the limit
    boolean reserve(long sizeBytes) {
        if (bytes.get() != 0 && bytes.get() + sizeBytes > bytesMax) {
            return false;
        }
        bytes.addAndGet(sizeBytes);
        return true;
    }

    void release(long sizeBytes) {
        bytes.addAndGet(-sizeBytes);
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
