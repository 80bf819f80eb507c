package dev.raftd.server.store.log;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The header of a batch. A batch is a group of records written with one sync.
///
/// @param bodyBytes   size of the records after the header; 0 for a sync mark
/// @param durable     everything before this position was durable when the batch was written
/// @param beforeIndex the last log index before the batch; limits the affected range if earlier data is damaged
record BatchHeader(int bodyBytes, LogPosition durable, long beforeIndex) {
    static final int BYTES = 36;
    /// "RBAT" in ASCII. Larger than any record's length, so a batch header cannot be mistaken for a record.
    static final int MAGIC = 0x52424154;
    private static final int CHECKSUM_AT = 4;
    private static final int FIELDS_AT = 8;

    /// Writes the header to `out[start, start + BYTES)`.
    void encode(ByteBuffer out, int start, PositionChecksum checksum, long sequence, long offset) {
        out.putInt(start, MAGIC);
        out.putInt(start + 8, bodyBytes).putLong(start + 12, durable.sequence()).putLong(start + 20, durable.offset());
        out.putLong(start + 28, beforeIndex);
        out.putInt(start + CHECKSUM_AT, checksum.at(sequence, offset).add(out, start + FIELDS_AT, start + BYTES).value());
    }

    /// Decodes the header at `start`; null if there is no header that is valid at this position.
    static @Nullable BatchHeader decode(ByteBuffer in, int start, PositionChecksum checksum, long sequence, long offset) {
        if (in.limit() - start < BYTES || in.getInt(start) != MAGIC) {
            return null;
        }
        if (in.getInt(start + CHECKSUM_AT) != checksum.at(sequence, offset).add(in, start + FIELDS_AT, start + BYTES).value()) {
            return null;
        }
        LogPosition durable = new LogPosition(in.getLong(start + 12), in.getLong(start + 20));
        return new BatchHeader(in.getInt(start + 8), durable, in.getLong(start + 28));
    }

    /// The start of the next batch.
    long end(long offset) {
        return SegmentFormat.alignToSector(offset + BYTES + bodyBytes);
    }
}
