package dev.raftd.server.storage;

import dev.raftd.server.storage.SegmentReader.Batch;
import dev.raftd.server.storage.SegmentReader.LaterBatches;
import dev.raftd.server.storage.StableLog.RetainedSegment;
import dev.raftd.server.storage.StorageException.Damage;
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
        for (RetainedSegment held = log.retainSegment(sequence); held != null; held = log.retainSegment(sequence)) {
            try {
                begin(held.segment());
                long end = end(held);
                if (offset < end) {
                    return read(held, end, bytesMax);
                }
                if (held.next() == null) {
                    return 0;
                }
                sequence++;
                offset = 0;
            } finally {
                if (log.dropReference(held.segment())) {
                    LogReads.close(held.segment());
                }
            }
        }
        return 0;
    }

    /// Starts with another segment if the previous one was released.
    private void begin(Segment segment) {
        if (segment.sequence() != sequence) {
            sequence = segment.sequence();
            offset = 0;
        }
    }

    private long end(RetainedSegment held) {
        return end(held, durable.get());
    }

    /// The durable end of a segment. If a segment was just started, its start may not be published as durable yet; then only its header is
    /// checked.
    static long end(RetainedSegment held, LogPosition durable) {
        if (held.next() != null) {
            return held.next().previousEnd();
        }
        return held.segment().sequence() == durable.sequence() ? durable.offset() : SegmentFormat.HEADER_BYTES;
    }

    private long read(RetainedSegment held, long end, long bytesMax) throws IOException {
        Segment segment = held.segment();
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
            throw damage(held, reader, found, e);
        }
    }

    private void readHeader(Segment segment) throws IOException, BadBytesException {
        if (!SegmentReader.readHeader(segment.file(), segment.sequence()).equals(segment.header())) {
            throw new BadBytesException(0, "the segment's header has changed since the log was opened");
        }
        offset = SegmentFormat.HEADER_BYTES;
    }

    private StorageException damage(RetainedSegment held, SegmentReader reader, IndexRange found, BadBytesException e) throws IOException {
        LaterBatches later = reader.after(offset);
        long first = found.firstAffected();
        long last = later != null ? later.beforeIndex() : held.next() != null ? held.next().before().index() : log.last();
        return StorageException.corrupt(new Damage(held.segment().path(), e.offset(), first, Math.max(first, last)),
                String.valueOf(e.getMessage()));
    }
}
