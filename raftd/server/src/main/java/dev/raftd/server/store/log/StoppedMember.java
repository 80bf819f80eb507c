package dev.raftd.server.store.log;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.server.store.log.LogScan.SegmentFile;
import dev.raftd.server.store.log.SnapshotFormat.SnapshotSource;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the data of a stopped member without changing it: the log, including unconfirmed batches at its end, and the newest usable
/// snapshot. Applies the same rules as [CrashRecovery]. Holds the directory's lock until it is closed, so that the member cannot be started.
///
/// Confined to one thread.
public final class StoppedMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoppedMember.class);

    /// Receives the content of a snapshot in pieces.
    @FunctionalInterface
    public interface ContentVisitor<E extends Exception> {
        void content(byte[] piece) throws E;
    }

    /// Receives an entry, and the position of its data in a segment that stays open as long as the member.
    @FunctionalInterface
    public interface PlacedEntryVisitor {
        void entry(Entry entry, SourceFile segment, long dataOffset);
    }

    private record SnapshotFile(String name, long sizeBytes) {
        long index() {
            return SnapshotFormat.index(name);
        }
    }

    private final Identity identity;
    private final Closeable lock;
    private final Disk wal;
    private final Disk snapshots;
    private final StableLog log = new StableLog(0);
    private final LogScan scan;
    private final List<String> notes = new ArrayList<>();
    private SnapshotMetadata snapshot = SnapshotMetadata.EMPTY;
    private String snapshotFile = "";
    private @Nullable DiskFile openSnapshot;

    private StoppedMember(Disk root, Identity identity, Closeable lock) throws IOException {
        this.identity = identity;
        this.lock = lock;
        wal = root.directory(DataDir.WAL);
        snapshots = root.directory(DataDir.SNAPSHOTS);
        scan = new LogScan(wal, Disk.OpenMode.READ, log);
    }

    /// Locks the directory and reads the log.
    ///
    /// @param root for example from `RealDisk.openReadOnly`
    /// @throws StorageException LOCKED, MISSING (not a member's directory), CORRUPT, NEWER_FORMAT, NOT_WRITABLE (unreadable), IO
    public static StoppedMember open(Disk root) {
        try {
            Closeable lock = DataDir.lock(root);
            try {
                return read(root, lock);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read the data directory " + root.path(""));
        }
    }

    private static StoppedMember read(Disk root, Closeable lock) throws IOException {
        Identity identity = DataDir.identityOf(root);
        if (identity == null) {
            throw new StorageException(StorageFault.MISSING,
                    "not a data directory of a member: missing " + root.path(DataDir.IDENTITY),
                    "Check the path.");
        }
        StoppedMember member = new StoppedMember(root, identity, lock);
        try {
            member.readVerdicts(new Verdicts(member.wal, SpaceReserve.none(root)));
            member.readLog();
            member.chooseSnapshot();
            return member;
        } catch (IOException | RuntimeException e) {
            member.scan.close();
            throw e;
        }
    }

    /// A store that differs counts as damage, because a recovery would copy it to every member of the new cluster.
    private void readVerdicts(Verdicts verdicts) {
        Verdicts.Kind differs = Verdicts.Kind.STATE_DIFFERS;
        if (verdicts.has(differs)) {
            throw new StorageException(StorageFault.CORRUPT,
                    verdicts.describe(differs) + " (if no other copy exists, delete that file to accept the wrong data)",
                    "Use another member's directory, or restore a backup.", new Damage(verdicts.path(differs), 0, 1, Damage.UNKNOWN), null);
        }
        Stream.of(Verdicts.Kind.values()).filter(verdicts::has).map(verdicts::describe).forEach(notes::add);
    }

    private void readLog() throws IOException {
        List<SegmentFile> files = LogScan.segmentFiles(wal);
        if (files.isEmpty()) {
            throw StorageException.corrupt(new Damage(wal.path(""), 0, 1, Damage.UNKNOWN),
                    "the directory was in use, but contains no segment");
        }
        LogScan.SegmentEnd tail = scan.run(files, identity);
        try {
            for (SegmentReader.Batch batch : tail.unconfirmed()) {
                log.apply(batch.records(), batch.offsets());
            }
        } catch (BadBytesException e) {
            throw corruptEnd(tail, e.offset(), String.valueOf(e.getMessage()));
        }
        if (log.hardState().commit() > log.last()) {
            throw corruptEnd(tail, tail.end().offset(), "commit " + log.hardState().commit() + " is beyond the last entry " + log.last());
        }
        if (tail.isTorn()) {
            notes.add("ignored an unfinished write at the end of " + tail.segment().path() + ", which was never acknowledged");
        }
    }

    private StorageException corruptEnd(LogScan.SegmentEnd tail, long offset, String problem) {
        return StorageException.corrupt(new Damage(tail.segment().path(), offset, log.last() + 1, Damage.UNKNOWN), problem);
    }

    private static List<SnapshotFile> newestFirst(Disk snapshots) throws IOException {
        return snapshots.list().stream().filter(f -> f.name().endsWith(SnapshotFormat.SUFFIX))
                .map(f -> new SnapshotFile(f.name(), f.sizeBytes())).sorted(Comparator.comparingLong(SnapshotFile::index).reversed())
                .toList();
    }

    private void chooseSnapshot() throws IOException {
        for (SnapshotFile file : newestFirst(snapshots)) {
            SnapshotMetadata metadata = metadataIfUsable(file);
            if (metadata != null) {
                snapshot = metadata;
                snapshotFile = file.name();
                return;
            }
        }
        if (log.base() > 0) {
            throw StorageException.corrupt(new Damage(wal.path(""), 0, 1, log.base()),
                    "the log starts at index " + (log.base() + 1) + ", but no usable snapshot covers the earlier entries");
        }
    }

    /// Returns null if the snapshot must not be used.
    private @Nullable SnapshotMetadata metadataIfUsable(SnapshotFile file) throws IOException {
        try (DiskFile opened = snapshots.open(file.name(), Disk.OpenMode.READ)) {
            SnapshotCursor cursor = new SnapshotCursor(opened, identity.clusterId());
            SnapshotMetadata metadata = cursor.metadata();
            if (!file.name().equals(SnapshotFormat.name(metadata, SnapshotFormat.source(file.name())))) {
                throw new BadBytesException(0, "the file name does not match the snapshot's index " + metadata.index());
            }
            if (log.term(metadata.index()) != metadata.term()) {
                requireHarmlessMismatch(file, metadata);
                return null;
            }
            cursor.drain();
            return metadata;
        } catch (BadBytesException e) {
            notes.add("snapshot " + snapshots.path(file.name()) + " is damaged at offset " + e.offset() + " and is ignored: "
                    + e.getMessage());
            return null;
        }
    }

    /// A snapshot that does not match the log is harmless if it is outdated, or if it was received but never installed.
    private void requireHarmlessMismatch(SnapshotFile file, SnapshotMetadata metadata) {
        if (metadata.index() < log.base() || SnapshotFormat.source(file.name()) == SnapshotSource.RECEIVED) {
            return;
        }
        throw StorageException.corrupt(
                new Damage(snapshots.path(file.name()), 0, log.last() + 1, Math.max(metadata.index(), log.last() + 1)),
                "this member took a snapshot of index " + metadata.index() + " in term " + metadata.term() + ", but its log ends at "
                        + log.last());
    }

    public Identity identity() {
        return identity;
    }

    /// The hard state. Its commit index is at least the snapshot's index.
    public HardState hardState() {
        HardState state = log.hardState();
        return new HardState(state.term(), state.vote(), Math.max(state.commit(), snapshot.index()));
    }

    /// The newest usable snapshot, [SnapshotMetadata#EMPTY] if there is none.
    public SnapshotMetadata snapshot() {
        return snapshot;
    }

    /// The first index in the log; the last index + 1 if the log is empty.
    public long firstIndex() {
        return log.base() + 1;
    }

    public long lastIndex() {
        return log.last();
    }

    /// See [dev.raftd.raft.Storage#term].
    public long term(long index) {
        return log.term(index);
    }

    /// One sentence for each problem that the member would repair or ignore at startup, and for each verdict.
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /// Passes the existing entries `from <= index <= to` to a consumer, in order.
    ///
    /// @throws StorageException IO
    public void entries(long from, long to, Consumer<Entry> consumer) {
        placedEntries(from, to, (entry, _, _) -> consumer.accept(entry));
    }

    /// Like [#entries], with the position of each entry.
    public void placedEntries(long from, long to, PlacedEntryVisitor visitor) {
        new LogReads(log).visit(Math.max(from, firstIndex()), Math.min(to, lastIndex()) + 1, (entry, segment, offset) -> {
            visitor.entry(entry, SourceFile.plain(segment.file(), segment.path()), RecordFormat.entryData(offset));
            return true;
        });
    }

    /// The newest usable snapshot, which must exist. It stays open as long as the member.
    ///
    /// @throws StorageException CORRUPT, IO
    public SourceFile snapshotSource() {
        try {
            if (openSnapshot == null) {
                openSnapshot = snapshots.open(snapshotFile, Disk.OpenMode.READ);
            }
            return SourceFile.snapshot(openSnapshot, snapshots.path(snapshotFile));
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + snapshots.path(snapshotFile));
        }
    }

    /// Passes the verified content of the newest usable snapshot to a visitor. The snapshot must exist.
    ///
    /// @throws StorageException CORRUPT, IO
    public <E extends Exception> void snapshotContent(ContentVisitor<E> visitor) throws E {
        readContent(snapshots, snapshotFile, identity, visitor, () -> false);
    }

    /// Passes the content of the newest snapshot file, if there is one, to a visitor until that has enough. Takes no lock, and does not
    /// check whether the file fits the log.
    ///
    /// @throws StorageException CORRUPT, NEWER_FORMAT, IO
    public static <E extends Exception> void readNewestSnapshot(Disk root, ContentVisitor<E> visitor, BooleanSupplier hasEnough) throws E {
        Identity identity = DataDir.identityOf(root);
        Disk snapshots;
        List<SnapshotFile> files;
        try {
            snapshots = root.directory(DataDir.SNAPSHOTS);
            files = newestFirst(snapshots);
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + root.path(DataDir.SNAPSHOTS));
        }
        if (identity != null && !files.isEmpty()) {
            readContent(snapshots, files.getFirst().name(), identity, visitor, hasEnough);
        }
    }

    private static <E extends Exception> void readContent(Disk snapshots, String name, Identity identity, ContentVisitor<E> visitor,
            BooleanSupplier hasEnough) throws E {
        try (DiskFile file = snapshots.open(name, Disk.OpenMode.READ)) {
            SnapshotCursor cursor = new SnapshotCursor(file, identity.clusterId());
            for (ByteBuffer chunk = cursor.next(); chunk != null && !hasEnough.getAsBoolean(); chunk = cursor.next()) {
                byte[] piece = new byte[chunk.remaining()];
                chunk.get(piece);
                visitor.content(piece);
            }
        } catch (BadBytesException e) {
            throw StorageException.corrupt(new Damage(snapshots.path(name), e.offset(), 1, SnapshotFormat.index(name)),
                    String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + snapshots.path(name));
        }
    }

    @Override
    public void close() {
        scan.close();
        try (lock) {
            if (openSnapshot != null) {
                openSnapshot.close();
            }
        } catch (IOException e) {
            LOG.warn("cannot close the directory: {}", e.getMessage());
        }
    }
}
