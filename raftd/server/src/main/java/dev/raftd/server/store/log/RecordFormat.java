package dev.raftd.server.store.log;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import java.nio.ByteBuffer;

/// Encodes and decodes records: payload length, checksum, type, payload, zeros up to the next multiple of 4.
final class RecordFormat {
    /// Whether decoding copies an entry's data. The checksum covers the data in both cases.
    enum EntryData {
        COPY,
        /// The decoded entry has empty data.
        SKIP
    }

    private static final byte[] NO_DATA = {};
    private static final byte ENTRY = 1;
    private static final byte HARD_STATE_SET = 2;
    private static final byte TRUNCATED = 3;
    private static final byte SNAPSHOT_TAKEN = 4;
    private static final byte SNAPSHOT_INSTALLED = 5;
    private static final int CHECKSUM_AT = 4;
    private static final int TYPE_AT = 8;
    /// Term, index and type, followed by the data.
    private static final int ENTRY_FIELDS_BYTES = 17;
    private static final int STATE_BYTES = 24;
    private static final int TRUNCATED_BYTES = 16;
    private static final int PLAUSIBLE_METADATA_BYTES = 4 << 10;
    private static final int PLAUSIBLE_INDEX_BITS = 48;

    /// The size with header and padding.
    static int sizeOf(LogRecord record) {
        return SegmentFormat.alignRecord(SegmentFormat.RECORD_HEADER_BYTES + switch (record) {
            case LogRecord.AppendedEntry a -> entryBytes(a.entry());
            case LogRecord.HardStateSet s -> STATE_BYTES;
            case LogRecord.Truncated t -> TRUNCATED_BYTES;
            case LogRecord.SnapshotTaken t -> Codec.sizeOf(t.metadata());
            case LogRecord.SnapshotInstalled i -> Codec.sizeOf(i.metadata());
        });
    }

    /// The size of an entry's record with header and padding.
    static int sizeOf(Entry entry) {
        return SegmentFormat.alignRecord(SegmentFormat.RECORD_HEADER_BYTES + entryBytes(entry));
    }

    private static int entryBytes(Entry entry) {
        return ENTRY_FIELDS_BYTES + entry.data().length;
    }

    /// Appends the record at the buffer's position.
    static void encode(LogRecord record, ByteBuffer out, PositionChecksum checksum, long sequence, long offset) {
        int start = out.position();
        out.putInt(0).putInt(0);
        switch (record) {
            case LogRecord.AppendedEntry a -> encode(a.entry(), out.put(ENTRY));
            case LogRecord.HardStateSet s -> encode(s.state(), out.put(HARD_STATE_SET));
            case LogRecord.Truncated t -> out.put(TRUNCATED).putLong(t.index()).putLong(t.term());
            case LogRecord.SnapshotTaken t -> out.put(SNAPSHOT_TAKEN).put(Codec.encode(t.metadata()));
            case LogRecord.SnapshotInstalled i -> out.put(SNAPSHOT_INSTALLED).put(Codec.encode(i.metadata()));
        }
        int end = out.position();
        out.putInt(start, end - start - SegmentFormat.RECORD_HEADER_BYTES);
        out.putInt(start + CHECKSUM_AT, checksum(out, start, end, checksum.at(sequence, offset)));
        while (out.position() < SegmentFormat.alignRecord(end)) {
            out.put((byte) 0);
        }
    }

    private static void encode(Entry entry, ByteBuffer out) {
        out.putLong(entry.term()).putLong(entry.index()).put((byte) entry.type().ordinal()).put(entry.data());
    }

    private static void encode(HardState state, ByteBuffer out) {
        out.putLong(state.term()).putLong(state.vote()).putLong(state.commit());
    }

    private static int checksum(ByteBuffer bytes, int start, int end, PositionChecksum seeded) {
        return seeded.add(bytes, start, start + CHECKSUM_AT).add(bytes, start + TYPE_AT, end).value();
    }

    /// The payload length in the header of the record at `start`.
    static int payloadBytes(ByteBuffer in, int start) {
        return in.getInt(start);
    }

    static boolean isEntry(ByteBuffer in, int start) {
        return in.get(start + TYPE_AT) == ENTRY;
    }

    /// Whether a record may start here. A search through arbitrary bytes would otherwise compute a long checksum at many positions.
    static boolean isPlausible(ByteBuffer in, int start, long bytesLeft) {
        int payloadAt = start + SegmentFormat.RECORD_HEADER_BYTES;
        int bytes = in.limit() < payloadAt ? 0 : payloadBytes(in, start);
        return bytes > 0 && bytes <= bytesLeft - SegmentFormat.RECORD_HEADER_BYTES && switch (in.get(start + TYPE_AT)) {
            case ENTRY -> bytes >= ENTRY_FIELDS_BYTES && in.getLong(payloadAt + Long.BYTES) >>> PLAUSIBLE_INDEX_BITS == 0;
            case HARD_STATE_SET, TRUNCATED, SNAPSHOT_TAKEN, SNAPSHOT_INSTALLED -> bytes <= PLAUSIBLE_METADATA_BYTES;
            default -> false;
        };
    }

