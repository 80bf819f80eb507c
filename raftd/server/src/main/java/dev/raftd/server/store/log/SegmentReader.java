package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the batches of one segment in order and verifies them. Changes nothing. Confined to one thread.
final class SegmentReader {
    /// A growable array of ints.
    static final class IntList {
        private int[] values = new int[16];
        private int size;

        void add(int value) {
            if (size == values.length) {
                values = Arrays.copyOf(values, 2 * size);
            }
            values[size++] = value;
        }

        int[] toArray() {
            return Arrays.copyOf(values, size);
        }
    }

    /// A completely valid batch.
    ///
    /// @param offsets the position of each record
    record Batch(BatchHeader header, long offset, List<LogRecord> records, int[] offsets) {
        long end() {
            return header.end(offset);
        }
    }

    /// Receives the batches.
    interface BatchVisitor {
        void batch(Batch batch) throws BadBytesException;
    }

    /// Why reading stopped.
    enum Stop {
        /// The limit was reached.
        LIMIT,
        /// There is a sector of zeros, which is written after the last batch.
        ZERO_SECTOR,
        /// There is no valid batch.
        BAD_BYTES
    }

    /// The position at which reading stopped.
    ///
    /// @param offset    after the last valid batch
    /// @param badOffset the first invalid record, or `offset`
    /// @param problem   the error at that position; empty if there is none
    record End(Stop stop, long offset, long badOffset, String problem) {}

    /// Valid batch headers after an invalid batch.
    ///
    /// @param durable     the highest durable position that any of them records
    /// @param beforeIndex the last log index before the first of them
    record LaterBatches(LogPosition durable, long beforeIndex) {}

    private final SegmentHeader header;
    private final FileWindow window;
    private final PositionChecksum checksum;
    private final RecordFormat.EntryData entryData;

    /// @param sizeBytes size of the file
    SegmentReader(DiskFile file, SegmentHeader header, long sizeBytes) {
        this(file, header, sizeBytes, RecordFormat.EntryData.COPY);
    }

    SegmentReader(DiskFile file, SegmentHeader header, long sizeBytes, RecordFormat.EntryData entryData) {
        this.entryData = entryData;
        this.header = header;
        this.window = new FileWindow(file, sizeBytes);
        this.checksum = new PositionChecksum(header.identity().clusterId());
    }

    /// Reads the header of a file.
    ///
    /// @param sequence the number in the file's name
    static SegmentHeader readHeader(DiskFile file, long sequence) throws IOException, BadBytesException {
        FileWindow window = new FileWindow(file, SegmentFormat.HEADER_BYTES);
        int at = window.at(0, SegmentFormat.HEADER_BYTES);
        return SegmentHeader.decode(window.buffer(), at, sequence);
    }

    /// Visits the valid batches up to `limit`, which must not exceed the file's size.
    End walk(long limit, BatchVisitor visitor) throws IOException {
        long offset = SegmentFormat.HEADER_BYTES;
        while (limit - offset >= SegmentFormat.SECTOR_BYTES) {
            try {
                Batch batch = batch(offset, limit);
                if (batch == null) {
                    return new End(Stop.ZERO_SECTOR, offset, offset, "zeros instead of a batch");
                }
                visitor.batch(batch);
                offset = batch.end();
            } catch (BadBytesException e) {
                return new End(Stop.BAD_BYTES, offset, e.offset(), String.valueOf(e.getMessage()));
            }
        }
        return new End(Stop.LIMIT, offset, offset, "");
    }

    /// The batch at `offset`; null if there is a sector of zeros.
    @Nullable
    Batch batch(long offset, long limit) throws IOException, BadBytesException {
        int at = window.at(offset, SegmentFormat.SECTOR_BYTES);
        BatchHeader batch = BatchHeader.decode(window.buffer(), at, checksum, header.sequence(), offset);
        if (batch == null) {
            if (window.isZeroSector(offset)) {
                return null;
            }
            throw new BadBytesException(offset, "invalid batch header");
        }
        if (batch.bodyBytes() < 0 || batch.end(offset) > limit) {
            throw new BadBytesException(offset, "a batch has invalid length " + batch.bodyBytes());
        }
        return body(batch, offset);
    }

    private Batch body(BatchHeader batch, long offset) throws IOException, BadBytesException {
        long bodyOffset = offset + BatchHeader.BYTES;
        int paddedBytes = (int) (batch.end(offset) - bodyOffset);
        int at = window.at(bodyOffset, paddedBytes);
        ByteBuffer bytes = window.buffer();
        int end = at + batch.bodyBytes();
        if (bytes.limit() < at + paddedBytes) {
            throw new BadBytesException(bodyOffset, "the file was truncated while it was being read");
        }
        List<LogRecord> records = new ArrayList<>();
        IntList offsets = new IntList();
        for (int start = at; start < end;) {
            long recordOffset = bodyOffset + (start - at);
            records.add(RecordFormat.decode(bytes, start, end, checksum, header.sequence(), recordOffset, entryData));
            offsets.add((int) recordOffset);
            int payloadBytes = RecordFormat.payloadBytes(bytes, start);
            int next = RecordFormat.end(start - at, payloadBytes) + at;
            requireZeros(bytes, start + SegmentFormat.RECORD_HEADER_BYTES + payloadBytes, next, bodyOffset - at);
            start = next;
        }
        requireZeros(bytes, end, at + paddedBytes, bodyOffset - at);
        return new Batch(batch, offset, records, offsets.toArray());
    }

    /// Padding must be zero, because [LogReads] skips it without knowing the batch's length.
    private static void requireZeros(ByteBuffer bytes, int from, int to, long bufferOffset) throws BadBytesException {
        for (int i = from; i < to; i++) {
            if (bytes.get(i) != 0) {
                throw new BadBytesException(bufferOffset + i, "the padding is not zero");
            }
        }
    }

    /// Searches for valid batch headers after `offset`. They may be left over from an unfinished write. Returns null if there are none.
    @Nullable
    LaterBatches findLaterBatches(long offset) throws IOException {
        LaterBatches later = null;
        for (long at = offset + SegmentFormat.SECTOR_BYTES; at < window.sizeBytes(); at += SegmentFormat.SECTOR_BYTES) {
            int start = window.at(at, SegmentFormat.SECTOR_BYTES);
            BatchHeader found = BatchHeader.decode(window.buffer(), start, checksum, header.sequence(), at);
            if (found != null) {
                later = later == null
                        ? new LaterBatches(found.durable(), found.beforeIndex())
                        : new LaterBatches(max(later.durable(), found.durable()), later.beforeIndex());
            }
        }
        return later;
    }

    private static LogPosition max(LogPosition a, LogPosition b) {
        return a.compareTo(b) >= 0 ? a : b;
    }

    /// The end of the last sector in `[offset, limit)` that contains a non-zero byte; `offset` if there is none.
    long endOfData(long offset, long limit) throws IOException {
        long end = offset;
        for (long at = offset; at < Math.min(limit, window.sizeBytes()); at += SegmentFormat.SECTOR_BYTES) {
            if (!window.isZeroSector(at)) {
                end = Math.min(at + SegmentFormat.SECTOR_BYTES, window.sizeBytes());
            }
        }
        return end;
    }
}
