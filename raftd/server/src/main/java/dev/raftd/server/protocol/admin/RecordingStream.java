package dev.raftd.server.protocol.admin;

import dev.raftd.recording.SavedRing;
import dev.raftd.server.protocol.http.StreamOutput;
import dev.raftd.server.protocol.http.Streaming;
import java.util.Iterator;

/// Sends the flight recording to one client. The recording is a ring buffer in memory; its pieces are encoded when the client is ready.
/// Confined to the event loop.
final class RecordingStream implements Streaming {
    private static final String MEDIA_TYPE = "application/octet-stream";

    private final StreamOutput out;
    private final SavedRing ring;
    private final Iterator<byte[]> pieces;
    private final Runnable onEnded;
    private boolean closed;

    RecordingStream(StreamOutput out, SavedRing ring, Runnable onEnded) {
        this.out = out;
        this.ring = ring;
        this.pieces = ring.pieces();
        this.onEnded = onEnded;
    }

    void start() {
        out.begin(MEDIA_TYPE, ring.sizeBytes(), this);
        writable();
    }

    @Override
    public void writable() {
        while (!closed && out.isWritable() && pieces.hasNext()) {
            out.write(pieces.next());
            out.flush();
            if (!pieces.hasNext()) {
                out.end();
            }
        }
    }

    @Override
    public void closed() {
        closed = true;
        onEnded.run();
    }
}
