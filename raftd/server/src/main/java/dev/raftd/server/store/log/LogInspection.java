package dev.raftd.server.store.log;

import dev.raftd.raftpb.Entry;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.server.store.log.LogScan.SegmentFile;
import dev.raftd.server.store.log.SegmentReader.End;
import dev.raftd.server.store.log.SegmentReader.LaterBatches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Inspects the log of a stopped or running member without locking or changing it. An unfinished write at the end is not an error, nor is a
/// segment released during the inspection. Confined to one thread.
public final class LogInspection {
    /// The state of a segment.
    public enum SegmentState {
        /// Complete and followed by another segment.
        SEALED,
        /// The segment that is being written.
        ACTIVE,
        /// Damaged; [#verify] reports the position.
        DAMAGED
    }

    /// A segment file.
    ///
    /// @param firstIndex the lowest entry index in the segment, 0 if there is none
    /// @param lastIndex  the highest one
    public record SegmentInfo(String file, long sequence, long firstIndex, long lastIndex, long sizeBytes, long usedBytes,
            SegmentState state) {}

    /// An entry and its position.
    ///
    /// @param offset byte position of its record in the file
    public record EntryInfo(Entry entry, String file, long offset) {}

    /// A problem found by [#verify].
    ///
    /// @param firstIndex the first log index that may be affected
    /// @param lastIndex  the last one, or [StorageException.Damage#UNKNOWN] if all later entries may be affected
    public record LogProblem(String file, long offset, long firstIndex, long lastIndex, String problem) {}

    /// A snapshot file.
    ///
    /// @param index    taken from the file name if the file is damaged
    /// @param term     0 if the file is damaged
    /// @param received whether it was received from a leader rather than taken by this member
    public record SnapshotInfo(String file, long index, long term, boolean received, long sizeBytes, boolean damaged) {}

    private record CheckedSegment(SegmentInfo info, @Nullable LogProblem finding) {}

    private final Disk root;
    private final Disk wal;

    /// @param root the data directory, for example from `RealDisk.openReadOnly`
    /// @throws StorageException MISSING if it contains no log
    public LogInspection(Disk root) {
        this.root = root;
        try {
            wal = root.directory(DataDir.WAL);
            wal.list();
        } catch (DiskException e) {
            if (e.kind() == DiskException.DiskFaultKind.MISSING) {
                throw new StorageException(StorageFault.MISSING,
                        "not a data directory of a member: missing " + root.path(DataDir.WAL),
                        "Check --data-dir.");
            }
            throw StorageException.of(e, "cannot open " + root.path(DataDir.WAL));
        } catch (IOException e) {
            throw StorageException.of(e, "cannot open " + root.path(DataDir.WAL));
        }
    }

    /// When and why the member's last process ended; null if the member is running or stored no reason.
    public @Nullable String exitReason() {
        return DataDir.readExitReason(root);
    }

    /// The segments, oldest first.
    public List<SegmentInfo> segments() {
        return checkSegments().stream().map(CheckedSegment::info).toList();
    }

    /// The snapshots, sorted by index, after verifying their contents.
    public List<SnapshotInfo> snapshots() {
        return checkSnapshots().stream().map(SnapshotInspection.CheckedSnapshot::info).toList();
    }

    /// Verifies all records and snapshots and checks that they are consistent. Returns an empty list if there is no problem.
    public List<LogProblem> verify() {
        List<SnapshotInspection.CheckedSnapshot> snapshots = checkSnapshots();
        List<CheckedSegment> segments = checkSegments();
        List<LogProblem> findings = new ArrayList<>();
        missingSegments().forEach(findings::add);
        segments.stream().map(CheckedSegment::finding).filter(Objects::nonNull).forEach(findings::add);
        snapshots.stream().map(SnapshotInspection.CheckedSnapshot::problem).filter(Objects::nonNull).forEach(findings::add);
        if (findings.isEmpty()) {
            snapshotGap(snapshots).ifPresent(findings::add);
        }
        return findings;
    }

