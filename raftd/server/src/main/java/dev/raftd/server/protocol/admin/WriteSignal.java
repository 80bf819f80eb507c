package dev.raftd.server.protocol.admin;

import dev.raftd.server.protocol.http.StreamOutput;
import dev.raftd.server.protocol.http.Streaming;
import java.util.concurrent.atomic.AtomicBoolean;

/// Makes the event loop write the data queued for a client. Items that are queued before the loop runs share one write. Thread-safe.
final class WriteSignal {
    private final StreamOutput out;
    private final Streaming stream;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    WriteSignal(StreamOutput out, Streaming stream) {
        this.out = out;
        this.stream = stream;
    }

    void queued() {
        if (!scheduled.getAndSet(true)) {
            out.later(this::write);
        }
    }

    private void write() {
        scheduled.set(false);
        stream.writable();
    }
}
