package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A backup, or a file of a stopped member, from which an offline command reads values. The caller owns the open file.
///
/// @param headerBytes for a snapshot, the position of its first chunk; 0 for any other file
public record SourceFile(DiskFile file, String path, long headerBytes) {
    /// A file whose offsets are positions in the file.
    public static SourceFile plain(DiskFile file, String path) {
        return new SourceFile(file, path, 0);
    }

    /// An empty file that has no name once it is open, so that even a killed process leaves no data behind.
    public static SourceFile temporary(Disk directory, String name) throws IOException {
        DiskFile created = directory.open(name, Disk.OpenMode.CREATE);
        try {
            directory.delete(name);
        } catch (IOException e) {
            created.close();
            throw e;
        }
        return plain(created, directory.path(name));
    }

    /// Writes to a temporary file, and returns the number of bytes.
    ///
    /// @throws StorageException NO_SPACE, IO
    public int write(byte[] bytes, long offset) {
        try {
            DiskIo.write(file, ByteBuffer.wrap(bytes), offset);
            return bytes.length;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write the temporary file " + path);
        }
    }

    /// @throws StorageException IO
    public void closeTemporary() {
        try {
            file.close();
        } catch (IOException e) {
            throw StorageException.of(e, "cannot close the temporary file " + path);
        }
    }

    /// A snapshot, whose offsets are positions in its content.
    ///
    /// @throws StorageException CORRUPT
    public static SourceFile snapshot(DiskFile file, String path) throws IOException {
        ByteBuffer fixed = ByteBuffer.allocate(SnapshotFormat.HEADER_FIXED_BYTES);
        DiskIo.read(file, fixed, 0);
        try {
            return new SourceFile(file, path, SnapshotFormat.headerBytes(fixed.flip()));
        } catch (BadBytesException e) {
            throw plain(file, path).changed(e.offset(), String.valueOf(e.getMessage()));
        }
    }

    /// Fills `into[at, at + size)` with the bytes at an offset. Verifies nothing.
    ///
    /// @throws StorageException CORRUPT if the file ends before; IO
    public void read(long offset, byte[] into, int at, int size) {
        try {
            ByteBuffer value = ByteBuffer.wrap(into, at, size);
            if (headerBytes == 0 ? DiskIo.read(file, value, offset) < size : !SnapshotValues.fill(file, headerBytes, value, offset)) {
                throw changed(offset, "the file ends inside a value");
            }
        } catch (IOException e) {
            throw StorageException.of(e, "cannot read " + path);
        }
    }

    /// The error for bytes that differ from what the command has read before.
    public StorageException changed(long offset, String problem) {
        long position = headerBytes == 0 ? offset : SnapshotValues.inFile(headerBytes, offset);
        return new StorageException(StorageFault.CORRUPT, path + " changed at offset " + position + " while it was read: " + problem,
                "Check the disk, stop any program that writes to the file, and run the command again.",
                new Damage(path, position, 1, Damage.UNKNOWN), null);
    }
}
