package dev.raftd.backup;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads a snapshot file sequentially. The numbers below are the sizes of the fields in bytes.
///
///     header    magic 8, version 4, checksum 4, cluster 8, metadata length 4, metadata
///     chunk     length 4, checksum 4, content                     any number of chunks
///     trailer   length 4 (zero), checksum 4, content length 8, checksum 4 (of all bytes before the trailer)
///
/// Each chunk's checksum and the trailer's first checksum also cover the cluster id, the snapshot's index and the position in the file.
public final class BackupReader {
    public static final long UNKNOWN_SIZE = Long.MAX_VALUE;

    private static final int VERSION = 1;
    private static final long MAGIC = 0x7261667464736e70L; // "raftdsnp"
    private static final int CHECKSUM_OFFSET = 12;
    private static final int FIXED_HEADER_BYTES = 28;
    private static final int METADATA_BYTES_MAX = 1 << 20;
    private static final int CHUNK_HEADER_BYTES = 8;
    private static final int CHUNK_BYTES_MAX = 256 << 10;
    private static final int TRAILER_BYTES = 20;

    /// The source of the bytes, such as a channel or a simulated file.
    @FunctionalInterface
    public interface ByteSource {
        /// Reads at `offset` and advances the buffer; may read less than requested. Returns -1 at or beyond the end.
        int read(ByteBuffer buffer, long offset) throws IOException;
    }

    private final ByteSource source;
    private long sizeBytes;
    private final CRC32C fileChecksum = new CRC32C();
    private final ByteBuffer checksumPrefix = ByteBuffer.allocate(24);
    private final ByteBuffer chunk;
    private final SnapshotMetadata metadata;
    private final long clusterId;
    private long offset;
    private long contentBytes;
    private boolean ended;

    /// Reads and verifies the header. The reader requests each byte once, and in order.
    ///
    /// @param sizeBytes [#UNKNOWN_SIZE] for a stream
    public BackupReader(ByteSource source, long sizeBytes) throws IOException, BackupException {
        this.source = source;
        this.sizeBytes = sizeBytes;
        chunk = ByteBuffer.allocate(CHUNK_HEADER_BYTES + Math.clamp(sizeBytes, TRAILER_BYTES, CHUNK_BYTES_MAX));
        ByteBuffer header = readHeader();
        clusterId = header.getLong(16);
        metadata = decodeMetadata(header);
        checksumPrefix.putLong(0, clusterId).putLong(8, metadata.index());
        fileChecksum.update(header.duplicate().position(0));
        offset = header.limit();
    }

    private ByteBuffer readHeader() throws IOException, BackupException {
        ByteBuffer fixed = ByteBuffer.allocate(FIXED_HEADER_BYTES);
        if (!fill(fixed, 0) || fixed.getLong(0) != MAGIC) {
            throw new BackupException(BackupException.BackupFault.NOT_A_SNAPSHOT, 0, "it does not start with a snapshot header");
        }
        int version = fixed.getInt(8);
        int metadataBytes = fixed.getInt(24);
        if (metadataBytes < 0 || metadataBytes > METADATA_BYTES_MAX) {
            throw BackupException.damaged(24, "invalid metadata length " + metadataBytes);
        }
        ByteBuffer header = ByteBuffer.allocate(FIXED_HEADER_BYTES + metadataBytes);
        if (!fill(header.put(fixed.flip()), FIXED_HEADER_BYTES)) {
            throw BackupException.damaged(sizeBytes, "the file ends inside its header");
        }
        int actual = headerChecksum(header);
        if (header.getInt(CHECKSUM_OFFSET) != actual) {
            throw BackupException.checksum(0, "header", header.getInt(CHECKSUM_OFFSET), actual);
        }
        if (version != VERSION) {
            throw new BackupException(BackupException.BackupFault.NEWER_FORMAT, 8,
                    "it has format version " + version + ", but this program supports version " + VERSION);
        }
        return header;
    }

