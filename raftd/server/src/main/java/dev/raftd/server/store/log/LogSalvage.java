package dev.raftd.server.store.log;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Reads every valid record and snapshot of a data directory, also after damage. A record's checksum covers its position, so a record is
/// found even if its batch or segment has no valid header. Changes nothing. Confined to one thread.
@NullMarked
public final class LogSalvage implements AutoCloseable {
    /// Replacing an entry takes a truncation and a new entry, so fewer unreadable bytes cannot hide that.
    public static final int REPLACEMENT_BYTES_MIN = RecordFormat.sizeOf(new LogRecord.Truncated(0, 0))
            + RecordFormat.sizeOf(new Entry(0, 0, EntryType.NORMAL, new byte[0]));

    /// Receives the contents of a log in the order in which they were written.
    public interface SalvageVisitor {
        /// The records that follow do not continue the previous ones, because a segment may end with an abandoned write.
        void segment();

        /// A batch begins while the log ends at this index.
        void batch(long lastIndex);

        void record(LogRecord record);

        void unreadable(long bytes);

        /// The log had durable data after its last valid record.
        void endIsLost();
    }

    /// @param file its offsets are positions in the snapshot's content
    public record ValidSnapshot(SourceFile file, SnapshotMetadata metadata) {}

    private final Disk root;
    private final Identity identity;
    private final PositionChecksum checksum;
    private final List<DiskFile> opened = new ArrayList<>();

    /// @throws StorageException MISSING if the owner is unknown; NEWER_FORMAT
    public LogSalvage(Disk root) throws IOException {
        this.root = root;
        Identity stored = DataDir.identityUnlessDamaged(root);
        identity = stored != null ? stored : ownerOfSegments(root);
        checksum = new PositionChecksum(identity.clusterId());
    }

    /// Keeps the member from starting.
    ///
    /// @throws StorageException LOCKED
    public static Closeable lock(Disk root) throws IOException {
        return DataDir.lock(root);
    }

    private static Identity ownerOfSegments(Disk root) throws IOException {
        Disk wal = root.directory(DataDir.WAL);
        for (LogScan.SegmentFile segment : segments(wal)) {
            try (DiskFile file = wal.open(segment.name(), Disk.OpenMode.READ)) {
                SegmentHeader header = header(file, segment.sequence());
                if (header != null) {
                    return header.identity();
                }
            }
        }
        throw new StorageException(StorageException.StorageFault.MISSING, root.path("") + " holds no member's data",
                "Check the path. If its data was set aside, pass that subdirectory; if it is lost, omit it.");
    }

    private static List<LogScan.SegmentFile> segments(Disk wal) throws IOException {
        return DiskIo.listIfExists(wal).isEmpty() ? List.of() : LogScan.segmentFiles(wal);
    }

    private static @Nullable SegmentHeader header(DiskFile file, long sequence) throws IOException {
        try {
            return SegmentReader.readHeader(file, sequence);
        } catch (BadBytesException damaged) {
            return null;
        }
    }

    public Identity identity() {
        return identity;
    }

    /// The indexes of the snapshots that came from a leader, including damaged ones.
    public List<Long> receivedIndexes() throws IOException {
        return snapshotNames().stream().filter(name -> SnapshotFormat.source(name) == SnapshotFormat.SnapshotSource.RECEIVED)
                .map(SnapshotFormat::index).toList();
    }

    private List<String> snapshotNames() throws IOException {
        return DiskIo.listIfExists(root.directory(DataDir.SNAPSHOTS)).stream().map(Disk.FileSize::name)
                .filter(name -> name.endsWith(SnapshotFormat.SUFFIX)).sorted(Comparator.reverseOrder()).toList();
    }

    /// Returns null if there is none. The snapshots of a store that differs are wrong, but its log is not.
    ///
    /// @param notes receives a sentence for each ignored snapshot
    public @Nullable ValidSnapshot newestSnapshot(Consumer<String> notes) throws IOException {
        Verdicts verdicts = new Verdicts(root.directory(DataDir.WAL), SpaceReserve.none(root));
        if (verdicts.has(Verdicts.Kind.STATE_DIFFERS)) {
            notes.accept(verdicts.describe(Verdicts.Kind.STATE_DIFFERS) + ", so its snapshots are ignored");
            return null;
        }
        Disk snapshots = root.directory(DataDir.SNAPSHOTS);
        for (String name : snapshotNames()) {
            DiskFile file = open(snapshots, name);
            try {
                SnapshotCursor cursor = new SnapshotCursor(file, identity.clusterId());
                cursor.drain();
                return new ValidSnapshot(SourceFile.snapshot(file, snapshots.path(name)), cursor.metadata());
            } catch (BadBytesException e) {
                notes.accept(snapshots.path(name) + " is damaged at offset " + e.offset() + " and is ignored");
            }
        }
        return null;
    }

