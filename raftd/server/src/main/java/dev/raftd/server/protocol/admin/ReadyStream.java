package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Paths;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.protocol.http.HttpMetrics;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.StreamOutput;
import dev.raftd.server.protocol.http.Streaming;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams Readys to one client, one line of JSON each.
///
/// The raft loop adds traces to a bounded queue without blocking; the event loop sends them when the client is ready. If the queue is full,
/// traces are skipped and counted; the client notices a gap in [ReadyTrace#seq].
final class ReadyStream implements Streaming {
    private static final Logger LOG = LoggerFactory.getLogger(ReadyStream.class);
    private static final ObjectWriter TRACES = JsonBodies.writer(ReadyTrace.class);
    private static final byte[] BLANK_LINE = {'\n'};
    /// Limits the total length of the queued texts.
    private static final int QUEUED_CHARS_MAX = 1 << 20;

    private final StreamOutput out;
    private final BlockingQueue<ReadyTrace> queue;
    private final AtomicInteger queuedChars = new AtomicInteger();
    private final HttpMetrics metrics;
    private final long idleNanos;
    private final Runnable onEnded;
    private final WriteSignal signal;
    /// Time of the last write to the client.
    private long sentNanos = System.nanoTime();
    private @Nullable AutoCloseable subscription;
    private boolean closed;

    /// @param queueMax   maximum number of queued traces
    /// @param idleMillis interval at which an idle client receives a blank line
    ReadyStream(StreamOutput out, int queueMax, int idleMillis, HttpMetrics metrics, Runnable onEnded) {
        this.out = out;
        signal = new WriteSignal(out, this);
        queue = new ArrayBlockingQueue<>(queueMax);
        idleNanos = TimeUnit.MILLISECONDS.toNanos(idleMillis);
        this.metrics = metrics;
        this.onEnded = onEnded;
    }

    void start(Inspection inspection) {
        out.begin(Paths.NDJSON, this);
        subscription = inspection.followReadys(this::offer);
        if (closed) {
            unsubscribe();
        }
    }

    private void offer(ReadyTrace trace) {
        int chars = trace.text().length();
        if (queuedChars.addAndGet(chars) > QUEUED_CHARS_MAX || !queue.offer(trace)) {
            queuedChars.addAndGet(-chars);
            metrics.readyDropped();
        }
        signal.queued();
    }

    @Override
    public void writable() {
        boolean wrote = false;
        while (out.isWritable() && !queue.isEmpty()) {
            ReadyTrace trace = queue.remove();
            queuedChars.addAndGet(-trace.text().length());
            out.write(JsonBodies.line(TRACES, trace));
            wrote = true;
        }
        if (wrote) {
            flush();
        }
    }

    private void flush() {
        out.flush();
        sentNanos = System.nanoTime();
    }

    /// Lets the client distinguish an idle member from a broken connection.
    @Override
    public void ticked() {
        if (out.isWritable() && System.nanoTime() - sentNanos >= idleNanos) {
            out.write(BLANK_LINE);
            flush();
        }
    }

    @Override
    public void closed() {
        closed = true;
        onEnded.run();
        unsubscribe();
    }

    private void unsubscribe() {
        try {
            if (subscription != null) {
                subscription.close();
            }
        } catch (Exception e) {
            LOG.error("cannot stop following the Readys", e);
        }
    }
}
