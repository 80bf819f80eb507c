package dev.raftd.server.lifecycle.archive;

import dev.raftd.Invariant;
import dev.raftd.backup.BackupReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Lets a [BackupReader] read a stream. It reads the start of the header twice, and everything else once and in order.
public final class StreamBytes implements BackupReader.ByteSource {
    private static final int REREAD_BYTES_MAX = 1 << 10;

    private final InputStream in;
    private long position;

    public StreamBytes(InputStream in) {
        this.in = new BufferedInputStream(in);
        this.in.mark(REREAD_BYTES_MAX);
    }

    @Override
    public int read(ByteBuffer buffer, long offset) throws IOException {
        if (offset == 0) {
            in.reset();
            position = 0;
        }
        Invariant.check(offset == position, "a stream at offset %d cannot be read at offset %d", position, offset);
        int count = in.read(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
        if (count > 0) {
            buffer.position(buffer.position() + count);
            position += count;
        }
        return count;
    }
}
