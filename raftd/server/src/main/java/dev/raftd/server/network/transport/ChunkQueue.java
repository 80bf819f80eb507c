package dev.raftd.server.network.transport;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Passes the chunks of a file from the event loop to the thread that writes them. While the queue is full, the connection is not read, so
/// a slow disk slows down the sender.
final class ChunkQueue {
    /// The memory that a queued chunk takes in addition to its bytes.
    static final int OVERHEAD_BYTES = 48;

    private final int bytesMax;
    private final Consumer<Boolean> setReading;
    private final LinkedBlockingQueue<byte[]> chunks = new LinkedBlockingQueue<>();
    private final AtomicLong bytes = new AtomicLong();

    /// @param setReading enables or disables reading from the connection; called by both threads
    ChunkQueue(int bytesMax, Consumer<Boolean> setReading) {
        this.bytesMax = bytesMax;
        this.setReading = setReading;
    }

    void add(byte[] chunk) {
        enqueue(chunk);
        if (isFull()) {
            setReading.accept(false);
            // the other thread may have emptied the queue meanwhile and be waiting for more
            if (!isFull()) {
                setReading.accept(true);
            }
        }
    }

    /// Adds the marker that ends the file.
    void end(byte[] marker) {
        enqueue(marker);
    }

    private void enqueue(byte[] chunk) {
        bytes.addAndGet((long) chunk.length + OVERHEAD_BYTES);
        chunks.add(chunk);
    }

    /// Waits for the next chunk; null after the timeout.
    byte @Nullable [] next(long timeoutMillis) throws InterruptedException {
        if (!isFull()) {
            setReading.accept(true);
        }
        byte[] chunk = chunks.poll(timeoutMillis, TimeUnit.MILLISECONDS);
        if (chunk != null) {
            bytes.addAndGet(-((long) chunk.length + OVERHEAD_BYTES));
        }
        return chunk;
    }

    private boolean isFull() {
        return bytes.get() >= bytesMax;
    }
}
