package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Paths;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.protocol.http.HttpMetrics;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.StreamOutput;
import dev.raftd.server.protocol.http.Streaming;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// One client of the live view.
///
/// The feed adds frames to a short queue without blocking; the event loop sends them when the client is ready. If the client is slow,
/// the oldest frames are dropped, and the client receives a count of them.
final class LiveStream implements Streaming {
    private static final int QUEUE_MAX = 16;
    private static final ObjectWriter DROPPED_WRITER = JsonBodies.writer(Map.class);

    private final StreamOutput out;
    private final LiveFeed feed;
    private final HttpMetrics metrics;
    private final Runnable onEnded;
    private final BlockingQueue<byte[]> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final AtomicLong dropped = new AtomicLong();
    private final WriteSignal signal;

    LiveStream(StreamOutput out, LiveFeed feed, HttpMetrics metrics, Runnable onEnded) {
        this.out = out;
        signal = new WriteSignal(out, this);
        this.feed = feed;
        this.metrics = metrics;
        this.onEnded = onEnded;
    }

    /// @param relay null to send only this member's frames
    void start(Inspection inspection, @Nullable LiveRelay relay) {
        feed.join(this, relay, inspection);
        // if the client has already disconnected, this calls closed(), which leaves the feed
        out.begin(Paths.EVENT_STREAM, this);
    }

    /// May be called on any thread, but not concurrently.
    void offer(byte[] event) {
        while (!queue.offer(event)) {
            if (queue.poll() != null) {
                dropped.incrementAndGet();
                metrics.liveFrameDropped();
            }
        }
        signal.queued();
    }

    @Override
    public void writable() {
        boolean wrote = false;
        for (byte[] event; out.isWritable() && (event = queue.poll()) != null; wrote = true) {
            long droppedFrames = dropped.getAndSet(0);
            if (droppedFrames > 0) {
                out.write(LiveFeed.event("dropped", JsonBodies.bytes(DROPPED_WRITER, Map.of("frames", droppedFrames))));
            }
            out.write(event);
        }
        if (wrote) {
            out.flush();
        }
    }

    @Override
    public void closed() {
        onEnded.run();
        feed.leave(this);
    }
}
