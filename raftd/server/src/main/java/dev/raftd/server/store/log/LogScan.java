package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.store.log.SegmentReader.Batch;
import dev.raftd.server.store.log.SegmentReader.End;
import dev.raftd.server.store.log.SegmentReader.LaterBatches;
import dev.raftd.server.store.log.SegmentReader.Stop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Reads all segments of a log, oldest first, and distinguishes a torn write at the end from damage. Changes nothing. Confined to one
/// thread.
///
///     | durable according to a later header | valid, but not known to be durable | torn |
///     applied to the StableLog              held back                            ^ end.offset
final class LogScan {
    /// A segment file and the sequence number from its name.
    record SegmentFile(String name, long sequence, long sizeBytes) {}

    /// The end of the newest segment.
    ///
    /// @param durableEnd  end of the batches that are known to be durable and were applied
    /// @param unconfirmed the valid batches after that, which are not known to be durable
    /// @param end         end of the valid batches
    /// @param later       remains of later batches, null if there are none
    record SegmentEnd(Segment segment, SegmentReader reader, long durableEnd, List<Batch> unconfirmed, End end,
            @Nullable LaterBatches later) {
        List<LogRecord> unconfirmedRecords() {
            return unconfirmed.stream().flatMap(b -> b.records().stream()).toList();
        }

        /// True if there is an unfinished write after the valid batches. It was never acknowledged.
        boolean isTorn() {
            return end.stop() == Stop.BAD_BYTES || later != null;
        }
    }

    private final Disk disk;
    private final Disk.OpenMode mode;
    private final StableLog log;
    private final List<Segment> segments = new ArrayList<>();

    /// @param log receives the records
    LogScan(Disk disk, Disk.OpenMode mode, StableLog log) {
        this.disk = disk;
        this.mode = mode;
        this.log = log;
    }

    /// The segments, oldest first.
    static List<SegmentFile> segmentFiles(Disk disk) throws IOException {
        List<SegmentFile> files = new ArrayList<>();
        for (Disk.FileSize file : disk.list()) {
            OptionalLong sequence = SegmentFormat.sequence(file.name());
            if (sequence.isPresent()) {
                files.add(new SegmentFile(file.name(), sequence.getAsLong(), file.sizeBytes()));
            }
        }
        return files;
    }

    /// Replays into the log all records that are known to be durable.
    ///
    /// @param files    not empty
    /// @param identity the expected owner, null to accept any
    /// @throws StorageException CORRUPT, NEWER_FORMAT; the log then contains everything before the damage
    SegmentEnd run(List<SegmentFile> files, @Nullable Identity identity) throws IOException {
        for (int i = 0; i < files.size(); i++) {
            SegmentFile before = i == 0 ? null : files.get(i - 1);
            requireNext(before, files.get(i));
            segments.add(open(before, files.get(i), i + 1 < files.size() ? files.get(i + 1) : null, identity));
            if (i > 0) {
                readSealed(segments.get(i - 1), segments.get(i).header(), i == 1);
            }
        }
        return readNewest(segments.getLast(), segments.size() == 1);
    }

    /// Closes the files that [#run] opened.
    void close() {
        segments.forEach(LogReads::close);
    }

    private void requireNext(@Nullable SegmentFile before, SegmentFile file) throws IOException {
        if (before != null && file.sequence() != before.sequence() + 1) {
            String missing = disk.path(SegmentFormat.segmentName(before.sequence() + 1));
            throw StorageException.corrupt(new MissingSegment(disk).damage(missing, before, file),
                    missingFileMessage(file.name() + " exists"));
        }
    }

    /// @param evidence why the file must have existed
    static String missingFileMessage(String evidence) {
        return "the file is missing or not a regular file, although " + evidence;
    }

