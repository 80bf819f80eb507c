package dev.raftd.server.store.log;

import java.util.Locale;
import java.util.OptionalLong;

/// Constants and file names of the segment format. The package documentation describes the layout.
final class SegmentFormat {
    static final int VERSION = 1;
    /// The unit in which a disk writes: a power failure damages only the sectors that are being written.
    static final int SECTOR_BYTES = 512;
    static final int HEADER_BYTES = SECTOR_BYTES;
    /// Space after the batches for two marks: one says that the last batch is durable, the other that another segment follows.
    static final int MARKS_BYTES = 2 * SECTOR_BYTES;
    /// Length, checksum, type.
    static final int RECORD_HEADER_BYTES = 9;
    /// Records are aligned so that a length field never crosses a sector boundary.
    static final int RECORD_ALIGNMENT = 4;
    /// A batch is written with a single write, so its size must be bounded.
    static final long BATCH_BYTES_MAX = 1 << 30;

    static final String SEGMENT_SUFFIX = ".wal";
    static final String SPARE_SUFFIX = ".spare";
    static final String TORN_SUFFIX = ".torn";
    private static final int NAME_DIGITS = 16;

    static String segmentName(long sequence) {
        return digits(sequence) + SEGMENT_SUFFIX;
    }

    static String digits(long number) {
        return String.format(Locale.ROOT, "%0" + NAME_DIGITS + "d", number);
    }

    /// The sequence number in a segment's file name; empty for any other file.
    static OptionalLong sequence(String name) {
        boolean isSegment = name.length() == NAME_DIGITS + SEGMENT_SUFFIX.length() && name.endsWith(SEGMENT_SUFFIX)
                && name.chars().limit(NAME_DIGITS).allMatch(c -> c >= '0' && c <= '9');
        return isSegment ? OptionalLong.of(Long.parseLong(name, 0, NAME_DIGITS, 10)) : OptionalLong.empty();
    }

    static long alignToSector(long offset) {
        return (offset + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
    }

    static int alignRecord(int offset) {
        return (offset + RECORD_ALIGNMENT - 1) / RECORD_ALIGNMENT * RECORD_ALIGNMENT;
    }

    private SegmentFormat() {}
}
