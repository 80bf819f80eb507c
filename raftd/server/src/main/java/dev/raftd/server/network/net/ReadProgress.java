package dev.raftd.server.network.net;

import java.util.concurrent.TimeUnit;

/// Detects that the client of a connection has stopped reading. A large response over a slow link takes long, but makes progress.
///
/// Confined to the connection's event loop, except for [#isStalled].
public final class ReadProgress {
    /// A client makes progress when it has read 1/64 of its backlog and at least 4 KiB, so reading a few bytes at a time does not count.
    private static final int PROGRESS_DIVISOR = 64;
    private static final int PROGRESS_BYTES_MIN = 4 << 10;

    private volatile long backlogBytes;
    private volatile long progressNanos;
    private long bytesSinceProgress;

    /// A write has started.
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes the field
    public void queued(long bytes, long nowNanos) {
        if (backlogBytes == 0) {
            progressed(nowNanos);
        }
        backlogBytes += bytes;
    }

    /// The client has taken some bytes, which may be part of a write.
    public void sent(long bytes, long nowNanos) {
        bytesSinceProgress += bytes;
        if (bytesSinceProgress >= Math.max(PROGRESS_BYTES_MIN, backlogBytes / PROGRESS_DIVISOR)) {
            progressed(nowNanos);
        }
    }

    /// A write has ended, with or without success.
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes the field
    public void completed(long bytes) {
        backlogBytes -= bytes;
    }

    private void progressed(long nowNanos) {
        bytesSinceProgress = 0;
        progressNanos = nowNanos;
    }

    public boolean hasBacklog() {
        return backlogBytes > 0;
    }

    /// Whether the client has something to read, but has made no progress for this long.
    public boolean isStalled(long nowNanos, int millis) {
        return hasBacklog() && nowNanos - progressNanos > TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
