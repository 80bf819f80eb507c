package dev.raftd.server.base.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// File helpers. Reads and writes loop until the whole buffer is transferred.
public final class DiskIo {
    /// Linux caches a file in pages as large as the writes that filled it. Small writes to a 1 MiB page then take 50% more CPU time.
    public static final String TEMPORARY_SUFFIX = ".tmp";
    private static final int ZERO_CHUNK_BYTES = 16 << 10;
    /// Large files are synced in pieces of this size, because syncing 100 MiB at once stalls the log for about 300 ms.
    public static final int SYNC_BYTES = 2 << 20;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(ZERO_CHUNK_BYTES).asReadOnlyBuffer();

    /// Writes the remaining bytes at `offset`; returns the position after them.
    public static long write(DiskFile file, ByteBuffer bytes, long offset) throws IOException {
        long at = offset;
        while (bytes.hasRemaining()) {
            at += file.write(bytes, at);
        }
        return at;
    }

    /// Writes actual zeros, so that the space is allocated.
    public static void writeZeros(DiskFile file, long from, long to) throws IOException {
        for (long at = from; at < to;) {
            at = write(file, ZEROS.duplicate().limit((int) Math.min(ZERO_CHUNK_BYTES, to - at)), at);
        }
    }

    /// Fills the buffer from `offset`; returns the number of bytes, which falls short only at the end of the file.
    public static int read(DiskFile file, ByteBuffer into, long offset) throws IOException {
        int start = into.position();
        while (into.hasRemaining()) {
            if (file.read(into, offset + into.position() - start) < 0) {
                break;
            }
        }
        return into.position() - start;
    }

    /// Makes the name of a new file durable. After an error, the name may or may not survive a crash. The error is therefore
    /// never reported as NO_SPACE, which callers take to mean that nothing has changed.
    public static void syncDirectory(Disk disk) throws IOException {
        try {
            disk.sync();
        } catch (DiskException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Copies a file durably. It gets its name in the other directory only when it is complete.
    static void copy(Disk from, String name, Disk to) throws IOException {
        String temporary = name + TEMPORARY_SUFFIX;
        try (DiskFile in = from.open(name, Disk.OpenMode.READ); DiskFile out = to.open(temporary, Disk.OpenMode.CREATE)) {
            ByteBuffer buffer = ByteBuffer.allocate(ZERO_CHUNK_BYTES);
            for (long at = 0; read(in, buffer.clear(), at) > 0;) {
                at = write(out, buffer.flip(), at);
            }
            out.sync();
        }
        to.rename(temporary, name);
        to.sync();
    }

    /// Deletes an unfinished file if it exists.
    public static void discard(Disk disk, String name) throws IOException {
        try {
            disk.delete(name);
        } catch (DiskException e) {
            if (!DiskException.isMissing(e)) {
                throw e;
            }
        }
    }

    /// The files of a directory that may not exist.
    public static List<Disk.FileSize> listIfExists(Disk disk) throws IOException {
        try {
            return disk.list();
        } catch (DiskException e) {
            if (!DiskException.isMissing(e)) {
                throw e;
            }
            return List.of();
        }
    }

    private DiskIo() {}
}