    private static int headerChecksum(ByteBuffer header) {
        CRC32C crc = new CRC32C();
        crc.update(header.slice(0, CHECKSUM_OFFSET));
        crc.update(header.slice(CHECKSUM_OFFSET + 4, header.limit() - CHECKSUM_OFFSET - 4));
        return (int) crc.getValue();
    }

    private static SnapshotMetadata decodeMetadata(ByteBuffer header) throws BackupException {
        byte[] encoded = new byte[header.limit() - FIXED_HEADER_BYTES];
        header.get(FIXED_HEADER_BYTES, encoded);
        try {
            return Codec.decodeSnapshotMetadata(encoded);
        } catch (CodecException e) {
            throw BackupException.damaged(FIXED_HEADER_BYTES, "cannot decode the metadata: " + e.getMessage());
        }
    }

    /// Returns false if the file ends before the buffer is full.
    private boolean fill(ByteBuffer buffer, long at) throws IOException {
        int start = buffer.position();
        while (buffer.hasRemaining()) {
            if (source.read(buffer, at + buffer.position() - start) < 0) {
                if (sizeBytes == UNKNOWN_SIZE) {
                    sizeBytes = at + buffer.position() - start;
                }
                return false;
            }
        }
        return true;
    }

    public long clusterId() {
        return clusterId;
    }

    public SnapshotMetadata metadata() {
        return metadata;
    }

    /// The size of a stream is known only at its end.
    public long sizeBytes() {
        return sizeBytes;
    }

    /// The next piece of the content. Returns null at the end, after verifying the whole file.
    public byte @Nullable [] next() throws IOException, BackupException {
        if (ended) {
            return null;
        }
        read(0, CHUNK_HEADER_BYTES);
        int length = chunk.getInt(0);
        if (length == 0) {
            checkTrailer();
            ended = true;
            return null;
        }
        if (length < 0 || length > chunk.capacity() - CHUNK_HEADER_BYTES) {
            throw BackupException.damaged(offset, "invalid chunk length " + length);
        }
        read(CHUNK_HEADER_BYTES, length);
        int end = CHUNK_HEADER_BYTES + length;
        requireChecksum("chunk", end);
        fileChecksum.update(chunk.slice(0, end));
        offset += end;
        contentBytes += length;
        byte[] content = new byte[length];
        chunk.get(CHUNK_HEADER_BYTES, content);
        return content;
    }

    private void read(int at, int bytes) throws IOException, BackupException {
        chunk.limit(at + bytes).position(at);
        if (!fill(chunk, offset + at)) {
            throw BackupException.damaged(sizeBytes, "the file is truncated");
        }
    }

    private void requireChecksum(String what, int end) throws BackupException {
        CRC32C crc = new CRC32C();
        crc.update(checksumPrefix.putLong(16, offset).array());
        crc.update(chunk.slice(CHUNK_HEADER_BYTES, end - CHUNK_HEADER_BYTES));
        if (chunk.getInt(4) != (int) crc.getValue()) {
            throw BackupException.checksum(offset, what, chunk.getInt(4), (int) crc.getValue());
        }
    }

    private void checkTrailer() throws IOException, BackupException {
        read(CHUNK_HEADER_BYTES, TRAILER_BYTES - CHUNK_HEADER_BYTES);
        requireChecksum("trailer", TRAILER_BYTES);
        if (chunk.getLong(8) != contentBytes) {
            throw BackupException.damaged(offset, "the content has " + contentBytes + " bytes, expected " + chunk.getLong(8));
        }
        if (chunk.getInt(16) != (int) fileChecksum.getValue()) {
            throw BackupException.checksum(offset, "whole file", chunk.getInt(16), (int) fileChecksum.getValue());
        }
        if (sizeBytes == UNKNOWN_SIZE ? fill(ByteBuffer.allocate(1), offset + TRAILER_BYTES) : sizeBytes != offset + TRAILER_BYTES) {
            throw BackupException.damaged(offset + TRAILER_BYTES, "unexpected data after the end of the snapshot");
        }
    }
}
