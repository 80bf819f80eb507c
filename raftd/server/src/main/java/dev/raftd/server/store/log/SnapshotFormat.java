package dev.raftd.server.store.log;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The format of snapshot files. A file contains nothing member-specific, so it can be sent to a peer unchanged.
///
///     header    magic 8, version 4, checksum 4, cluster 8, metadata length 4, metadata
///     chunk     length 4 (1 to 256 KiB), checksum 4, content        any number, all but the last one full; checksums are seeded with
///                                                                   (cluster, index, offset)
///     trailer   zero 4, checksum 4, content length 8, checksum of all bytes before the trailer 4
///
/// A file is valid if and only if all checksums and the content length match and the file ends after the trailer.
final class SnapshotFormat {
    static final int VERSION = 1;
    static final int CHUNK_BYTES = 256 << 10;
    static final int CHUNK_HEADER_BYTES = 8;
    static final int TRAILER_BYTES = 20;
    static final int HEADER_FIXED_BYTES = 28;
    static final String SUFFIX = ".snap";
    /// The index file, which has this format too.
    static final String INDEX_NAME = "index";
    private static final int METADATA_BYTES_MAX = 1 << 20;
    private static final long MAGIC = 0x7261667464736e70L; // "raftdsnp"
    private static final int CHECKSUM_AT = 12;

    /// The source of a snapshot.
    enum SnapshotSource {
        /// Taken by this member.
        OWN,
        /// Received from a leader.
        RECEIVED
    }

    static String name(SnapshotMetadata metadata, SnapshotSource source) {
        String base = SegmentFormat.digits(metadata.index()) + "-" + SegmentFormat.digits(metadata.term());
        return base + switch (source) {
            case OWN -> "";
            case RECEIVED -> "-received";
        } + SUFFIX;
    }

    static SnapshotSource source(String name) {
        return name.endsWith("-received" + SUFFIX) ? SnapshotSource.RECEIVED : SnapshotSource.OWN;
    }

    /// The index in a file name.
    static long index(String name) {
        int end = name.indexOf('-');
        return end > 0 && name.chars().limit(end).allMatch(c -> c >= '0' && c <= '9') && end < 19 ? Long.parseLong(name, 0, end, 10) : 0;
    }

    static ByteBuffer header(long clusterId, SnapshotMetadata metadata) {
        byte[] encoded = Codec.encode(metadata);
        ByteBuffer out = ByteBuffer.allocate(HEADER_FIXED_BYTES + encoded.length);
        out.putLong(MAGIC).putInt(VERSION).putInt(0).putLong(clusterId).putInt(encoded.length).put(encoded);
        return out.putInt(CHECKSUM_AT, headerChecksum(out, out.position())).flip();
    }

    private static int headerChecksum(ByteBuffer header, int end) {
        CRC32C crc = new CRC32C();
        crc.update(header.slice(0, CHECKSUM_AT));
        crc.update(header.slice(CHECKSUM_AT + 4, end - CHECKSUM_AT - 4));
        return (int) crc.getValue();
    }

    /// The length of the whole header, computed from its fixed-size part.
    static int headerBytes(ByteBuffer fixed) throws BadBytesException {
        if (fixed.remaining() < HEADER_FIXED_BYTES || fixed.getLong(0) != MAGIC) {
            throw new BadBytesException(0, "invalid snapshot header");
        }
        int metadataBytes = fixed.getInt(24);
        if (metadataBytes < 0 || metadataBytes > METADATA_BYTES_MAX) {
            throw new BadBytesException(24, "invalid metadata length " + metadataBytes);
        }
        return HEADER_FIXED_BYTES + metadataBytes;
    }

    /// Verifies a complete header and returns its metadata.
    static SnapshotMetadata metadata(ByteBuffer header, long clusterId) throws BadBytesException {
        int expected = header.getInt(CHECKSUM_AT);
        int actual = headerChecksum(header, header.limit());
        if (expected != actual) {
            throw BadBytesException.checksum(0, "snapshot header", expected, actual);
        }
        requireSupportedVersion(header.getInt(8));
        if (header.getLong(16) != clusterId) {
            throw new StorageException(StorageFault.OTHER_CLUSTER,
                    "a snapshot belongs to cluster " + Identity.hex(header.getLong(16)) + ", not " + Identity.hex(clusterId),
                    "Check --peers.");
        }
        byte[] encoded = new byte[header.limit() - HEADER_FIXED_BYTES];
        header.get(HEADER_FIXED_BYTES, encoded);
        try {
            return Codec.decodeSnapshotMetadata(encoded);
        } catch (CodecException e) {
            throw new BadBytesException(HEADER_FIXED_BYTES, "cannot decode the metadata: " + e.getMessage());
        }
    }

    private static void requireSupportedVersion(int version) {
        if (version != VERSION) {
            throw new StorageException(StorageFault.NEWER_FORMAT,
                    "a snapshot has format version " + version + ", but this raftd supports version " + VERSION,
                    "Use the raftd version that wrote it, or a newer one.");
        }
    }

    /// The checksum of a chunk or of the trailer.
    ///
    /// @param from start of the bytes after the checksum
    static int checksum(PositionChecksum checksum, SnapshotMetadata metadata, long offset, ByteBuffer bytes, int from, int to) {
        return checksum.at(metadata.index(), offset).add(bytes, from, to).value();
    }

    private SnapshotFormat() {}
}
