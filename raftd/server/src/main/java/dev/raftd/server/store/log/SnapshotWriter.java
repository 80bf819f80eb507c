package dev.raftd.server.store.log;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;
import java.util.zip.CRC32C;

/// Writes a snapshot; confined to one thread. Closing it without [#commit] deletes the file.
public final class SnapshotWriter extends OutputStream {
    private static final int FULL_BYTES = SnapshotFormat.CHUNK_HEADER_BYTES + SnapshotFormat.CHUNK_BYTES;

    /// Receives the file's bytes in order.
    interface Target {
        /// Returns the position after the bytes.
        long write(ByteBuffer bytes, long offset) throws IOException;

        default StorageException failed(IOException e) {
            return StorageException.of(e, "cannot write the snapshot");
        }

        default void complete() {}

        default void close() {}
    }

    private final Target target;
    private final SnapshotMetadata metadata;
    private final PositionChecksum checksum;
    private final CRC32C fileCrc = new CRC32C();
    /// Grows to the size of a chunk, which a small store never needs.
    private ByteBuffer chunk = ByteBuffer.allocate(16 << 10);
    private long offset;
    private long contentBytes;

    SnapshotWriter(Target target, long clusterId, SnapshotMetadata metadata) throws IOException {
        this.target = target;
        this.metadata = metadata;
        this.checksum = new PositionChecksum(clusterId);
        put(SnapshotFormat.header(clusterId, metadata));
        chunk.position(SnapshotFormat.CHUNK_HEADER_BYTES);
    }

    /// Writes a snapshot to a blocking channel instead of a file.
    public static SnapshotWriter to(WritableByteChannel out, long clusterId, SnapshotMetadata metadata) throws IOException {
        return new SnapshotWriter((bytes, offset) -> {
            long end = offset + bytes.remaining();
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
            return end;
        }, clusterId, metadata);
    }

    /// Writes a snapshot to a file outside a data directory. The caller syncs it.
    public static SnapshotWriter to(DiskFile file, long clusterId, SnapshotMetadata metadata) throws IOException {
        return new SnapshotWriter((bytes, offset) -> {
            long end = offset + bytes.remaining();
            DiskIo.write(file, bytes, offset);
            return end;
        }, clusterId, metadata);
    }

    /// The size of the file after [#commit].
    public long sizeBytes() {
        return offset;
    }

    private void put(ByteBuffer bytes) throws IOException {
        fileCrc.update(bytes.duplicate());
        offset = target.write(bytes, offset);
    }

    @Override
    public void write(int b) {
        write(new byte[]{(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
        Objects.checkFromIndexSize(from, length, bytes.length);
        for (int at = from; at < from + length;) {
            int part = Math.min(chunk.remaining(), from + length - at);
            chunk.put(bytes, at, part);
            at += part;
            if (chunk.position() == FULL_BYTES) {
                writeChunk();
            } else if (!chunk.hasRemaining()) {
                chunk = ByteBuffer.allocate(FULL_BYTES).put(chunk.flip());
            }
        }
    }

    private void writeChunk() {
        int end = chunk.position();
        int length = end - SnapshotFormat.CHUNK_HEADER_BYTES;
        chunk.putInt(0, length);
        chunk.putInt(4, SnapshotFormat.checksum(checksum, metadata, offset, chunk, SnapshotFormat.CHUNK_HEADER_BYTES, end));
        try {
            put(chunk.flip());
        } catch (IOException e) {
            throw target.failed(e);
        }
        contentBytes += length;
        chunk.clear().position(SnapshotFormat.CHUNK_HEADER_BYTES);
    }

    /// Syncs the file, reads it back to verify it, gives it its final name, and syncs the directory.
    ///
    /// @throws StorageException NO_SPACE, CORRUPT (the data read back differs), IO
    public void commit() {
        if (chunk.position() > SnapshotFormat.CHUNK_HEADER_BYTES) {
            writeChunk();
        }
        ByteBuffer trailer = ByteBuffer.allocate(SnapshotFormat.TRAILER_BYTES);
        trailer.putInt(0).putInt(0).putLong(contentBytes).putInt((int) fileCrc.getValue());
        trailer.putInt(4, SnapshotFormat.checksum(checksum, metadata, offset, trailer, SnapshotFormat.CHUNK_HEADER_BYTES,
                SnapshotFormat.TRAILER_BYTES));
        try {
            put(trailer.flip());
        } catch (IOException e) {
            throw target.failed(e);
        }
        target.complete();
    }

    @Override
    public void close() {
        target.close();
    }
}
