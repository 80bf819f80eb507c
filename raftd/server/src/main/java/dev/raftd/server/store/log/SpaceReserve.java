package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Disk space reserved by a file of random bytes; a file system that compresses would store almost nothing for zeros. When the disk is full,
/// the file is deleted so that votes can be written, snapshots taken and old segments released. The file is recreated once there is enough
/// space for both the reserve and the log.
///
///     held ── disk full: file deleted ──> missing ── enough space: write, sync, rename ──> held
///
/// While the file is missing, its space still counts as used, so that new entries do not consume it. Thread-safe.
final class SpaceReserve {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReserve.class);
    private static final String NAME = "reserve";
    private static final String TEMPORARY_NAME = NAME + DiskIo.TEMPORARY_SUFFIX;
    /// Not below the unit in which btrfs and ZFS usually compress, so repeating these bytes saves them nothing.
    private static final int PATTERN_BYTES = 1 << 20;
    private static final int PAGE_BYTES = 4 << 10;

    private final Disk root;
    private final long sizeBytes;
    private volatile boolean held;

    private SpaceReserve(Disk root, long sizeBytes) {
        this.root = root;
        this.sizeBytes = sizeBytes;
    }

    /// A reserve of size 0.
    static SpaceReserve none(Disk root) {
        return new SpaceReserve(root, 0);
    }

    /// Adopts the reserve file left by a previous process, or deletes the file if it has a different size.
    ///
    /// @param sizeBytes 0 for none
    static SpaceReserve open(Disk root, long sizeBytes) throws IOException {
        SpaceReserve reserve = new SpaceReserve(root, sizeBytes);
        for (Disk.FileSize file : root.list()) {
            if (file.name().equals(NAME) && sizeBytes > 0 && file.sizeBytes() == sizeBytes) {
                reserve.held = true;
            } else if (file.name().equals(NAME) || file.name().equals(TEMPORARY_NAME)) {
                root.delete(file.name());
            }
        }
        if (reserve.held && !isRandom(root)) {
            // at once, because later it would also need room for a segment
            root.delete(NAME);
            reserve.held = false;
            reserve.allocate();
        }
        return reserve;
    }

    /// A reserve of zeros may take no space. The file holds no data, so an unreadable one is replaced, too.
    private static boolean isRandom(Disk root) {
        ByteBuffer start = ByteBuffer.allocate(Long.BYTES);
        try (DiskFile file = root.open(NAME, Disk.OpenMode.READ)) {
            DiskIo.read(file, start, 0);
            return start.getLong(0) != 0;
        } catch (IOException e) {
            return false;
        }
    }

    /// Free space that must not be used because it belongs to the missing reserve.
    long missingBytes() {
        return held ? 0 : sizeBytes;
    }

    long heldBytes() {
        return held ? sizeBytes : 0;
    }

    /// True if the reserve is missing and there is enough space to create it.
    ///
    /// @param otherBytes space that must remain free afterwards
    boolean shouldAllocate(long otherBytes) {
        return missingBytes() > 0 && root.freeBytes() >= sizeBytes + otherBytes;
    }

    /// Deletes the file to free its space. Returns false if it does not exist.
    synchronized boolean release() {
        if (!held) {
            return false;
        }
        held = false;
        try {
            root.delete(NAME);
            LOG.warn("the disk is full; released {} reserved bytes by deleting {}", sizeBytes, root.path(NAME));
            return true;
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", root.path(NAME), e.getMessage());
            return false;
        }
    }

    /// Creates the file. Returns false if the disk is full.
    ///
    /// @throws IOException for any other failure
    synchronized boolean allocate() throws IOException {
        if (held) {
            return true;
        }
        try (DiskFile file = root.open(TEMPORARY_NAME, Disk.OpenMode.CREATE)) {
            fill(file);
            file.sync();
            root.rename(TEMPORARY_NAME, NAME);
            root.sync();
        } catch (DiskException e) {
            DiskIo.discard(root, TEMPORARY_NAME);
            if (DiskException.isNoSpace(e)) {
                return false;
            }
            throw e;
        }
        held = true;
        LOG.debug("reserved {} bytes in {}", sizeBytes, root.path(NAME));
        return true;
    }

    /// Each page differs from all others, because a file system may also store equal pages only once.
    private void fill(DiskFile file) throws IOException {
        SplittableRandom random = new SplittableRandom(root.path(NAME).hashCode());
        ByteBuffer pattern = ByteBuffer.allocate(Math.clamp(sizeBytes, Long.BYTES, PATTERN_BYTES));
        random.nextBytes(pattern.array());
        for (long at = 0; at < sizeBytes;) {
            for (int page = 0; page + Long.BYTES <= pattern.capacity(); page += PAGE_BYTES) {
                pattern.putLong(page, random.nextLong());
            }
            at = DiskIo.write(file, pattern.slice(0, (int) Math.min(pattern.capacity(), sizeBytes - at)), at);
        }
    }
}
