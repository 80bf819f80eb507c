package dev.raftd.server.store.log;

import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.store.log.BatchEncoder.Encoded;
import dev.raftd.server.store.log.SegmentFiles.Purpose;
import dev.raftd.server.store.log.SegmentHeader.StateBefore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// The end of the log, where batches are written. Confined to the log writer, except for the counters.
final class LogTail {
    /// There is no space for a new segment, or for a write on a copy-on-write file system. Nothing has changed.
    static final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        private final IOException reason;

        NoSpaceException(IOException reason) {
            super(reason);
            this.reason = reason;
        }

        IOException reason() {
            return reason;
        }
    }

    /// A durable batch.
    ///
    /// @param segment the segment that contains it
    /// @param isNew   whether it is the segment's first batch
    /// @param offsets the position of each record
    record WrittenBatch(Segment segment, boolean isNew, int[] offsets) {}

    private final Identity identity;
    private final SegmentFiles files;
    private final StableLog stable;
    private final BatchEncoder encoder;
    private volatile Segment active;
    /// Position of the next batch; everything before it is durable.
    private volatile LogPosition durable;
    /// Whether the data on disk proves that the last batch is durable.
    private boolean marked;
    /// Whether a write to the active segment was incomplete. If so, the next batch must start a new segment.
    private boolean hasPartialWrite;
    private volatile long syncs;
    private volatile long syncedBytes;

    /// @param active   the newest segment of `stable`
    /// @param position the end of that segment's batches
    LogTail(Identity identity, SegmentFiles files, StableLog stable, Segment active, long position) {
        this.identity = identity;
        this.files = files;
        this.stable = stable;
        this.encoder = new BatchEncoder(identity.clusterId());
        this.active = active;
        this.durable = new LogPosition(active.sequence(), position);
        this.marked = true;
    }

    /// Creates the first segment of a log.
    static Segment createFirstSegment(Identity identity, SegmentFiles files) throws IOException {
        SegmentHeader header = new SegmentHeader(identity, 1, files.firstSize(), 0, SegmentFormat.HEADER_BYTES,
                new StateBefore(0, 0, HardState.EMPTY));
        return files.create(header, BatchEncoder.endMarker(), Purpose.START);
    }

    /// Writes and syncs one batch. Starts a new segment if the batch and its marks do not fit into the current one.
    WrittenBatch write(PendingBatch batch) throws IOException {
        long batchBytes = BatchEncoder.sizeOf(batch.bodyBytes());
        return fits(batchBytes) ? writeToActive(batch) : roll(batch.records(), batch.bodyBytes(), files.sizeFor(batchBytes), Purpose.WRITE);
    }

    /// Like [#write], but uses reserved space and a small segment.
    WrittenBatch writeAhead(PendingBatch batch) throws IOException {
        long batchBytes = BatchEncoder.sizeOf(batch.bodyBytes());
        return fits(batchBytes)
                ? writeToActive(batch)
                : roll(batch.records(), batch.bodyBytes(), files.smallSizeFor(batchBytes), Purpose.FULL_DISK);
    }

    private boolean fits(long batchBytes) {
        return !hasPartialWrite && durable.offset() + batchBytes + SegmentFormat.MARKS_BYTES <= active.header().sizeBytes();
    }

    private WrittenBatch writeToActive(PendingBatch batch) throws IOException {
        LogPosition end = durable;
        Encoded encoded = encoder.encode(batch.records(), batch.bodyBytes(), end, end, stable.last());
        writeAndSync(encoded.bytes());
        recordSync(BatchEncoder.sizeOf(batch.bodyBytes()));
        return new WrittenBatch(active, false, encoded.offsets());
    }

    /// Writes a batch. Leaves out the trailing zeros if the segment ends there.
    private void writeAndSync(ByteBuffer batch) throws IOException {
        int batchBytes = batch.limit() - SegmentFormat.SECTOR_BYTES;
        BatchEncoder.fillLastPage(batch, durable.offset());
        batch.limit((int) Math.min(batch.limit(), active.header().sizeBytes() - durable.offset()));
        writeAtEnd(batch);
        active.file().sync();
        durable = new LogPosition(active.sequence(), durable.offset() + batchBytes);
    }

    /// A partially written batch must never be overwritten by another one: after a crash, the file could contain a mix of both in which
    /// every record is valid. A sync that fails for lack of space is like any other failed sync: the file can no longer be trusted.
    private void writeAtEnd(ByteBuffer batch) throws IOException {
        try {
            DiskIo.write(active.file(), batch, durable.offset());
        } catch (DiskException e) {
            if (DiskException.isNoSpace(e)) {
                hasPartialWrite = true;
                throw new NoSpaceException(e);
            }
            throw e;
        }
    }

    private void recordSync(long bytes) {
        syncs = syncs + 1;
        syncedBytes = syncedBytes + bytes;
        marked = false;
    }

    /// Repairs the tail after a crash: seals the segment at its durable end, and writes the later records again at the start of a new
    /// segment. If there is no space for a regular segment, creates a small one, using reserved space if necessary, so that a member can
    /// start on a full disk.
    WrittenBatch restart(List<LogRecord> records) throws IOException {
        long bodyBytes = records.stream().mapToLong(RecordFormat::sizeOf).sum();
        long batchBytes = BatchEncoder.sizeOf(bodyBytes);
        try {
            return roll(records, bodyBytes, files.sizeFor(batchBytes), Purpose.START);
        } catch (NoSpaceException e) {
            return restartSmall(records, bodyBytes, SegmentFormat.HEADER_BYTES + batchBytes + SegmentFormat.MARKS_BYTES);
        }
    }

    private WrittenBatch restartSmall(List<LogRecord> records, long bodyBytes, long sizeBytes) throws IOException {
        try {
            return roll(records, bodyBytes, sizeBytes, Purpose.START_SMALL);
        } catch (NoSpaceException e) {
            if (!files.reserve().release()) {
                throw e;
            }
            return roll(records, bodyBytes, sizeBytes, Purpose.START_SMALL);
        }
    }

    /// Starts a new segment with the records as its first batch. If there are no records, the segment starts empty.
    private WrittenBatch roll(List<LogRecord> records, long bodyBytes, long sizeBytes, Purpose purpose) throws IOException {
        long sequence = active.sequence() + 1;
        LogPosition at = new LogPosition(sequence, SegmentFormat.HEADER_BYTES);
        long batchBytes = records.isEmpty() ? 0 : BatchEncoder.sizeOf(bodyBytes);
        SegmentHeader header = new SegmentHeader(identity, sequence, sizeBytes, durable.offset(), SegmentFormat.HEADER_BYTES + batchBytes,
                new StateBefore(stable.last(), stable.lastTerm(), stable.hardState()));
        Encoded encoded = records.isEmpty()
                ? new Encoded(BatchEncoder.endMarker(), new int[0])
                : encoder.encode(records, bodyBytes, at, at, stable.last());
        Segment next = create(header, encoded.bytes(), purpose);
        if (!purpose.isStart()) {
            writeSuccessorMark(active, header);
        }
        active = next;
        hasPartialWrite = false;
        durable = new LogPosition(sequence, header.initialEnd());
        recordSync(batchBytes);
        marked = true;
        return new WrittenBatch(active, true, encoded.offsets());
    }

    /// Records in the old segment that it has a successor. The mark is an empty batch whose header states that the start of the new
    /// segment is durable. Without the mark, the loss of the new segment would go unnoticed. The mark never changes, so rewriting it is
    /// safe. A truncated segment has no room for a mark and does not need one. If the disk is full, the mark is written at the next
    /// startup.
    void writeSuccessorMark(Segment old, SegmentHeader next) throws IOException {
        LogPosition end = new LogPosition(old.sequence(), next.previousEnd());
        if (end.offset() + SegmentFormat.SECTOR_BYTES <= old.file().size()) {
            LogPosition durableEnd = new LogPosition(next.sequence(), next.initialEnd());
            ByteBuffer mark = encoder.encode(List.of(), 0, end, durableEnd, next.before().index()).bytes();
            writeIfRoom(old, mark.limit(SegmentFormat.SECTOR_BYTES), end.offset());
        }
        old.file().sync();
    }

    private static void writeIfRoom(Segment old, ByteBuffer mark, long offset) throws IOException {
        try {
            DiskIo.write(old.file(), mark, offset);
        } catch (DiskException e) {
            if (!DiskException.isNoSpace(e)) {
                throw e;
            }
        }
    }

    private Segment create(SegmentHeader header, ByteBuffer firstBatch, Purpose purpose) throws IOException {
        try {
            return files.create(header, firstBatch, purpose);
        } catch (DiskException e) {
            if (DiskException.isNoSpace(e)) {
                throw new NoSpaceException(e);
            }
            throw e;
        }
    }

    /// True if the data on disk proves that the last batch is durable, or if no mark can be written.
    boolean isMarked() {
        return marked || hasPartialWrite;
    }

    /// Writes an empty batch, whose header states that everything before it is durable.
    void writeMark(long lastIndex) throws IOException {
        LogPosition end = durable;
        writeAndSync(encoder.encode(List.of(), 0, end, end, lastIndex).bytes());
        marked = true;
    }

    /// Everything before this position is durable. Thread-safe.
    LogPosition durable() {
        return durable;
    }

    /// The space that is left in the newest segment. Thread-safe, but may be too low while a segment is started.
    long freeBytes() {
        return active.header().sizeBytes() - durable.offset();
    }

    long syncs() {
        return syncs;
    }

    long syncedBytes() {
        return syncedBytes;
    }
}
