package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads values from the content of a snapshot. All chunks but the last are full, so a position in the content determines the one in the file.
///
/// @param headerBytes the position of the first chunk
record SnapshotValues(SnapshotStore store, SnapshotStore.Info info, DiskFile file, long headerBytes) implements ValueFile {
    @Override
    public void read(long offset, byte[] into, int at, int size) {
        try {
            if (!fill(file, headerBytes, ByteBuffer.wrap(into, at, size), offset)) {
                throw damaged(offset, "the file ends inside a value");
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + store.path(info.file()));
        }
    }

    /// Reads the content at an offset. Returns false if the file ends before the buffer is full.
    static boolean fill(DiskFile file, long headerBytes, ByteBuffer into, long offset) throws IOException {
        for (int done = 0; done < into.remaining();) {
            int part = (int) Math.min(into.remaining() - done, SnapshotFormat.CHUNK_BYTES - (offset + done) % SnapshotFormat.CHUNK_BYTES);
            if (DiskIo.read(file, into.slice(into.position() + done, part), inFile(headerBytes, offset + done)) < part) {
                return false;
            }
            done += part;
        }
        return true;
    }

    static long inFile(long headerBytes, long offset) {
        return headerBytes + offset + (offset / SnapshotFormat.CHUNK_BYTES + 1) * SnapshotFormat.CHUNK_HEADER_BYTES;
    }

    @Override
    public StorageException damaged(long offset, String problem) {
        return store.corrupt(info, new BadBytesException(inFile(headerBytes, offset), problem));
    }

    @Override
    public long sizeBytes() {
        return info.sizeBytes();
    }

    @Override
    public void close() {
        store.closeValues(info, file);
    }
}
