package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.store.log.LogScan.SegmentFile;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Derives the index range of a missing or damaged segment from its neighbours. Changes nothing.
final class MissingSegment {
    private final Disk disk;

    MissingSegment(Disk disk) {
        this.disk = disk;
    }

    /// The first index that the segment after `before` may have contained.
    ///
    /// @param before null if there is none; then the result is 1
    long first(@Nullable SegmentFile before) throws IOException {
        if (before == null) {
            return 1;
        }
        try (DiskFile file = disk.open(before.name(), Disk.OpenMode.READ)) {
            SegmentHeader header = SegmentReader.readHeader(file, before.sequence());
            IndexRange range = new IndexRange(header);
            long sizeBytes = file.size();
            new SegmentReader(file, header, sizeBytes).walk(sizeBytes, range);
            return range.firstAffected();
        } catch (BadBytesException e) {
            return 1;
        } catch (DiskException e) {
            return unknownIfMissing(e, 1);
        }
    }

    /// The last index that the segment before `next` may have contained, at least `first`.
    ///
    /// @param next null if there is none; then the result is [Damage#UNKNOWN]
    long last(@Nullable SegmentFile next, long first) throws IOException {
        if (next == null) {
            return Damage.UNKNOWN;
        }
        try (DiskFile file = disk.open(next.name(), Disk.OpenMode.READ)) {
            return Math.max(first, SegmentReader.readHeader(file, next.sequence()).before().index());
        } catch (BadBytesException e) {
            return Damage.UNKNOWN;
        } catch (DiskException e) {
            return unknownIfMissing(e, Damage.UNKNOWN);
        }
    }

    /// If the member is running, it may have released the segment in the meantime.
    private static long unknownIfMissing(DiskException e, long unknown) throws DiskException {
        if (e.kind() != DiskException.DiskFaultKind.MISSING) {
            throw e;
        }
        return unknown;
    }

    /// Describes the damage for an unreadable segment between `before` and `next`.
    Damage damage(String path, @Nullable SegmentFile before, @Nullable SegmentFile next) throws IOException {
        long first = first(before);
        return new Damage(path, 0, first, last(next, first));
    }
}
