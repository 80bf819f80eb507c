package dev.raftd.server.store.log;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.log.SnapshotStore.Info;
import java.io.IOException;
import java.nio.ByteBuffer;

/// The bytes of a snapshot file, readable from any offset so that an interrupted transfer can resume.
public final class RawSnapshot implements AutoCloseable {
    private final Info info;
    private final DiskFile file;
    private final int checksum;

    /// @param checksum verified checksum of the whole file
    RawSnapshot(Info info, DiskFile file, int checksum) {
        this.info = info;
        this.file = file;
        this.checksum = checksum;
    }

    /// The checksum of the whole file.
    public int checksum() {
        return checksum;
    }

    public SnapshotMetadata metadata() {
        return info.metadata();
    }

    public long sizeBytes() {
        return info.sizeBytes();
    }

    /// Fills the buffer from `offset`; returns the number of bytes, -1 at the end.
    ///
    /// @throws StorageException IO
    public int read(ByteBuffer buffer, long offset) {
        try {
            int bytes = DiskIo.read(file, buffer, offset);
            return bytes == 0 && buffer.hasRemaining() ? -1 : bytes;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + info.file());
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot close " + info.file());
        }
    }
}
