package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A small file whose contents are replaced atomically and durably. Its space is preallocated, so it can be written on a full disk.
/// Confined to one thread at a time.
///
///     slot 0, slot 1        written alternately, so that a crash can only damage the outdated one
///     slot                  checksum 4, length 4, sequence 8, content, padding to a multiple of 4 KiB; the checksum includes the position
///
/// The content is in the valid slot with the higher sequence number. If the previous process failed to sync that slot, the content may
/// exist only in the page cache. The file is therefore rewritten when it is opened, unless the disk is full.
public final class SmallFile implements AutoCloseable {
    private static final int HEADER_BYTES = 16;
    private static final int CHECKSUMMED_FROM = 4;
    /// Slots are aligned to the largest sector size, so that a write to one cannot damage the other.
    private static final int SECTOR_BYTES_MAX = 4096;

    private record NumberedContent(long sequence, byte[] bytes) {}

    private final Disk disk;
    private final String name;
    private final int slotBytes;
    private final PositionChecksum checksum;
    private final DiskFile file;
    private NumberedContent content;

    private SmallFile(Disk disk, String name, int slotBytes, long clusterId, DiskFile file) throws IOException {
        this.disk = disk;
        this.name = name;
        this.slotBytes = slotBytes;
        this.file = file;
        checksum = new PositionChecksum(clusterId);
        content = newest();
    }

    /// Opens the file; creates it durably with `initial` as content if it does not exist.
    ///
    /// @param clusterId part of the checksum
    /// @param bytesMax  maximum size of the content
    static SmallFile open(Disk disk, String name, long clusterId, int bytesMax, byte[] initial) throws IOException {
        int slotBytes = Math.ceilDiv(HEADER_BYTES + bytesMax, SECTOR_BYTES_MAX) * SECTOR_BYTES_MAX;
        if (disk.list().stream().noneMatch(f -> f.name().equals(name))) {
            create(disk, name, clusterId, slotBytes, new NumberedContent(0, initial));
        }
        boolean rewritten;
        try (SmallFile found = openExisting(disk, name, slotBytes, clusterId)) {
            rewritten = rewrite(disk, name, clusterId, slotBytes, found.content);
        }
        SmallFile file = openExisting(disk, name, slotBytes, clusterId);
        if (!rewritten) {
            // a killed process may have left a slot unsynced; make it durable before the other one is overwritten
            file.file.sync();
        }
        return file;
    }

    /// Returns the content without changing the file.
    static byte[] contentOf(Disk disk, String name, long clusterId, int bytesMax) throws IOException {
        int slotBytes = Math.ceilDiv(HEADER_BYTES + bytesMax, SECTOR_BYTES_MAX) * SECTOR_BYTES_MAX;
        try (DiskFile file = disk.open(name, Disk.OpenMode.READ)) {
            return new SmallFile(disk, name, slotBytes, clusterId, file).content();
        }
    }

    /// @return false if there is no space
    private static boolean rewrite(Disk disk, String name, long clusterId, int slotBytes, NumberedContent content) throws IOException {
        try {
            create(disk, name, clusterId, slotBytes, content);
            return true;
        } catch (DiskException e) {
            if (!DiskException.isNoSpace(e)) {
                throw e;
            }
            DiskIo.discard(disk, name + DiskIo.TEMPORARY_SUFFIX);
            return false;
        }
    }

    private static SmallFile openExisting(Disk disk, String name, int slotBytes, long clusterId) throws IOException {
        DiskFile file = disk.open(name, Disk.OpenMode.WRITE);
        try {
            return new SmallFile(disk, name, slotBytes, clusterId, file);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    private static void create(Disk disk, String name, long clusterId, int slotBytes, NumberedContent content) throws IOException {
        String temporary = name + DiskIo.TEMPORARY_SUFFIX;
        try (DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE)) {
            ByteBuffer slots = ByteBuffer.allocate(2 * slotBytes);
            int slot = (int) (content.sequence & 1);
            slots.put(slot * slotBytes, encode(new PositionChecksum(clusterId), slot, content), 0, HEADER_BYTES + content.bytes.length);
            DiskIo.write(file, slots, 0);
            file.sync();
        }
        disk.rename(temporary, name);
        DiskIo.syncDirectory(disk);
    }

    private NumberedContent newest() throws IOException {
        NumberedContent first = read(0);
        NumberedContent second = read(1);
        if (first == null && second == null) {
            throw StorageException.corrupt(new Damage(disk.path(name), 0, 0, Damage.UNKNOWN), "both copies of its contents are invalid");
        }
        return second == null || first != null && first.sequence > second.sequence ? first : second;
    }

    private @Nullable NumberedContent read(int slot) throws IOException {
        ByteBuffer in = ByteBuffer.allocate(slotBytes);
        long offset = (long) slot * slotBytes;
        if (DiskIo.read(file, in, offset) < slotBytes) {
            return null;
        }
        int length = in.getInt(4);
        long sequence = in.getLong(8);
        boolean plausible = length >= 0 && length <= slotBytes - HEADER_BYTES && (sequence & 1) == slot;
        if (!plausible || in.getInt(0) != checksum.at(slot, sequence).add(in, CHECKSUMMED_FROM, HEADER_BYTES + length).value()) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.get(HEADER_BYTES, bytes);
        return new NumberedContent(sequence, bytes);
    }

    private static ByteBuffer encode(PositionChecksum checksum, int slot, NumberedContent content) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + content.bytes.length);
        out.putInt(0).putInt(content.bytes.length).putLong(content.sequence).put(content.bytes);
        return out.putInt(0, checksum.at(slot, content.sequence).add(out, CHECKSUMMED_FROM, out.capacity()).value()).flip();
    }

    public byte[] content() {
        return content.bytes.clone();
    }

    /// Replaces the contents durably. After a failure the file must not be used until the next startup, because its contents on disk are
    /// unknown.
    ///
    /// @throws StorageException IO
    public void replace(byte[] bytes) {
        NumberedContent next = new NumberedContent(content.sequence + 1, bytes.clone());
        int slot = (int) (next.sequence & 1);
        if (bytes.length > slotBytes - HEADER_BYTES) {
            throw new IllegalArgumentException(bytes.length + " bytes exceed the size of " + name);
        }
        try {
            DiskIo.write(file, encode(checksum, slot, next), (long) slot * slotBytes);
            file.sync();
            content = next;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write " + disk.path(name));
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot close " + disk.path(name));
        }
    }
}
