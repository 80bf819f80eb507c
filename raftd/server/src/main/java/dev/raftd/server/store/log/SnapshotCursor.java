package dev.raftd.server.store.log;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads a snapshot file sequentially and verifies each chunk before returning it. Only one chunk is in memory. Confined to one thread.
final class SnapshotCursor {
    private final DiskFile file;
    private final PositionChecksum checksum;
    private final CRC32C fileCrc = new CRC32C();
    private final SnapshotMetadata metadata;
    private final ByteBuffer buffer;
    private long offset;
    private long contentBytes;
    private boolean ended;

    /// Reads and verifies the header.
    SnapshotCursor(DiskFile file, long clusterId) throws IOException, BadBytesException {
        this.file = file;
        this.checksum = new PositionChecksum(clusterId);
        this.buffer = ByteBuffer.allocate(SnapshotFormat.CHUNK_HEADER_BYTES
                + Math.clamp(file.size(), SnapshotFormat.TRAILER_BYTES, SnapshotFormat.CHUNK_BYTES));
        ByteBuffer fixed = ByteBuffer.allocate(SnapshotFormat.HEADER_FIXED_BYTES);
        DiskIo.read(file, fixed, 0);
        ByteBuffer header = ByteBuffer.allocate(SnapshotFormat.headerBytes(fixed.flip()));
        if (DiskIo.read(file, header, 0) < header.capacity()) {
            throw new BadBytesException(0, "the file ends inside its header");
        }
        this.metadata = SnapshotFormat.metadata(header.flip(), clusterId);
        fileCrc.update(header);
        offset = header.limit();
    }

    SnapshotMetadata metadata() {
        return metadata;
    }

    /// The content of the next chunk, valid until the next call. Returns null at the end, after verifying the whole file.
    @Nullable
    ByteBuffer next() throws IOException, BadBytesException {
        if (ended) {
            return null;
        }
        read(0, SnapshotFormat.CHUNK_HEADER_BYTES);
        int contentLength = buffer.getInt(0);
        if (contentLength == 0) {
            readTrailer();
            ended = true;
            return null;
        }
        if (contentLength < 0 || contentLength > buffer.capacity() - SnapshotFormat.CHUNK_HEADER_BYTES) {
            throw new BadBytesException(offset, "a chunk has invalid length " + contentLength);
        }
        read(SnapshotFormat.CHUNK_HEADER_BYTES, contentLength);
        int end = SnapshotFormat.CHUNK_HEADER_BYTES + contentLength;
        requireChecksum("chunk", end);
        fileCrc.update(buffer.slice(0, end));
        offset += end;
        contentBytes += contentLength;
        return buffer.slice(SnapshotFormat.CHUNK_HEADER_BYTES, contentLength);
    }

    private void read(int at, int bytes) throws IOException, BadBytesException {
        buffer.limit(at + bytes).position(at);
        if (DiskIo.read(file, buffer, offset + at) < bytes) {
            throw new BadBytesException(offset, "the file is truncated or contains a wrong length");
        }
    }

    private void requireChecksum(String what, int end) throws BadBytesException {
        int expected = buffer.getInt(4);
        int actual = SnapshotFormat.checksum(checksum, metadata, offset, buffer, SnapshotFormat.CHUNK_HEADER_BYTES, end);
        if (expected != actual) {
            throw BadBytesException.checksum(offset, what, expected, actual);
        }
    }

    private void readTrailer() throws IOException, BadBytesException {
        read(SnapshotFormat.CHUNK_HEADER_BYTES, SnapshotFormat.TRAILER_BYTES - SnapshotFormat.CHUNK_HEADER_BYTES);
        requireChecksum("trailer", SnapshotFormat.TRAILER_BYTES);
        if (buffer.getLong(8) != contentBytes) {
            throw new BadBytesException(offset, "the content has " + contentBytes + " bytes, expected " + buffer.getLong(8));
        }
        if (buffer.getInt(16) != (int) fileCrc.getValue()) {
            throw BadBytesException.checksum(offset, "snapshot", buffer.getInt(16), (int) fileCrc.getValue());
        }
        if (file.size() != offset + SnapshotFormat.TRAILER_BYTES) {
            throw new BadBytesException(offset + SnapshotFormat.TRAILER_BYTES, "unexpected data after the end of the snapshot");
        }
    }

    /// The checksum of all bytes before the trailer; available after reading everything.
    int checksum() {
        return (int) fileCrc.getValue();
    }

    /// Reads and verifies the rest of the file.
    void drain() throws IOException, BadBytesException {
        while (next() != null) {
            // next() verifies
        }
    }
}
