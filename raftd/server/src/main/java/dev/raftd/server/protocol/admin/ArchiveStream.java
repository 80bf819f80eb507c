package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ArchiveFrame;
import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.Paths;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.StreamOutput;
import dev.raftd.server.protocol.http.Streaming;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;

/// Sends the frames of a job on the archive to one client. The job's thread waits for the client; the event loop never waits. The newest
/// progress is sent once a second, which also shows the client that the member is alive.
final class ArchiveStream implements Streaming {
    private static final ObjectWriter FRAMES = JsonBodies.writer(ArchiveFrame.class);
    /// A client that stops reading must not keep a replayed store in the heap.
    private static final long STALL_SECONDS_MAX = 120;

    private final StreamOutput out;
    private final WriteSignal signal;
    /// An empty array ends the response.
    private final BlockingQueue<byte[]> lines = new ArrayBlockingQueue<>(2);
    private volatile ArchiveProgress progress = new ArchiveProgress("starting", 0, 0);
    private volatile boolean isEnding;
    private volatile boolean closed;

    ArchiveStream(StreamOutput out) {
        this.out = out;
        signal = new WriteSignal(out, this);
    }

    void start() {
        out.begin(Paths.NDJSON, this);
        ticked();
    }

    /// @throws CancellationException if the client is gone
    void report(ArchiveProgress newest) {
        requireOpen();
        progress = newest;
    }

    /// @throws CancellationException if the client is gone
    void send(ArchiveFrame frame) {
        send(frame, () -> {});
    }

    /// @param check runs first, and once a second while the client does not read; it may throw to give up
    void send(ArchiveFrame frame, Runnable check) {
        check.run();
        enqueue(JsonBodies.line(FRAMES, frame), check);
    }

    /// @throws CancellationException if the client is gone
    void end(ArchiveFrame last) {
        isEnding = true;
        send(last);
        enqueue(new byte[0], () -> {});
    }

    /// Thread-safe.
    void abort() {
        out.later(out::abort);
    }

    private void enqueue(byte[] line, Runnable check) {
        try {
            for (long seconds = 0; !lines.offer(line, 1, TimeUnit.SECONDS); seconds++) {
                requireOpen();
                check.run();
                if (seconds == STALL_SECONDS_MAX) {
                    throw new CancellationException("the client does not read");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
        signal.queued();
    }

    private void requireOpen() {
        if (closed) {
            throw new CancellationException("the client is gone");
        }
    }

    @Override
    public void writable() {
        while (out.isWritable() && !lines.isEmpty()) {
            byte[] line = lines.remove();
            if (line.length == 0) {
                out.end();
            } else {
                out.write(line);
                out.flush();
            }
        }
    }

    @Override
    public void ticked() {
        if (out.isWritable() && !isEnding) {
            out.write(JsonBodies.line(FRAMES, ArchiveFrame.of(progress)));
            out.flush();
        }
    }

    /// The whole response for a result that needs no job.
    static byte[] completeResponse(ArchiveFrame result) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes(JsonBodies.line(FRAMES, result));
        body.writeBytes(JsonBodies.line(FRAMES, ArchiveFrame.DONE));
        return body.toByteArray();
    }

    @Override
    public void closed() {
        closed = true;
    }
}
