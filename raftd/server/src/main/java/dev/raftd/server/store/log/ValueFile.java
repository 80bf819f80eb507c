package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.StorageException;

/// A segment, or the content of a snapshot, that is open for reading values. It stays readable and unchanged until it is closed, even if it
/// is released or deleted meanwhile. Thread-safe.
public interface ValueFile {
    /// Fills `into[at, at + size)` with the bytes at an offset. Verifies nothing.
    ///
    /// @throws StorageException CORRUPT if the file ends before; IO
    void read(long offset, byte[] into, int at, int size);

    /// The error for bytes that are not as they were written.
    StorageException damaged(long offset, String problem);

    long sizeBytes();

    void close();
}
