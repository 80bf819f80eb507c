package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A sliding in-memory window over a file. Confined to one thread.
final class FileWindow {
    private static final int BYTES = 256 << 10;

    private final DiskFile file;
    private final long sizeBytes;
    private ByteBuffer buffer;
    private long start;

    /// @param sizeBytes the logical end of the file
    FileWindow(DiskFile file, long sizeBytes) {
        this.file = file;
        this.sizeBytes = sizeBytes;
        this.buffer = ByteBuffer.allocate((int) Math.min(BYTES, Math.max(sizeBytes, 1))).limit(0);
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /// The buffer that positions returned by [#at] refer to.
    ByteBuffer buffer() {
        return buffer;
    }

    /// The position in [#buffer] of the byte at `offset`. The buffer contains at least `bytes` bytes from there on, or fewer at the end of
    /// the file.
    int at(long offset, int bytes) throws IOException {
        int wanted = (int) Math.max(0, Math.min(bytes, sizeBytes - offset));
        if (offset < start || offset + wanted > start + buffer.limit()) {
            load(offset, wanted);
        }
        return (int) (offset - start);
    }

    private void load(long offset, int bytes) throws IOException {
        // After a large part, only the next header is read ahead. More would be read again with the next large part.
        int loaded = Math.clamp(sizeBytes - offset, 0, bytes > BYTES / 2 ? bytes + SegmentFormat.SECTOR_BYTES : BYTES);
        if (loaded > buffer.capacity()) {
            buffer = ByteBuffer.allocate(loaded);
        }
        start = offset;
        buffer.clear().limit(loaded);
        while (buffer.hasRemaining()) {
            if (file.read(buffer, start + buffer.position()) < 0) {
                break;
            }
        }
        buffer.flip();
    }

    /// True if the sector that starts at `offset` contains only zeros.
    boolean isZeroSector(long offset) throws IOException {
        return isZero(offset, SegmentFormat.SECTOR_BYTES);
    }

    boolean isZero(long offset, int bytes) throws IOException {
        int from = at(offset, bytes);
        int to = (int) Math.min(from + (long) bytes, buffer.limit());
        for (int i = from; i < to; i++) {
            if (buffer.get(i) != 0) {
                return false;
            }
        }
        return true;
    }
}
