package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, names, recycles and deletes segment files.
///
///     (nothing) ── zeros, sync ──> N.tmp ───────── header, first batch, sync, rename, directory sync ─────────> N.wal
///                                                                                                                 │ released: rename,
///                     S.spare ── (the same) ──> N.wal            S.spare <── or deleted: too many, other size ────┘ directory sync
///
/// The directory is synced before a spare is overwritten; otherwise a crash could restore its old name with the new contents. Thread-safe:
/// a thread other than the log writer may create spares.
final class SegmentFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);

    private static final String NEW_PREFIX = "new-";
    private static final long SMALL_BYTES = 64 << 10;
    private static final long FIRST_BYTES = 4 << 20;
    private static final Pattern NEW_SPARE = Pattern.compile(NEW_PREFIX + "([0-9]{1,18})" + Pattern.quote(SegmentFormat.SPARE_SUFFIX));

    /// Why a segment is needed, which determines the space it may use.
    enum Purpose {
        /// Normal operation. Leaves the last spare and the reserved space untouched, so that they remain available on a full disk.
        WRITE,
        /// Opening the log. May use the last spare, so that a member can start on a full disk.
        START,
        /// Writing votes and snapshot records on a full disk. May use reserved space.
        FULL_DISK,
        /// Opening the log when there is no space for a regular segment. May use reserved space, too.
        START_SMALL;

        boolean mayUseReserve() {
            return this == FULL_DISK || this == START_SMALL;
        }

        boolean isStart() {
            return this == START || this == START_SMALL;
        }
    }

    private final Disk disk;
    private final LogConfig config;
    private final SpaceReserve reserve;
    private final Deque<String> spares = new ArrayDeque<>();
    private long nextSpareNumber;

    SegmentFiles(Disk disk, LogConfig config, SpaceReserve reserve) {
        this.disk = disk;
        this.config = config;
        this.reserve = reserve;
    }

    Disk disk() {
        return disk;
    }

    /// The size of a segment whose first batch takes `batchBytes`, including its marks.
    long sizeFor(long batchBytes) {
        return Math.max(config.segmentBytes(), SegmentFormat.HEADER_BYTES + batchBytes + SegmentFormat.MARKS_BYTES);
    }

    /// The size of a new log's first segment. It is small, because the first startup has to wait until it is written.
    long firstSize() {
        return Math.min(FIRST_BYTES, config.segmentBytes());
    }

    /// The size of a segment that holds little more than one batch, used when a regular segment does not fit on the disk.
    long smallSizeFor(long batchBytes) {
        long neededBytes = SegmentFormat.HEADER_BYTES + batchBytes + SegmentFormat.MARKS_BYTES;
        return Math.max(Math.min(SMALL_BYTES, config.segmentBytes()), neededBytes);
    }

    SpaceReserve reserve() {
        return reserve;
    }

    /// Whether a segment or spare can be created without touching the reserved space. If the free space is unknown, returns true.
    private boolean hasRoom(long sizeBytes) {
        long freeBytes = disk.freeBytes();
        return freeBytes <= 0 || freeBytes >= sizeBytes + reserve.missingBytes();
    }

    /// Adds an existing file to the spares, such as one left by a previous process.
    void adoptSpare(String name) {
        synchronized (spares) {
            spares.add(name);
            Matcher createdName = NEW_SPARE.matcher(name);
            if (createdName.matches()) {
                nextSpareNumber = Math.max(nextSpareNumber, Long.parseLong(createdName.group(1)) + 1);
            }
        }
    }

    int spareCount() {
        synchronized (spares) {
            return spares.size();
        }
    }

    int sparesMax() {
        return config.sparesMax();
    }

    int segmentBytes() {
        return config.segmentBytes();
    }

    private @Nullable String takeSpare(long sizeBytes, Purpose purpose) throws IOException {
        boolean mayTakeLast = purpose == Purpose.START || disk.freeBytes() >= config.segmentBytes() + reserve.missingBytes();
        synchronized (spares) {
            // an administrator may have deleted some to free space
            for (String spare : List.copyOf(spares)) {
                if (disk.fileKey(spare) == null) {
                    spares.remove(spare);
                }
            }
            boolean mayTake = !purpose.mayUseReserve() && sizeBytes == config.segmentBytes() && (mayTakeLast || spares.size() > 1);
            return mayTake ? spares.poll() : null;
        }
    }

    /// Creates a segment and makes its contents and its final name durable.
    ///
    /// @param firstBatch output of [BatchEncoder], including the trailing zeros
    /// @throws DiskException NO_SPACE: nothing has changed
    Segment create(SegmentHeader header, ByteBuffer firstBatch, Purpose purpose) throws IOException {
        String name = SegmentFormat.segmentName(header.sequence());
        String spare = takeSpare(header.sizeBytes(), purpose);
        if (spare == null && !purpose.mayUseReserve()) {
            requireRoom(header.sizeBytes());
        }
        String temporary = spare != null ? spare : SegmentFormat.digits(header.sequence()) + DiskIo.TEMPORARY_SUFFIX;
        DiskFile file = disk.open(temporary, spare != null ? Disk.OpenMode.WRITE : Disk.OpenMode.CREATE);
        try {
            if (spare == null) {
                DiskIo.writeZeros(file, 0, header.sizeBytes());
            }
            writeHeaderAndFirstBatch(file, header, firstBatch);
            file.sync();
            disk.rename(temporary, name);
        } catch (IOException e) {
            abandon(file, temporary);
            throw e;
        }
        DiskIo.syncDirectory(disk);
        LOG.debug("created segment {} after index {}", name, header.before().index());
        return new Segment(header, file, disk.path(name));
    }

    /// The space that the next segment needs: 0 if there is a spare besides the last one.
    long bytesForNextSegment() {
        return spareCount() > 1 ? 0 : config.segmentBytes();
    }

    private void requireRoom(long sizeBytes) throws DiskException {
        if (!hasRoom(sizeBytes)) {
            throw new DiskException(DiskException.DiskFaultKind.NO_SPACE,
                    "a segment needs " + sizeBytes + " bytes, but " + disk.freeBytes() + " are free, and " + reserve.missingBytes()
                            + " are reserved for votes and snapshots");
        }
    }

    private static void writeHeaderAndFirstBatch(DiskFile file, SegmentHeader header, ByteBuffer firstBatch) throws IOException {
        ByteBuffer sector = ByteBuffer.allocate(SegmentFormat.HEADER_BYTES);
        header.encode(sector);
        long at = DiskIo.write(file, sector.flip(), 0);
        DiskIo.write(file, firstBatch, at);
    }

    private void abandon(DiskFile file, String name) {
        try {
            file.close();
            disk.delete(name);
        } catch (IOException e) {
            LOG.warn("cannot delete the unfinished file {}: {}", disk.path(name), e.getMessage());
        }
    }

    /// Releases segment files, oldest first, and makes each step durable before the next, because a crash must not leave a gap in the
    /// sequence. Files with readers are deleted instead of reused.
    ///
    /// @param hasReaders whether a segment still has readers
    void release(List<Segment> released, Predicate<Segment> hasReaders) throws IOException {
        for (Segment segment : released) {
            release(segment, hasReaders.test(segment));
        }
    }

    private void release(Segment segment, boolean hasReader) throws IOException {
        String name = SegmentFormat.segmentName(segment.sequence());
        boolean reuse = !hasReader && isReusable(segment);
        if (!hasReader) {
            segment.file().close();
        }
        if (!reuse) {
            disk.delete(name);
            disk.sync();
            return;
        }
        String spare = SegmentFormat.digits(segment.sequence()) + SegmentFormat.SPARE_SUFFIX;
        disk.rename(name, spare);
        disk.sync();
        adoptSpare(spare);
    }

    private boolean isReusable(Segment segment) throws IOException {
        return segment.header().sizeBytes() == config.segmentBytes() && segment.file().size() == config.segmentBytes()
                && spareCount() < config.sparesMax();
    }

    /// Creates another spare filled with zeros.
    ///
    /// @throws DiskException NO_SPACE: nothing has changed
    void makeSpare(Pacer pacer) throws IOException {
        requireRoom(config.segmentBytes());
        String baseName;
        synchronized (spares) {
            baseName = NEW_PREFIX + nextSpareNumber++;
        }
        String temporary = baseName + DiskIo.TEMPORARY_SUFFIX;
        String name = baseName + SegmentFormat.SPARE_SUFFIX;
        DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE);
        try {
            pacer.preallocate(file, config.segmentBytes());
            disk.rename(temporary, name);
        } catch (IOException e) {
            abandon(file, temporary);
            throw e;
        }
        file.close();
        DiskIo.syncDirectory(disk);
        adoptSpare(name);
    }
}
