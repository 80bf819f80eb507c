package dev.raftd.server.store.log;

import dev.raftd.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A snapshot file being received from a peer; confined to one thread at a time. Closing it without [#commit] deletes it.
public final class IncomingSnapshot implements AutoCloseable {
    private final SnapshotStore.UnfinishedSnapshot target;
    private long receivedBytes;

    IncomingSnapshot(SnapshotStore.UnfinishedSnapshot target) {
        this.target = target;
    }

    /// Appends the next bytes of the file.
    ///
    /// @throws StorageException NO_SPACE, IO
    public void write(ByteBuffer bytes) {
        try {
            receivedBytes = target.write(bytes, receivedBytes);
        } catch (IOException e) {
            throw target.failed(e);
        }
    }

    /// Number of bytes received so far. An interrupted transfer resumes at this offset.
    public long receivedBytes() {
        return receivedBytes;
    }

    /// Syncs and verifies the file, gives it its final name, and syncs the directory. Call [SegmentedLog#installSnapshot] next.
    ///
    /// @throws StorageException NO_SPACE, CORRUPT (the file is deleted), OTHER_CLUSTER, NEWER_FORMAT, IO
    public SnapshotMetadata commit() {
        return target.commit(SnapshotFormat.SnapshotSource.RECEIVED);
    }

    @Override
    public void close() {
        target.close();
    }
}
