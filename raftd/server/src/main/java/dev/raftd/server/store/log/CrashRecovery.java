package dev.raftd.server.store.log;

import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.store.log.LogScan.SegmentEnd;
import dev.raftd.server.store.log.LogScan.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the log and the snapshots after a stop or crash. Repairs what a crash can cause, and rejects everything else as damage.
///
///     scan the segments ── choose the snapshot ── consistent ──> repair ──> SegmentedLog
///                └──────────────────┴── damage ──> StorageException, nothing was changed
///
/// Repairing never overwrites data in an old segment. Unconfirmed batches are rewritten at the start of a new segment, which gets its
/// final name once it is durable. Only then is the old segment truncated. An interrupted repair resumes at the next startup.
public final class CrashRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(CrashRecovery.class);
    private static final int TORN_COPY_BYTES_MAX = 4 << 20;
    private static final int TORN_COPIES_MAX = 8;

    /// A member's opened storage.
    ///
    /// @param snapshot the newest usable snapshot, which must first be loaded into the state machine; [SnapshotMetadata#EMPTY] if there is
    ///                 none
    /// @param notes    one sentence for each repair; already logged
    /// @param scrub    verifies durable data in the background
    public record Recovered(SegmentedLog log, SnapshotStore snapshots, SnapshotMetadata snapshot, List<String> notes, Scrub scrub,
            Verdicts verdicts) {}

    private final DataDir dir;
    private final LogConfig config;
    private final Predicate<SnapshotStore.Info> isVerified;
    private final Disk wal;
    private final SpaceReserve reserve;
    private final SegmentFiles files;
    private final StableLog stable;
    private final List<String> notes = new ArrayList<>();

    private CrashRecovery(DataDir dir, LogConfig config, Predicate<SnapshotStore.Info> isVerified) throws IOException {
        this.dir = dir;
        this.config = config;
        this.isVerified = isVerified;
        this.wal = dir.wal();
        this.reserve = dir.reserve(config.reserveBytes());
        this.files = new SegmentFiles(wal, config, reserve);
        this.stable = new StableLog(config.cacheBytes());
    }

    /// Reads the whole log and repairs the effects of a crash. Rejects anything that a crash cannot cause.
    ///
    /// @throws StorageException CORRUPT, NEWER_FORMAT, NO_SPACE, IO
    public static Recovered open(DataDir dir, LogConfig config) {
        return open(dir, config, _ -> false);
    }

    /// Like [#open(DataDir, LogConfig)], for a caller that reads a snapshot concurrently.
    ///
    /// @param isVerified whether the caller vouches for this file; if not, recovery verifies it. May block.
    public static Recovered open(DataDir dir, LogConfig config, Predicate<SnapshotStore.Info> isVerified) {
        try {
            return new CrashRecovery(dir, config, isVerified).run();
        } catch (LogTail.NoSpaceException e) {
            throw StorageException.of(e.reason(), "no space to open the log");
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open the log");
        }
    }

    private Recovered run() throws IOException {
        if (dir.isNew()) {
            return createLog();
        }
        List<SegmentFile> segments = LogScan.segmentFiles(wal);
        if (segments.isEmpty()) {
            throw StorageException.corrupt(new Damage(wal.path(""), 0, 1, Damage.UNKNOWN),
                    "the directory was in use, but contains no segment");
        }
        LogScan scan = new LogScan(wal, Disk.OpenMode.WRITE, stable);
        try {
            return repair(scan.run(segments, dir.identity()));
        } catch (IOException | RuntimeException e) {
            scan.close();
            throw e;
        }
    }

    /// Creates the log of a new directory. If an earlier attempt was interrupted, it left at most one segment, which has no records.
    private Recovered createLog() throws IOException {
        SnapshotStore snapshots = SnapshotStore.open(dir.snapshots(), dir.identity().clusterId(), reserve);
        dir.sync();
        removeUnusedSegments();
        removeLeftovers();
        Segment first = LogTail.createFirstSegment(dir.identity(), files);
        stable.start(first);
        dir.writeIdentity();
        LOG.info("created a new log for member {} of cluster {}", Long.toUnsignedString(dir.identity().memberId()),
                Identity.hex(dir.identity().clusterId()));
        LogTail tail = new LogTail(dir.identity(), files, stable, first, SegmentFormat.HEADER_BYTES);
        return recovered(tail, snapshots, SnapshotMetadata.EMPTY);
    }

    private void removeUnusedSegments() throws IOException {
        requireNothingStored(wal, dir.snapshots());
        for (SegmentFile segment : LogScan.segmentFiles(wal)) {
            wal.delete(segment.name());
        }
    }

    /// Checks a directory without an identity. An interrupted creation may have used any identity.
    ///
    /// @throws StorageException CORRUPT if it is neither new nor the result of an interrupted creation
    static void requireNothingStored(Disk wal, Disk snapshots) throws IOException {
        if (containsSnapshot(snapshots) || containsLog(wal)) {
            throw StorageException.corrupt(new Damage(wal.path(""), 0, 1, Damage.UNKNOWN),
                    "the directory contains a log or a snapshot, but the file 'identity' is missing");
        }
    }

    private static boolean containsSnapshot(Disk snapshots) throws IOException {
        return DiskIo.listIfExists(snapshots).stream().anyMatch(f -> f.name().endsWith(SnapshotFormat.SUFFIX));
    }

    private static boolean containsLog(Disk wal) throws IOException {
        List<SegmentFile> segments = DiskIo.listIfExists(wal).isEmpty() ? List.of() : LogScan.segmentFiles(wal);
        if (segments.isEmpty()) {
            return false;
        }
        LogScan scan = new LogScan(wal, Disk.OpenMode.READ, new StableLog(0));
        try {
            SegmentEnd tail = scan.run(segments, null);
            return tail.segment().sequence() > 1 || tail.end().offset() > SegmentFormat.HEADER_BYTES;
        } finally {
            scan.close();
        }
    }

    private Recovered repair(SegmentEnd tail) throws IOException {
        SnapshotStore snapshots = SnapshotStore.open(dir.snapshots(), dir.identity().clusterId(), reserve);
        SnapshotMetadata snapshot = new SnapshotChoice(snapshots, termsWithUnconfirmed(tail), isVerified, notes).choose(wal.path(""));
        // The directory entries may not be durable yet; make sure that the files just read survive the next crash.
        wal.sync();
        removeLeftovers();
        LogTail end = repairTail(tail);
        stable.snapshot(snapshot);
        raiseCommit(snapshot);
        notes.forEach(LOG::warn);
        int segments = stable.segments().size();
        LOG.info("opened the log: {} {}, indexes {} to {}, {}, snapshot of index {}", segments, segments == 1 ? "segment" : "segments",
                stable.base() + 1, stable.last(), stable.hardState(), snapshot.index());
        return recovered(end, snapshots, snapshot);
    }

    private Recovered recovered(LogTail end, SnapshotStore snapshots, SnapshotMetadata snapshot) {
        SegmentedLog log = new SegmentedLog(stable, files, end);
        Scrub scrub = new Scrub(stable, end::durable, snapshots, log::isClosed, config.scrubBytesPerSecond());
        return new Recovered(log, snapshots, snapshot, List.copyOf(notes), scrub, new Verdicts(wal, reserve));
    }

    /// The log's indexes and terms after applying the unconfirmed records.
    private TermIndex termsWithUnconfirmed(SegmentEnd tail) {
        TermIndex terms = stable.copyTerms();
        HardState state = stable.hardState();
        for (LogRecord record : tail.unconfirmedRecords()) {
            String problem = terms.problem(record);
            if (problem != null) {
                throw corrupt(tail, terms, problem);
            }
            terms.apply(record);
            state = record instanceof LogRecord.HardStateSet set ? set.state() : state;
        }
        if (state.commit() > terms.last()) {
            throw corrupt(tail, terms, "commit " + state.commit() + " is beyond the last entry " + terms.last());
        }
        return terms;
    }

    private static StorageException corrupt(SegmentEnd tail, TermIndex terms, String problem) {
        return StorageException.corrupt(new Damage(tail.segment().path(), tail.end().offset(), terms.last() + 1, Damage.UNKNOWN), problem);
    }

    /// Deletes temporary files, and spare segments that are surplus or have the wrong size. Adopts the other spares.
    private void removeLeftovers() throws IOException {
        for (Disk.FileSize file : wal.list()) {
            boolean isSpare = file.name().endsWith(SegmentFormat.SPARE_SUFFIX);
            if (isSpare && file.sizeBytes() == config.segmentBytes() && files.spareCount() < config.sparesMax()) {
                files.adoptSpare(file.name());
            } else if (isSpare || file.name().endsWith(DiskIo.TEMPORARY_SUFFIX)) {
                wal.delete(file.name());
            }
        }
    }

    /// Continues in the newest segment if its end is clean and known to be durable; otherwise in a new one.
    private LogTail repairTail(SegmentEnd tail) throws IOException {
        LogTail end = new LogTail(dir.identity(), files, stable, tail.segment(), tail.durableEnd());
        List<Segment> segments = stable.segments();
        if (segments.size() > 1) {
            // the previous process may have crashed after it renamed the newest segment, but before it wrote this mark
            end.writeSuccessorMark(segments.get(segments.size() - 2), tail.segment().header());
        }
        List<LogRecord> unconfirmed = tail.unconfirmedRecords();
        if (unconfirmed.isEmpty() && !tail.isTorn()) {
            if (!tail.unconfirmed().isEmpty()) {
                // the last batch is a sync mark that the previous process may have failed to sync; write it again to make it durable
                end.writeMark(stable.last());
            }
            return end;
        }
        if (tail.isTorn()) {
            saveTornWrite(tail);
        }
        LogTail.WrittenBatch written = end.restart(unconfirmed);
        stable.roll(written.segment());
        try {
            stable.apply(unconfirmed, written.offsets());
        } catch (BadBytesException e) {
            throw new IllegalStateException("the record was already validated", e);
        }
        tail.segment().file().truncate(tail.durableEnd());
        tail.segment().file().sync();
        return end;
    }

    private void saveTornWrite(SegmentEnd tail) throws IOException {
        long from = tail.end().offset();
        int bytes = (int) (tail.reader().endOfData(from, from + TORN_COPY_BYTES_MAX) - from);
        String name = SegmentFormat.digits(tail.segment().sequence()) + "-" + from + SegmentFormat.TORN_SUFFIX;
        notes.add("removed an unfinished write from " + tail.segment().path() + " at offset " + from + "; its " + bytes
                + " bytes were saved in " + name + ": "
                + tail.end().problem());
        ByteBuffer copy = ByteBuffer.allocate(bytes);
        DiskIo.read(tail.segment().file(), copy, from);
        removeOldTornCopies();
        try (DiskFile file = wal.open(name, Disk.OpenMode.CREATE)) {
            DiskIo.write(file, copy.flip(), 0);
            file.sync();
        } catch (IOException e) {
            if (!DiskException.isNoSpace(e)) {
                throw e;
            }
            notes.add("no space to save " + name);
        }
    }

    private void removeOldTornCopies() throws IOException {
        List<String> torn = wal.list().stream().map(Disk.FileSize::name).filter(n -> n.endsWith(SegmentFormat.TORN_SUFFIX)).toList();
        for (String name : torn.subList(0, Math.max(0, torn.size() - TORN_COPIES_MAX + 1))) {
            wal.delete(name);
        }
    }

    /// A snapshot contains only committed entries, even if the stored commit index is lower.
    private void raiseCommit(SnapshotMetadata snapshot) {
        HardState state = stable.hardState();
        if (snapshot.index() > state.commit()) {
            stable.hardState(new HardState(state.term(), state.vote(), snapshot.index()));
        }
    }
}