    /// @param entries also receives the entries that were replaced later; their segments stay open until [#close]
    public void read(SalvageVisitor visitor, StoppedMember.PlacedEntryVisitor entries) throws IOException {
        Disk wal = root.directory(DataDir.WAL);
        boolean isEndLost = false;
        for (LogScan.SegmentFile segment : segments(wal)) {
            SourceFile file = SourceFile.plain(open(wal, segment.name()), wal.path(segment.name()));
            SegmentHeader header = header(file.file(), segment.sequence());
            visitor.segment();
            if (header != null && header.identity().clusterId() == identity.clusterId()) {
                visitor.record(new LogRecord.Truncated(header.before().index(), header.before().term()));
                visitor.record(new LogRecord.HardStateSet(header.before().hardState()));
            }
            long end = scan(file, segment.sequence(), visitor, entries);
            long sizeBytes = file.file().size();
            isEndLost = header == null
                    ? end <= SegmentFormat.HEADER_BYTES
                    : end < header.initialEnd() || (sizeBytes < header.sizeBytes() && !endsWithZeros(file, end));
        }
        if (isEndLost) {
            visitor.endIsLost();
        }
    }

    /// A sector of zeros follows the last batch.
    private static boolean endsWithZeros(SourceFile segment, long end) throws IOException {
        long sizeBytes = segment.file().size();
        return end < sizeBytes && new FileWindow(segment.file(), sizeBytes).isZeroSector(end);
    }

    /// Returns the end of the valid data, or 0 if the segment says that another one follows.
    private long scan(SourceFile file, long sequence, SalvageVisitor visitor, StoppedMember.PlacedEntryVisitor entries) throws IOException {
        FileWindow window = new FileWindow(file.file(), file.file().size());
        long bodyEnd = 0;
        long validEnd = SegmentFormat.HEADER_BYTES;
        for (long offset = SegmentFormat.HEADER_BYTES; offset < window.sizeBytes();) {
            long boundary = SegmentFormat.alignToSector(offset);
            int at = window.at(offset, SegmentFormat.SECTOR_BYTES);
            BatchHeader batch = offset == boundary ? BatchHeader.decode(window.buffer(), at, checksum, sequence, offset) : null;
            LogRecord record = batch == null ? recordAt(window, sequence, offset) : null;
            if (batch != null) {
                visitor.batch(batch.beforeIndex());
                if (batch.durable().sequence() > sequence) {
                    return 0;
                }
                offset += BatchHeader.BYTES;
                bodyEnd = offset + batch.bodyBytes();
                validEnd = offset;
            } else if (offset < boundary && (offset == bodyEnd || (offset > bodyEnd && window.isZero(offset, (int) (boundary - offset))))) {
                // the padding of a batch; if its header is damaged, only the zeros show where it begins
                validEnd = validEnd == offset ? boundary : validEnd;
                offset = boundary;
            } else if (record != null) {
                visitor.record(record);
                if (record instanceof LogRecord.AppendedEntry(Entry entry)) {
                    entries.entry(entry, file, RecordFormat.entryData(offset));
                }
                offset += RecordFormat.sizeOf(record);
                validEnd = offset;
            } else {
                int bytes = offset == boundary && window.isZeroSector(offset) ? SegmentFormat.SECTOR_BYTES : SegmentFormat.RECORD_ALIGNMENT;
                visitor.unreadable(bytes);
                offset += bytes;
            }
        }
        return validEnd;
    }

    private @Nullable LogRecord recordAt(FileWindow window, long sequence, long offset) throws IOException {
        int at = window.at(offset, SegmentFormat.SECTOR_BYTES);
        if (!RecordFormat.isPlausible(window.buffer(), at, window.sizeBytes() - offset)) {
            return null;
        }
        at = window.at(offset, RecordFormat.end(0, RecordFormat.payloadBytes(window.buffer(), at)));
        try {
            return RecordFormat.decode(window.buffer(), at, window.buffer().limit(), checksum, sequence, offset,
                    RecordFormat.EntryData.COPY);
        } catch (BadBytesException damaged) {
            return null;
        }
    }

    private DiskFile open(Disk directory, String name) throws IOException {
        opened.add(directory.open(name, Disk.OpenMode.READ));
        return opened.getLast();
    }

    @Override
    public void close() throws IOException {
        for (DiskFile file : opened) {
            file.close();
        }
    }
}
