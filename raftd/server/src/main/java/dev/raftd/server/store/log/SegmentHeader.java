package dev.raftd.server.store.log;

import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import java.nio.ByteBuffer;

/// The first sector of a segment. Contains everything needed once the previous segments are deleted.
///
/// @param sizeBytes   size of the whole file when it was created
/// @param previousEnd the end of the previous segment: everything before it is durable, everything after it is ignored
/// @param initialEnd  the position up to which this segment was durable before it got its final name
/// @param before      the state before this segment
record SegmentHeader(Identity identity, long sequence, long sizeBytes, long previousEnd, long initialEnd, StateBefore before) {
    /// @param index index of the last entry before the segment, 0 if there is none
    record StateBefore(long index, long term, HardState hardState) {}

    private static final long MAGIC = 0x7261667464_77616cL; // "raftdwal"
    private static final int VERSION_AT = 8;
    private static final int CHECKSUM_AT = 12;
    private static final int FIELDS_AT = 16;

    /// Writes the header to the sector at the buffer's position.
    void encode(ByteBuffer out) {
        int start = out.position();
        out.putLong(MAGIC).putInt(SegmentFormat.VERSION).putInt(0);
        out.putLong(identity.clusterId()).putLong(identity.memberId()).putLong(sequence).putLong(sizeBytes).putLong(previousEnd)
                .putLong(initialEnd);
        HardState state = before.hardState();
        out.putLong(before.index()).putLong(before.term()).putLong(state.term()).putLong(state.vote()).putLong(state.commit());
        while (out.position() < start + SegmentFormat.HEADER_BYTES) {
            out.put((byte) 0);
        }
        out.putInt(start + CHECKSUM_AT, checksum(out, start, identity.clusterId(), sequence));
    }

    /// Decodes the header in the sector at `start`.
    ///
    /// @param sequence the number in the file's name
    static SegmentHeader decode(ByteBuffer in, int start, long sequence) throws BadBytesException {
        if (in.limit() - start < SegmentFormat.HEADER_BYTES) {
            throw new BadBytesException(0, "the file is shorter than a segment header");
        }
        if (in.getLong(start) != MAGIC) {
            throw new BadBytesException(0, "invalid segment header");
        }
        int expected = in.getInt(start + CHECKSUM_AT);
        int actual = checksum(in, start, in.getLong(start + FIELDS_AT), sequence);
        if (expected != actual) {
            throw BadBytesException.checksum(0, "segment header", expected, actual);
        }
        requireSupportedVersion(in.getInt(start + VERSION_AT));
        ByteBuffer fields = in.slice(start + FIELDS_AT, SegmentFormat.HEADER_BYTES - FIELDS_AT);
        long clusterId = fields.getLong();
        Identity identity = new Identity(fields.getLong(), clusterId);
        return new SegmentHeader(identity, fields.getLong(), fields.getLong(), fields.getLong(), fields.getLong(),
                new StateBefore(fields.getLong(), fields.getLong(), new HardState(fields.getLong(), fields.getLong(), fields.getLong())));
    }

    private static void requireSupportedVersion(int version) {
        if (version != SegmentFormat.VERSION) {
            throw new StorageException(StorageFault.NEWER_FORMAT,
                    "a segment has format version " + version + ", but this raftd supports version " + SegmentFormat.VERSION,
                    "Use the raftd version that wrote it, or a newer one.");
        }
    }

    private static int checksum(ByteBuffer sector, int start, long clusterId, long sequence) {
        return new PositionChecksum(clusterId).at(sequence, 0).add(sector, start, start + CHECKSUM_AT)
                .add(sector, start + FIELDS_AT, start + SegmentFormat.HEADER_BYTES).value();
    }
}
