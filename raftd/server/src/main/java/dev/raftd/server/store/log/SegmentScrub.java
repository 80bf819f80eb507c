package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.store.log.SegmentReader.Batch;
import dev.raftd.server.store.log.SegmentReader.LaterBatches;
import dev.raftd.server.store.log.StableLog.RetainedSegment;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Verifies the durable part of a log's segments in small steps, oldest first. A segment is retained only during a step, so that it can be
/// released at any time; a released segment is skipped. Confined to one thread.
final class SegmentScrub {
    private final StableLog log;
    private final Supplier<LogPosition> durable;
    /// Position of the next step; the segment's header is at offset 0.
    private long sequence;
    private long offset;
    /// The indexes found in the current segment; null before the first step.
    private @Nullable IndexRange range;

    /// @param durable returns the end of the newest segment's durable part
    SegmentScrub(StableLog log, Supplier<LogPosition> durable) {
        this.log = log;
        this.durable = durable;
    }

    /// Starts again with the oldest segment.
    void rewind() {
        sequence = 0;
        offset = 0;
    }

    /// Reads approximately the given number of bytes; returns the number of bytes read, 0 at the end of the log.
    ///
    /// @throws StorageException CORRUPT
    long step(long bytesMax) throws IOException {
        for (RetainedSegment retained = log.retainSegment(sequence); retained != null; retained = log.retainSegment(sequence)) {
            try {
                moveTo(retained.segment());
                long end = end(retained);
                if (offset < end) {
                    return read(retained, end, bytesMax);
                }
                if (retained.next() == null) {
                    return 0;
                }
                sequence++;
                offset = 0;
            } finally {
                if (log.dropReference(retained.segment())) {
                    LogReads.close(retained.segment());
                }
            }
        }
        return 0;
    }

    /// Moves to the start of `segment` if the segment that was being verified has been released.
    private void moveTo(Segment segment) {
        if (segment.sequence() != sequence) {
            sequence = segment.sequence();
            offset = 0;
        }
    }

    private long end(RetainedSegment retained) {
        return end(retained, durable.get());
    }

    /// The durable end of a segment. Right after a segment is created, the durable position may still point to the previous segment; then
    /// only the header is checked.
    static long end(RetainedSegment retained, LogPosition durable) {
        if (retained.next() != null) {
            return retained.next().previousEnd();
        }
        return retained.segment().sequence() == durable.sequence() ? durable.offset() : SegmentFormat.HEADER_BYTES;
    }

    private long read(RetainedSegment retained, long end, long bytesMax) throws IOException {
        Segment segment = retained.segment();
        long from = offset;
        SegmentReader reader = new SegmentReader(segment.file(), segment.header(), end);
        IndexRange found = offset == 0 || range == null ? new IndexRange(segment.header()) : range;
        range = found;
        try {
            if (offset == 0) {
                readHeader(segment);
            }
            while (offset < end && offset - from < bytesMax) {
                Batch batch = reader.batch(offset, end);
                if (batch == null) {
                    throw new BadBytesException(offset, "zeros instead of a batch");
                }
                found.batch(batch);
                offset = batch.end();
            }
            return offset - from;
        } catch (BadBytesException e) {
            throw damage(retained, reader, found, e);
        }
    }

    private void readHeader(Segment segment) throws IOException, BadBytesException {
        if (!SegmentReader.readHeader(segment.file(), segment.sequence()).equals(segment.header())) {
            throw new BadBytesException(0, "the segment's header has changed since the log was opened");
        }
        offset = SegmentFormat.HEADER_BYTES;
    }

    private StorageException damage(RetainedSegment retained, SegmentReader reader, IndexRange found, BadBytesException e)
            throws IOException {
        LaterBatches later = reader.findLaterBatches(offset);
        long first = found.firstAffected();
        long last = later != null ? later.beforeIndex() : retained.next() != null ? retained.next().before().index() : log.last();
        return StorageException.corrupt(new Damage(retained.segment().path(), e.offset(), first, Math.max(first, last)),
                String.valueOf(e.getMessage()));
    }
}