    /// The start of an entry's data, in the record at `start`.
    static long entryData(long start) {
        return start + SegmentFormat.RECORD_HEADER_BYTES + ENTRY_FIELDS_BYTES;
    }

    /// The start of the next record.
    static int end(int start, int payloadBytes) {
        return SegmentFormat.alignRecord(start + SegmentFormat.RECORD_HEADER_BYTES + payloadBytes);
    }

    /// Decodes and verifies the record at `in[start…]`, which is at `offset` in the segment.
    ///
    /// @param limit the record must not extend beyond this position
    static LogRecord decode(ByteBuffer in, int start, int limit, PositionChecksum checksum, long sequence, long offset, EntryData data)
            throws BadBytesException {
        if (limit - start < SegmentFormat.RECORD_HEADER_BYTES) {
            throw new BadBytesException(offset, "a record is truncated");
        }
        int payloadBytes = payloadBytes(in, start);
        if (payloadBytes < 0 || payloadBytes > limit - start - SegmentFormat.RECORD_HEADER_BYTES) {
            throw new BadBytesException(offset, "a record has invalid length " + payloadBytes);
        }
        int payloadAt = start + SegmentFormat.RECORD_HEADER_BYTES;
        int expected = in.getInt(start + CHECKSUM_AT);
        int actual = checksum(in, start, payloadAt + payloadBytes, checksum.at(sequence, offset));
        if (expected != actual) {
            throw BadBytesException.checksum(offset, "record", expected, actual);
        }
        if (isEntry(in, start)) {
            return new LogRecord.AppendedEntry(decodeEntry(in, payloadAt, payloadBytes, offset, data));
        }
        return decodePayload(in.get(start + TYPE_AT), in.slice(payloadAt, payloadBytes), offset);
    }

    private static LogRecord decodePayload(byte type, ByteBuffer payload, long offset) throws BadBytesException {
        return switch (type) {
            case HARD_STATE_SET -> {
                requireBytes(payload, STATE_BYTES, offset);
                yield new LogRecord.HardStateSet(new HardState(payload.getLong(), payload.getLong(), payload.getLong()));
            }
            case TRUNCATED -> {
                requireBytes(payload, TRUNCATED_BYTES, offset);
                yield new LogRecord.Truncated(payload.getLong(), payload.getLong());
            }
            case SNAPSHOT_TAKEN -> new LogRecord.SnapshotTaken(decodeMetadata(payload, offset));
            case SNAPSHOT_INSTALLED -> new LogRecord.SnapshotInstalled(decodeMetadata(payload, offset));
            default -> throw new BadBytesException(offset, "a record has unknown type " + type);
        };
    }

    private static void requireBytes(ByteBuffer payload, int bytes, long offset) throws BadBytesException {
        if (payload.remaining() != bytes) {
            throw new BadBytesException(offset, "a record has " + payload.remaining() + " bytes, expected " + bytes);
        }
    }

    private static Entry decodeEntry(ByteBuffer in, int payloadAt, int payloadBytes, long offset, EntryData wanted)
            throws BadBytesException {
        if (payloadBytes < ENTRY_FIELDS_BYTES) {
            throw new BadBytesException(offset, "an entry record has only " + payloadBytes + " bytes");
        }
        long term = in.getLong(payloadAt);
        long index = in.getLong(payloadAt + Long.BYTES);
        int type = in.get(payloadAt + 2 * Long.BYTES);
        if (type < 0 || type >= EntryTypes.ALL.length) {
            throw new BadBytesException(offset, "an entry has unknown type " + type);
        }
        byte[] data = NO_DATA;
        if (wanted == EntryData.COPY) {
            data = new byte[payloadBytes - ENTRY_FIELDS_BYTES];
            in.get(payloadAt + ENTRY_FIELDS_BYTES, data);
        }
        return new Entry(term, index, EntryTypes.ALL[type], data);
    }

    private static SnapshotMetadata decodeMetadata(ByteBuffer payload, long offset) throws BadBytesException {
        byte[] bytes = new byte[payload.remaining()];
        payload.get(bytes);
        try {
            return Codec.decodeSnapshotMetadata(bytes);
        } catch (CodecException e) {
            throw new BadBytesException(offset, "cannot decode a snapshot's metadata: " + e.getMessage());
        }
    }

    /// Cached because `values()` copies its array on every call.
    private static final class EntryTypes {
        static final EntryType[] ALL = EntryType.values();
    }

    private RecordFormat() {}
}