    private List<SnapshotInspection.CheckedSnapshot> checkSnapshots() {
        Identity identity = DataDir.identityOf(root);
        if (identity == null) {
            return List.of();
        }
        try {
            return new SnapshotInspection(root.directory(DataDir.SNAPSHOTS), identity.clusterId()).check();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(DataDir.SNAPSHOTS));
        }
    }

    /// Finds gaps in the segment sequence. Listing a directory is not atomic, so a gap counts only if two listings show it.
    private List<LogProblem> missingSegments() {
        try {
            List<LogProblem> first = listMissingSegments();
            while (!first.isEmpty()) {
                List<LogProblem> again = listMissingSegments();
                if (again.equals(first)) {
                    return again;
                }
                first = again;
            }
            return first;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + wal.path(""));
        }
    }

    private List<LogProblem> listMissingSegments() throws IOException {
        List<LogProblem> findings = new ArrayList<>();
        SegmentFile before = null;
        for (SegmentFile file : LogScan.segmentFiles(wal)) {
            if (before != null && file.sequence() != before.sequence() + 1) {
                Damage damage = new MissingSegment(wal).damage(wal.path(SegmentFormat.segmentName(before.sequence() + 1)), before, file);
                findings.add(new LogProblem(damage.file(), 0, damage.firstIndex(), damage.lastIndex(),
                        LogScan.missingFileMessage(file.name() + " exists")));
            }
            before = file;
        }
        // the identity is written only after the first segment is durable
        if (before == null && DataDir.identityOf(root) != null) {
            findings.add(new LogProblem(wal.path(""), 0, 1, Damage.UNKNOWN, "the directory was in use, but contains no segment"));
        }
        return findings;
    }

    /// Checks that a snapshot covers the entries before the first one in the log. Snapshots are read first, because a running member takes
    /// a snapshot before it releases segments.
    private Optional<LogProblem> snapshotGap(List<SnapshotInspection.CheckedSnapshot> snapshots) {
        try {
            List<SegmentFile> files = LogScan.segmentFiles(wal);
            SegmentHeader first = files.isEmpty() ? null : headerOf(files.getFirst());
            long base = first == null ? 0 : first.before().index();
            long snapshotIndex = newestValidIndex(snapshots);
            if (base <= snapshotIndex || base <= newestValidIndex(checkSnapshots())) {
                return Optional.empty();
            }
            return Optional.of(new LogProblem(wal.path(files.getFirst().name()), 0, snapshotIndex + 1, base,
                    "the log starts after index " + base + ", but no valid snapshot covers the earlier entries"));
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + wal.path(""));
        }
    }

    private static long newestValidIndex(List<SnapshotInspection.CheckedSnapshot> snapshots) {
        return snapshots.stream().filter(SnapshotInspection.CheckedSnapshot::isValid).mapToLong(s -> s.info().index()).max().orElse(0);
    }

    private List<CheckedSegment> checkSegments() {
        List<CheckedSegment> checked = new ArrayList<>();
        try {
            for (SegmentFile file : LogScan.segmentFiles(wal)) {
                CheckedSegment segment = checkTwice(file);
                if (segment != null) {
                    checked.add(segment);
                }
            }
            return checked;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + wal.path(""));
        }
    }

    /// Returns null if the segment was released meanwhile. A problem counts only if it is found twice, because a writer may be active.
    private @Nullable CheckedSegment checkTwice(SegmentFile file) throws IOException {
        CheckedSegment first = check(file, successor(file));
        while (first != null && first.finding() != null) {
            CheckedSegment again = check(file, successor(file));
            if (first.equals(again)) {
                return again;
            }
            first = again;
        }
        return first;
    }

    /// The segment after this one, according to a fresh listing; null for the newest.
    private @Nullable SegmentFile successor(SegmentFile file) throws IOException {
        return LogScan.segmentFiles(wal).stream().filter(f -> f.sequence() > file.sequence()).findFirst().orElse(null);
    }

    private static boolean isFollowedBy(SegmentFile file, @Nullable SegmentFile next) {
        return next != null && next.sequence() == file.sequence() + 1;
    }

    /// A missing file is not an error, because the segment may have been released meanwhile.
    private static @Nullable SegmentHeader nullIfMissing(DiskException e) throws DiskException {
        if (e.kind() != DiskException.DiskFaultKind.MISSING) {
            throw e;
        }
        return null;
    }

    private @Nullable SegmentFile predecessor(SegmentFile file) throws IOException {
        return LogScan.segmentFiles(wal).stream().filter(f -> f.sequence() < file.sequence()).reduce((a, b) -> b).orElse(null);
    }

    private @Nullable CheckedSegment check(SegmentFile file, @Nullable SegmentFile next) throws IOException {
        try (DiskFile opened = wal.open(file.name(), Disk.OpenMode.READ)) {
            SegmentHeader header = SegmentReader.readHeader(opened, file.sequence());
            return check(file, opened, header, next != null && isFollowedBy(file, next) ? headerOf(next) : null, next != null);
        } catch (DiskException e) {
            if (e.kind() == DiskException.DiskFaultKind.MISSING) {
                return null;
            }
            throw e;
        } catch (BadBytesException e) {
            Damage damage = new MissingSegment(wal).damage(wal.path(file.name()), predecessor(file), next);
            return new CheckedSegment(new SegmentInfo(file.name(), file.sequence(), 0, 0, file.sizeBytes(), 0, SegmentState.DAMAGED),
                    new LogProblem(damage.file(), e.offset(), damage.firstIndex(), damage.lastIndex(), String.valueOf(e.getMessage())));
        }
    }

    /// Returns null if the header is invalid. That problem is reported when the segment itself is checked.
    private @Nullable SegmentHeader headerOf(SegmentFile file) throws IOException {
        try (DiskFile opened = wal.open(file.name(), Disk.OpenMode.READ)) {
            return SegmentReader.readHeader(opened, file.sequence());
        } catch (BadBytesException e) {
            return null;
        } catch (DiskException e) {
            return nullIfMissing(e);
        }
    }

    /// @param next     header of the next segment, null if there is none or it is invalid
    /// @param isSealed whether a newer segment exists
    private CheckedSegment check(SegmentFile file, DiskFile opened, SegmentHeader header, @Nullable SegmentHeader next, boolean isSealed)
            throws IOException {
        long sizeBytes = opened.size();
        SegmentReader reader = new SegmentReader(opened, header, sizeBytes);
        IndexRange range = new IndexRange(header);
        long[] newestSequence = {file.sequence()};
        End end = reader.walk(next == null ? sizeBytes : Math.min(next.previousEnd(), sizeBytes), batch -> {
            range.batch(batch);
            newestSequence[0] = Math.max(newestSequence[0], batch.header().durable().sequence());
        });
        LaterBatches later = reader.findLaterBatches(end.offset());
        boolean nextIsMissing = !isSealed && newestSequence[0] > file.sequence();
        String problem = nextIsMissing ? "the next segment is missing" : problem(header, next, isSealed, sizeBytes, end, later);
        SegmentState state = isSealed ? SegmentState.SEALED : SegmentState.ACTIVE;
        LogProblem finding = problem == null
                ? null
                : new LogProblem(wal.path(file.name()), Math.min(end.badOffset(), sizeBytes), range.firstAffected(),
                        lastAffected(range.firstAffected(), next, later), problem);
        return new CheckedSegment(new SegmentInfo(file.name(), file.sequence(), range.lowest(), range.highest(), sizeBytes, end.offset(),
                problem == null ? state : SegmentState.DAMAGED), finding);
    }

    private static long lastAffected(long first, @Nullable SegmentHeader next, @Nullable LaterBatches later) {
        if (later != null) {
            return Math.max(first, later.beforeIndex());
        }
        return next == null ? Damage.UNKNOWN : Math.max(first, next.before().index());
    }

    /// Applies the same rules as recovery; null if there is no problem.
    private static @Nullable String problem(SegmentHeader header, @Nullable SegmentHeader next, boolean isSealed, long sizeBytes, End end,
            @Nullable LaterBatches later) {
        if (next == null && isSealed) {
            // the expected end offset is unknown; the problem is reported for the next segment
            return null;
        }
        if (next != null) {
            boolean reached = end.offset() == next.previousEnd();
            return reached ? null : end.problem().isEmpty() ? "its batches end before offset " + next.previousEnd() : end.problem();
        }
        if (sizeBytes < header.sizeBytes()) {
            return "the file is truncated to " + sizeBytes + " of " + header.sizeBytes() + " bytes";
        }
        boolean isProvedDurable = later != null && later.durable().compareTo(new LogPosition(header.sequence(), end.offset())) > 0;
        return isProvedDurable || end.offset() < header.initialEnd() ? end.problem() : null;
    }

    /// Passes the entries `from <= index <= to` to a consumer in order, skipping overwritten ones. If the log is damaged, the consumer
    /// receives the entries before the damage, and then this method throws.
    ///
    /// @throws StorageException CORRUPT, MISSING, IO
    public void dump(long from, long to, Consumer<EntryInfo> consumer) {
        LogDump dump = new LogDump(wal, from, to, consumer);
        boolean done = false;
        while (!done) {
            done = dump.attempt();
        }
    }
}
