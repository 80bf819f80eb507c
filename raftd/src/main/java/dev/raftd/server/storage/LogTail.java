package dev.raftd.server.storage;

import dev.raftd.raftpb.HardState;
import dev.raftd.server.storage.BatchEncoder.Encoded;
import dev.raftd.server.storage.SegmentFiles.Need;
import dev.raftd.server.storage.SegmentHeader.StateBefore;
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
    private Segment active;
    /// Position of the next batch; everything before it is durable.
    private volatile LogPosition durable;
    /// Whether the data on disk proves that the last batch is durable.
    private boolean marked;
    /// Whether a write to the active segment was incomplete, so that the next batch must start a new segment.
    private boolean hasPartialWrite;
    private volatile long syncs;
    private volatile long syncedBytes;

    /// @param active   the newest segment of `stable`
    /// @param position its end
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
    static Segment first(Identity identity, SegmentFiles files) throws IOException {
        SegmentHeader header = new SegmentHeader(identity, 1, files.firstSize(), 0, SegmentFormat.HEADER_BYTES,
                new StateBefore(0, 0, HardState.EMPTY));
        return files.create(header, BatchEncoder.end(), Need.START);
    }

    /// Writes and syncs one batch. Starts a new segment if the batch and its marks do not fit into the current one.
    WrittenBatch write(PendingBatch batch) throws IOException {
        long batchBytes = BatchEncoder.sizeOf(batch.bodyBytes());
        return fits(batchBytes) ? writeToActive(batch) : roll(batch.records(), batch.bodyBytes(), files.sizeFor(batchBytes), Need.WRITE);
    }

    /// Like [#write], but uses reserved space and a small segment.
    WrittenBatch writeAhead(PendingBatch batch) throws IOException {
        long batchBytes = BatchEncoder.sizeOf(batch.bodyBytes());
        return fits(batchBytes)
                ? writeToActive(batch)
                : roll(batch.records(), batch.bodyBytes(), files.smallSizeFor(batchBytes), Need.FULL_DISK);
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
        batch.limit((int) Math.min(batch.limit(), active.header().sizeBytes() - durable.offset()));
        writeAtEnd(batch);
        active.file().sync();
        durable = new LogPosition(active.sequence(), durable.offset() + batchBytes);
    }

    /// A partially written batch must never be overwritten by another one: after a crash, a mix of both could be found in which each record
    /// is valid. If a sync fails for lack of space, the file can no longer be trusted, like after any failed sync.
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
            return roll(records, bodyBytes, files.sizeFor(batchBytes), Need.START);
        } catch (NoSpaceException e) {
            return restartSmall(records, bodyBytes, SegmentFormat.HEADER_BYTES + batchBytes + SegmentFormat.MARKS_BYTES);
        }
    }

    private WrittenBatch restartSmall(List<LogRecord> records, long bodyBytes, long sizeBytes) throws IOException {
        try {
            return roll(records, bodyBytes, sizeBytes, Need.START_SMALL);
        } catch (NoSpaceException e) {
            if (!files.reserve().release()) {
                throw e;
            }
            return roll(records, bodyBytes, sizeBytes, Need.START_SMALL);
        }
    }

    /// Starts a new segment whose first batch contains the records, or no batch if there are none.
    private WrittenBatch roll(List<LogRecord> records, long bodyBytes, long sizeBytes, Need need) throws IOException {
        long sequence = active.sequence() + 1;
        LogPosition at = new LogPosition(sequence, SegmentFormat.HEADER_BYTES);
        long batchBytes = records.isEmpty() ? 0 : BatchEncoder.sizeOf(bodyBytes);
        SegmentHeader header = new SegmentHeader(identity, sequence, sizeBytes, durable.offset(), SegmentFormat.HEADER_BYTES + batchBytes,
                new StateBefore(stable.last(), stable.lastTerm(), stable.hardState()));
        Encoded encoded = records.isEmpty()
                ? new Encoded(BatchEncoder.end(), new int[0])
                : encoder.encode(records, bodyBytes, at, at, stable.last());
        Segment next = create(header, encoded.bytes(), need);
        if (!need.isStart()) {
            markFollowed(active, header);
        }
        active = next;
        hasPartialWrite = false;
        durable = new LogPosition(sequence, header.initialEnd());
        recordSync(batchBytes);
        marked = true;
        return new WrittenBatch(active, true, encoded.offsets());
    }

    /// Marks the old segment as followed by another: an empty batch at its end, whose header states that the start of the new segment is
    /// durable. Without it, the loss of the new segment would go unnoticed. The mark is always the same, so it can be written again. A
    /// truncated segment has no room for it and needs none. If a full disk rejects the write, the mark is written at the
    /// next start.
    void markFollowed(Segment old, SegmentHeader next) throws IOException {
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

    private Segment create(SegmentHeader header, ByteBuffer firstBatch, Need need) throws IOException {
        try {
            return files.create(header, firstBatch, need);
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

    /// Everything before this position is durable. Any thread.
    LogPosition durable() {
        return durable;
    }

    long syncs() {
        return syncs;
    }

    long syncedBytes() {
        return syncedBytes;
    }
}