    private Segment open(@Nullable SegmentFile before, SegmentFile file, @Nullable SegmentFile next, @Nullable Identity identity)
            throws IOException {
        String path = disk.path(file.name());
        DiskFile opened = disk.open(file.name(), mode);
        try {
            SegmentHeader header = SegmentReader.readHeader(opened, file.sequence());
            if (identity != null && !identity.equals(header.identity())) {
                throw new BadBytesException(0,
                        "it belongs to member " + header.identity().memberId() + " of cluster "
                                + Identity.hex(header.identity().clusterId()));
            }
            return new Segment(header, opened, path);
        } catch (BadBytesException e) {
            opened.close();
            throw StorageException.corrupt(new MissingSegment(disk).damage(path, before, next), String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void add(Segment segment, boolean isFirst) {
        if (isFirst) {
            log.start(segment);
        } else {
            log.roll(segment);
        }
    }

    /// Reads a segment that has a successor. The successor's header records where this segment ends; all data up to there is durable.
    private void readSealed(Segment segment, SegmentHeader next, boolean isFirst) throws IOException {
        add(segment, isFirst);
        long sizeBytes = segment.file().size();
        SegmentReader reader = new SegmentReader(segment.file(), segment.header(), sizeBytes, RecordFormat.EntryData.SKIP);
        End end = reader.walk(Math.min(next.previousEnd(), sizeBytes), batch -> {
            try {
                log.apply(batch.records(), batch.offsets());
            } finally {
                // these entries were decoded without their data, so they must not stay in the cache
                log.dropCache();
            }
        });
        if (end.offset() != next.previousEnd()) {
            LaterBatches later = reader.findLaterBatches(end.offset());
            String problem = end.problem().isEmpty()
                    ? "the file ends before offset " + next.previousEnd() + ", the recorded end of its batches"
                    : end.problem();
            throw corrupt(segment.path(), Math.min(end.badOffset(), sizeBytes), later == null ? next.before().index() : later.beforeIndex(),
                    problem);
        }
        requireContinuity(segment, next);
    }

    private void requireContinuity(Segment segment, SegmentHeader next) {
        if (log.last() != next.before().index() || log.lastTerm() != next.before().term()) {
            throw corrupt(segment.path(), next.previousEnd(), next.before().index(),
                    "the log ends at index " + log.last() + " here, but the next segment continues after index " + next.before().index());
        }
    }

    private SegmentEnd readNewest(Segment segment, boolean isFirst) throws IOException {
        add(segment, isFirst);
        SegmentHeader header = segment.header();
        long sizeBytes = segment.file().size();
        if (sizeBytes < header.sizeBytes()) {
            // The file had its full size before it got its name, and the newest segment is never truncated.
            throw corrupt(segment.path(), sizeBytes, Damage.UNKNOWN,
                    "the file is truncated to " + sizeBytes + " of " + header.sizeBytes() + " bytes");
        }
        SegmentReader reader = new SegmentReader(segment.file(), header, sizeBytes);
        Deque<Batch> unconfirmed = new ArrayDeque<>();
        long[] newestSequence = {segment.sequence()};
        End end = reader.walk(sizeBytes, batch -> {
            newestSequence[0] = Math.max(newestSequence[0], batch.header().durable().sequence());
            applyDurable(unconfirmed, batch.header().durable(), segment.sequence());
            unconfirmed.add(batch);
            applyDurable(unconfirmed, new LogPosition(segment.sequence(), header.initialEnd()), segment.sequence());
        });
        LaterBatches later = reader.findLaterBatches(end.offset());
        requireNewest(segment, Math.max(newestSequence[0], later == null ? 0 : later.durable().sequence()));
        requireNotDurable(segment, end, later);
        long durableEnd = unconfirmed.isEmpty() ? end.offset() : unconfirmed.getFirst().offset();
        return new SegmentEnd(segment, reader, durableEnd, List.copyOf(unconfirmed), end, later);
    }

    /// Fails if this segment refers to a later one, which means that the newest segment is missing.
    private void requireNewest(Segment segment, long newestSequence) {
        if (newestSequence > segment.sequence()) {
            throw corrupt(disk.path(SegmentFormat.segmentName(segment.sequence() + 1)), 0, Damage.UNKNOWN,
                    missingFileMessage(segment.path() + " refers to it"));
        }
    }

    private void applyDurable(Deque<Batch> unconfirmed, LogPosition durable, long sequence) throws BadBytesException {
        while (!unconfirmed.isEmpty() && new LogPosition(sequence, unconfirmed.getFirst().end()).compareTo(durable) <= 0) {
            Batch batch = unconfirmed.removeFirst();
            log.apply(batch.records(), batch.offsets());
        }
    }

    /// Invalid data after the valid batches is a torn write only if that data was never durable; otherwise it is damage.
    private void requireNotDurable(Segment segment, End end, @Nullable LaterBatches later) {
        boolean isProvedDurable = later != null && later.durable().compareTo(new LogPosition(segment.sequence(), end.offset())) > 0;
        if (isProvedDurable || end.offset() < segment.header().initialEnd()) {
            throw corrupt(segment.path(), end.badOffset(), isProvedDurable ? later.beforeIndex() : Damage.UNKNOWN, end.problem());
        }
    }

    /// The affected range starts after the commit index, because the unreadable data may have overwritten uncommitted entries.
    private StorageException corrupt(String path, long offset, long lastIndex, @Nullable String problem) {
        long from = Math.min(log.last(), log.hardState().commit()) + 1;
        long to = lastIndex == Damage.UNKNOWN ? lastIndex : Math.max(from, lastIndex);
        return StorageException.corrupt(new Damage(path, offset, from, to), String.valueOf(problem));
    }
}
