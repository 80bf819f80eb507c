package dev.raftd.server.protocol.admin;

import dev.raftd.server.protocol.http.StreamOutput;
import dev.raftd.server.protocol.http.Streaming;
import dev.raftd.server.replica.storage.Backup;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a snapshot file to one client.
///
///     event loop: client is ready ──> disk executor: read a piece ──> event loop: write it ──> …
///
/// Apart from the connection's unsent data, only one piece is in memory. The next piece is read once the client has received the previous
/// one. Confined to the event loop, except for reading the file.
final class SnapshotStream implements Streaming {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotStream.class);
    private static final String MEDIA_TYPE = "application/octet-stream";
    private static final int PIECE_BYTES = 64 << 10;

    private final StreamOutput out;
    private final Backup backup;
    private final Executor diskExecutor;
    private final Runnable onEnded;
    private long offset;
    private boolean reading;
    private boolean closed;

    /// @param offset position in the file at which the download starts
    SnapshotStream(StreamOutput out, Backup backup, long offset, Executor diskExecutor, Runnable onEnded) {
        this.out = out;
        this.backup = backup;
        this.offset = offset;
        this.diskExecutor = diskExecutor;
        this.onEnded = onEnded;
    }

    void start() {
        long sizeBytes = backup.file().sizeBytes();
        HttpHeaders headers = new DefaultHttpHeaders().set(HttpHeaderNames.ETAG, SnapshotPart.tag(backup));
        if (offset > 0) {
            headers.set(HttpHeaderNames.CONTENT_RANGE, "bytes " + offset + "-" + (sizeBytes - 1) + "/" + sizeBytes);
        }
        out.begin(offset > 0 ? HttpResponseStatus.PARTIAL_CONTENT : HttpResponseStatus.OK, headers, MEDIA_TYPE, sizeBytes - offset, this);
        writable();
    }

    @Override
    public void writable() {
        if (!reading && !closed && out.isWritable()) {
            reading = true;
            long from = offset;
            diskExecutor.execute(() -> read(from));
        }
    }

    private void read(long from) {
        byte @Nullable [] piece = null;
        try {
            ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, backup.file().sizeBytes() - from));
            piece = backup.file().read(buffer, from) ? Arrays.copyOf(buffer.array(), buffer.position()) : null;
        } catch (IOException e) {
            LOG.error("cannot read a snapshot: {}", e.getMessage());
        }
        byte[] read = piece;
        out.later(() -> pieceRead(read));
    }

    /// @param piece null if it could not be read
    private void pieceRead(byte @Nullable [] piece) {
        reading = false;
        if (closed) {
            release();
        } else if (piece == null) {
            out.abort();
        } else {
            write(piece);
        }
    }

    private void write(byte[] piece) {
        offset += piece.length;
        out.write(piece);
        out.flush();
        if (offset == backup.file().sizeBytes()) {
            out.end();
        } else {
            writable();
        }
    }

    @Override
    public void closed() {
        closed = true;
        if (!reading) {
            release();
        }
    }

    private void release() {
        onEnded.run();
        try {
            backup.close();
        } catch (IOException e) {
            LOG.warn("cannot close a snapshot: {}", e.getMessage());
        }
    }
}
