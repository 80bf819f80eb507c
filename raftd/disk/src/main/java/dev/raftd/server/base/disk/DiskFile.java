package dev.raftd.server.base.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/// An open file. Concurrent reads are safe, also while one thread writes.
public interface DiskFile extends Closeable {
    /// Writes from the buffer at `offset` and advances the buffer. May write only a part; the caller loops.
    int write(ByteBuffer buffer, long offset) throws IOException;

    /// Reads at `offset` and advances the buffer; may read less than requested. Returns -1 at or beyond the end.
    int read(ByteBuffer buffer, long offset) throws IOException;

    /// Truncates the file.
    void truncate(long sizeBytes) throws IOException;

    long size() throws IOException;

    /// Blocks until data and size are on stable storage. After a failure the contents on disk are unknown, and a second call may wrongly
    /// succeed.
    void sync() throws IOException;

    /// A sync that may still be running.
    interface PendingSync {
        PendingSync NONE = () -> {};

        /// Blocks until the sync has ended, and throws its failure.
        void await() throws IOException;
    }

    /// Starts a sync, during which the caller may write more. The caller must await it before the next sync, because only one of them
    /// would report a failure.
    default PendingSync startSync() throws IOException {
        sync();
        return PendingSync.NONE;
    }
}
