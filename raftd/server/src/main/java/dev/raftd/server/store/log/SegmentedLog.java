package dev.raftd.server.store.log;

import dev.raftd.InvariantError;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's log, stored in segment files.
///
/// Threads: only the log writer calls `append … compact` and `close`. The methods of [Storage], [#shrinkCache], [#stats] and
/// those for reading values are thread-safe.
///
///     append(hs, entries) append(…) installSnapshot(m) …   only buffered
///     sync()                                               one write, one fdatasync; then everything is readable and may be acknowledged
public final class SegmentedLog implements Storage, AutoCloseable {
    /// [#shrinkCache] keeps up to this many bytes of the newest entries, which are the ones that people inspect.
    public static final long SHRUNK_CACHE_BYTES_MAX = 128 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);
    private static final byte[] NO_DATA = {};

    /// Values for metrics.
    ///
    /// @param syncedBytes  bytes written and synced since startup, including padding
    /// @param reserveBytes space reserved for a full disk; 0 while it is in use
    public record Stats(int segments, int spares, long logBytes, long cachedBytes, long syncedBytes, long syncs, long reserveBytes) {}

    private final StableLog stable;
    private final LogReads reads;
    private final SegmentFiles files;
    private final LogTail tail;
    private final PendingBatch pending;
    private volatile @Nullable String failure;

    /// @param stable the recovered log; `tail` writes to its newest segment
    SegmentedLog(StableLog stable, SegmentFiles files, LogTail tail) {
        this.stable = stable;
        this.reads = new LogReads(stable);
        this.files = files;
        this.tail = tail;
        this.pending = new PendingBatch(stable);
    }

    /// Buffers a change for the next [#sync]. New entries replace any existing entries from their first index onward.
    ///
    /// @param hardState [HardState#EMPTY] if unchanged
    /// @param entries   contiguous; the first index must be at most the last index + 1 and above the compacted part
    public void append(HardState hardState, List<Entry> entries) {
        requireUsable();
        pending.append(hardState, entries);
    }

    /// Buffers the installation of a snapshot from the leader. The snapshot replaces the log and must already be committed in the
    /// [SnapshotStore]. The next entry is `metadata.index + 1`. Call this before you [#append] the hard state that commits the snapshot.
    /// The [#sync] that makes the installation durable also releases the older segments.
    public void installSnapshot(SnapshotMetadata metadata) {
        requireUsable();
        pending.installSnapshot(metadata);
    }

    /// Buffers a record that the member took a snapshot, which must already be committed in the [SnapshotStore]. After the next [#sync],
    /// [#snapshot] returns it and the log may be compacted up to it. Ignored if a newer snapshot exists.
    public void markSnapshot(SnapshotMetadata metadata) {
        requireUsable();
        pending.markSnapshot(metadata);
    }

    /// Makes all buffered changes durable and readable. Returns immediately if there are none.
    ///
    /// @throws StorageException NO_SPACE: nothing has changed, and the call may be repeated; IO: every later call fails
    public void sync() {
        requireUsable();
        if (pending.isEmpty()) {
            return;
        }
        boolean installsSnapshot = pending.installsSnapshot();
        write("cannot write the log", () -> publish(pending, tail.write(pending)));
        pending.clear();
        if (installsSnapshot) {
            compact(stable.base());
        }
    }

    /// Makes a vote, and the record of the member's own snapshot, durable before the buffered changes. Used on a full disk: entries must
    /// wait for space, while votes and snapshots may use the [SpaceReserve]. Data that is already durable is not written again.
    ///
    /// @param mark the snapshot, [SnapshotMetadata#EMPTY] for none; its index must be durable
    /// @throws StorageException as [#sync]
    public void syncAhead(long term, long vote, SnapshotMetadata mark) {
        requireUsable();
        HardState durable = stable.hardState();
        HardState termAndVote = new HardState(term, vote, durable.commit());
        PendingBatch ahead = new PendingBatch(stable);
        ahead.append(termAndVote, List.of());
        ahead.markSnapshot(mark);
        if (!ahead.isEmpty()) {
            write("cannot write the log", () -> publish(ahead, tail.writeAhead(ahead)));
        }
        pending.keepWrittenAhead(stable.hardState(), mark.index());
    }

    private void publish(PendingBatch batch, LogTail.WrittenBatch written) {
        if (written.isNew()) {
            stable.roll(written.segment());
        }
        try {
            stable.apply(batch.records(), written.offsets());
        } catch (BadBytesException e) {
            throw new InvariantError("the written records are inconsistent with the log: " + e.getMessage());
        }
    }

    /// The log space needed to write these entries in one batch.
    public static long sizeOf(List<Entry> entries) {
        return BatchEncoder.sizeOf(entries.stream().mapToLong(RecordFormat::sizeOf).sum());
    }

    /// True if there are buffered changes.
    public boolean hasPending() {
        return !pending.isEmpty();
    }

    /// Call it after a period without writes. Records that the last batch is durable, so that later damage to that batch is not
    /// mistaken for an unfinished write. Returns false if this is already recorded.
    public boolean writeSyncMark() {
        requireUsable();
        if (!pending.isEmpty() || tail.isMarked()) {
            return false;
        }
        write("cannot write the log", this::writeMark);
        return true;
    }

    /// The mark is optional, so a lack of space is ignored.
    private void writeMark() throws IOException {
        try {
            tail.writeMark(stable.last());
        } catch (LogTail.NoSpaceException e) {
            LOG.debug("no space to write a sync mark: {}", e.getMessage());
        }
    }

    /// Releases the segments that only contain entries up to `index`, which must not exceed the newest snapshot's index. Pass the index of
    /// the second newest snapshot to keep it usable as a fallback.
    public void compact(long index) {
        compact(index, Long.MAX_VALUE);
    }

    /// Like [#compact(long)], but stops once it has released `bytesMax`. Returns whether it stopped for that reason.
    public boolean compact(long index, long bytesMax) {
        requireUsable();
        List<Segment> released = stable.release(Math.min(index, stable.snapshot().index()), bytesMax);
        if (released.isEmpty()) {
            return false;
        }
        write("cannot release segments", () -> files.release(released, stable::markReleased));
        LOG.debug("released {} {}, the log starts at index {}", released.size(), released.size() == 1 ? "segment" : "segments",
                firstIndex());
        return released.stream().mapToLong(segment -> segment.header().sizeBytes()).sum() >= bytesMax;
    }

    /// Removes the entries up to `index` from the cache; they can still be read from their files. Call it as soon as entries are no longer
    /// needed, so that they do not reach the garbage collector's old generation.
    public void shrinkCache(long index) {
        stable.shrinkCache(index);
    }

    /// The position of an entry's data.
    ///
    /// @param sequence the number of the segment
    public record DataPosition(long sequence, long offset) {}

    /// Where the data of a durable entry is; null if the entry is not in the log. May also be null after [#shrinkCache] with its index.
    public @Nullable DataPosition dataPosition(long index) {
        LogPosition record = stable.position(index);
        return record == null ? null : new DataPosition(record.sequence(), RecordFormat.entryData(record.offset()));
    }

    /// Opens a segment for reading values; it is not recycled until it is closed. Null if the segment was released.
    ///
    /// @param end the position up to which the segment must have durable data; null is returned otherwise
    public @Nullable ValueFile openValues(long sequence, long end) {
        StableLog.RetainedSegment found = stable.retainSegment(sequence);
        if (found == null) {
            return null;
        }
        ValueFile file = new SegmentValues(stable, found.segment());
        if (found.segment().sequence() != sequence || SegmentScrub.end(found, tail.durable()) < end) {
            file.close();
            return null;
        }
        return file;
    }

    /// True if starting the next segment would first have to create a file, which takes as long as writing `segmentBytes`.
    public boolean needsSpare() {
        return files.spareCount() == 0 && files.sparesMax() > 0;
    }

    /// Creates a spare segment in advance. May run concurrently with the log writer. Returns false if the disk is full.
    ///
    /// @param pause called between steps while at least half of the current segment is free
    public boolean prepareSpare(Runnable pause) {
        requireUsable();
        Pacer pacer = new Pacer(files.segmentBytes(), pause, () -> tail.freeBytes() < files.segmentBytes() / 2);
        try {
            files.makeSpare(pacer);
            return true;
        } catch (IOException e) {
            if (DiskException.isNoSpace(e)) {
                return false;
            }
            throw failed("cannot create a spare segment", e);
        }
    }

    /// True if the [SpaceReserve] is missing and there is enough space for both the reserve and the next segment.
    public boolean needsReserve() {
        return files.reserve().shouldAllocate(files.bytesForNextSegment());
    }

    /// Creates the reserve. May run concurrently with the log writer. Returns false if the disk is full.
    public boolean prepareReserve() {
        requireUsable();
        try {
            return files.reserve().allocate();
        } catch (IOException e) {
            throw failed("cannot reserve disk space", e);
        }
    }

    /// The usable free space of the file system, -1 if unknown. Makes a system call.
    public long freeBytes() {
        return files.disk().freeBytes();
    }

    public Stats stats() {
        List<Segment> segments = stable.segments();
        long bytes = segments.stream().mapToLong(s -> s.header().sizeBytes()).sum();
        return new Stats(segments.size(), files.spareCount(), bytes, stable.cachedBytes(), tail.syncedBytes(), tail.syncs(),
                files.reserve().heldBytes());
    }

    /// The size of the segments, the spare ones and the reserve.
    public long fileBytes() {
        Stats stats = stats();
        return stats.logBytes + stats.spares * (long) files.segmentBytes() + stats.reserveBytes;
    }

    private interface DiskWrite {
        void run() throws IOException;
    }

    private void write(String what, DiskWrite write) {
        try {
            write.run();
        } catch (LogTail.NoSpaceException e) {
            files.reserve().release();
            throw StorageException.of(e.reason(), "no space for a new segment");
        } catch (IOException e) {
            throw failed(what, e);
        }
    }

    private StorageException failed(String what, IOException e) {
        failure = what + ": " + e.getMessage();
        LOG.error("{}; no further writes until the next start", failure);
        return new StorageException(StorageFault.IO, failure, "Check the disk and the kernel log, then restart.", null, e);
    }

    private void requireUsable() {
        String reason = failure;
        if (reason != null) {
            throw new StorageException(StorageFault.IO, "the log failed earlier: " + reason, "Restart.");
        }
    }

    /// True if the files are closed or must no longer be written.
    public boolean isClosed() {
        return failure != null;
    }

    @Override
    public InitialState initialState() {
        return new InitialState(stable.hardState(), stable.snapshot().confState());
    }

    @Override
    public @Nullable List<Entry> entries(long lo, long hi, long sizeBytesMax) {
        return reads.entries(lo, hi, sizeBytesMax);
    }

    /// Like [#entries], for a reader that does not know where the log ends, because a new leader may truncate it. Empty after the end.
    public @Nullable List<Entry> entriesFrom(long lo, long sizeBytesMax) {
        return reads.entriesFrom(lo, sizeBytesMax);
    }

    @Override
    public long term(long index) {
        return stable.term(index);
    }

    @Override
    public long firstIndex() {
        return stable.base() + 1;
    }

    @Override
    public long lastIndex() {
        return stable.last();
    }

    /// The metadata of the newest durable snapshot, with empty data; the [SnapshotStore] has the contents. [Snapshot#EMPTY] if there is
    /// none.
    @Override
    public Snapshot snapshot() {
        return new Snapshot(NO_DATA, stable.snapshot());
    }

    /// Writes a sync mark, unless a write has failed, and closes the files. Changes that were not synced are lost.
    @Override
    public void close() {
        if (failure == null) {
            pending.clear();
            writeSyncMark();
        }
        failure = "closed";
        stable.segments().forEach(LogReads::close);
    }
}
