package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyChange;
import dev.raftd.api.Paths;
import dev.raftd.api.WatchFrame;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.WatchGate;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.protocol.http.StreamOutput;
import dev.raftd.server.protocol.http.Streaming;
import dev.raftd.server.replica.watch.LargeRevision;
import dev.raftd.server.replica.watch.Watch;
import dev.raftd.server.replica.watch.WatchEvent;
import dev.raftd.server.replica.watch.WatchReceiver;
import dev.raftd.server.replica.watch.WatchRequest;
import dev.raftd.server.store.kv.KeyRange;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Streams key changes: one line of JSON per message, or server-sent events for browsers.
final class WatchEndpoint {
    private static final int PENDING_BYTES_MAX = 1 << 20;
    private static final String LAST_EVENT_ID = "Last-Event-ID";
    private static final String NO_PUT = "noput";
    private static final String NO_DELETE = "nodelete";

    private final ObjectWriter frames = JsonBodies.writer(WatchFrame.class);
    private final ObjectWriter changeWriter = JsonBodies.writer(KeyChange.class);
    private final Gate gate;
    private final WatchGate watches;
    private final long progressNanos;
    /// Cached because all watches on a range receive the same frame. Confined to the thread that calls the receivers.
    private EncodedFrame cachedFrame = EncodedFrame.NONE;

    /// @param progressMillis interval at which an idle client receives the current revision
    WatchEndpoint(Gate gate, int progressMillis) {
        this.gate = gate;
        watches = gate.watches();
        progressNanos = TimeUnit.MILLISECONDS.toNanos(progressMillis);
    }

    void watch(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("key", "end", "prefix", "after", "previous", "filter");
        KeyRange keys = keys(query);
        String filter = query.text("filter");
        if (filter != null && !filter.equals(NO_PUT) && !filter.equals(NO_DELETE)) {
            throw query.invalidValue("filter", NO_PUT + " or " + NO_DELETE);
        }
        // a browser that reconnects sends the last revision that it has seen
        String lastEventId = request.headers().get(LAST_EVENT_ID);
        long after = lastEventId != null && lastEventId.matches("[0-9]{1,18}")
                ? Long.parseLong(lastEventId)
                : query.number("after", -1, 0, Long.MAX_VALUE - 1);
        WatchRequest watch = new WatchRequest(keys, after + 1, query.flag("previous"), !NO_PUT.equals(filter), !NO_DELETE.equals(filter));
        if (!gate.expectsLeader()) {
            exchange.problem(ErrorCode.NO_LEADER, "this member has no leader, so a watch could miss changes");
            return;
        }
        boolean useSse = request.headers().get(HttpHeaderNames.ACCEPT, "").contains(Paths.EVENT_STREAM);
        switch (watches.admit(exchange.caller(), keys)) {
            case Result.Ok<WatchGate.Permit>(WatchGate.Permit permit) -> new WatchClient(exchange.stream(), useSse, permit).start(watch);
            case Result.Failed<WatchGate.Permit>(Failure failure) -> exchange.failed(failure);
        }
    }

    private static KeyRange keys(Query query) throws BadRequestException {
        Bytes key = query.bytes("key");
        Bytes end = query.bytes("end");
        Bytes prefix = query.bytes("prefix");
        if (end != null && key == null) {
            throw BadRequestException.invalid("parameter end needs key; give key=K&end=E to watch the keys from K up to but excluding E");
        }
        if ((key == null) == (prefix == null) || key != null && key.isEmpty()) {
            throw BadRequestException.invalid("give either key or prefix; an empty prefix watches all keys");
        }
        if (key == null) {
            return KeyRange.prefix(prefix);
        }
        if (end == null) {
            return KeyRange.of(key);
        }
        if (!end.isEmpty() && end.compareTo(key) <= 0) {
            throw query.invalidValue("end", "greater than key, or empty for no upper bound");
        }
        return new KeyRange(key, end);
    }

    /// Changes in both wire formats: a line of JSON, and a server-sent event.
    private record EncodedFrame(long revision, List<WatchEvent> events, byte[] jsonLine, byte[] serverSentEvent) {
        private static final EncodedFrame NONE = new EncodedFrame(0, List.of(), new byte[0], new byte[0]);
    }

    private EncodedFrame encoded(long revision, List<WatchEvent> events) {
        if (revision != cachedFrame.revision || !events.equals(cachedFrame.events)) {
            List<KeyChange> changes = events.stream().map(e -> TxnEndpoint.change(e.version(), e.previous())).toList();
            WatchFrame frame = new WatchFrame(revision, changes, null);
            cachedFrame = new EncodedFrame(revision, events, encode(frame, false), encode(frame, true));
        }
        return cachedFrame;
    }

    private byte[] encode(WatchFrame frame, boolean asSse) {
        String json = new String(JsonBodies.bytes(frames, frame), StandardCharsets.UTF_8);
        // a frame that reports a compaction has no id, so a browser that reconnects gets it again instead of silently missing changes
        String id = frame.compacted() == null ? "id: " + frame.revision() + "\n" : "";
        return (asSse ? id + "data: " + json + "\n\n" : json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /// Writes the same frame as [#encode], while the client takes it.
    private void write(LargeRevision large, boolean asSse, StreamedResponse out) {
        String head = asSse ? "id: " + large.revision() + "\ndata: " : "";
        out.pace();
        out.write((head + "{\"revision\":" + large.revision() + ",\"changes\":[").getBytes(StandardCharsets.UTF_8));
        long headBytes = out.sizeBytes();
        large.forEach(event -> {
            out.pace();
            if (out.sizeBytes() > headBytes) {
                out.write(',');
            }
            out.write(JsonBodies.bytes(changeWriter, TxnEndpoint.change(event.version(), event.previous())));
        });
        out.write((asSse ? "]}\n\n" : "]}\n").getBytes(StandardCharsets.UTF_8));
    }

    /// One client. Changes that it has not received yet are not buffered; they are read from the store later.
    private final class WatchClient implements Streaming, WatchReceiver {
        private final StreamOutput out;
        private final boolean useSse;
        private final WatchGate.Permit permit;
        /// Bytes that are waiting for the event loop, plus `unreceivedBytes`.
        private final AtomicInteger pendingBytes = new AtomicInteger();
        /// Bytes written to the connection since it was last found writable. Confined to the event loop.
        private int unreceivedBytes;
        private final Runnable resume = this::resumeLater;
        private @Nullable Watch watch;
        private boolean closed;
        /// When the client was last sent something.
        private long sentNanos = System.nanoTime();
        /// The revision after which the watch starts, -1 to start with new changes.
        private long after = -1;

        WatchClient(StreamOutput out, boolean useSse, WatchGate.Permit permit) {
            this.out = out;
            this.useSse = useSse;
            this.permit = permit;
        }

        void start(WatchRequest request) {
            after = request.fromRevision() - 1;
            out.begin(useSse ? Paths.EVENT_STREAM : Paths.NDJSON, this);
            if (!closed) {
                // the client reconnects, and then receives the reason
                permit.onRevoked(_ -> out.later(() -> {
                    if (!closed) {
                        out.end();
                    }
                }));
                watch = watches.watch(permit, request, this);
            }
        }

        private void send(WatchFrame frame) {
            send(encode(frame, useSse), frame.compacted() != null, 0);
        }

        private void send(byte[] line, boolean isLast, long reservedBytes) {
            pendingBytes.addAndGet(line.length);
            out.later(() -> {
                // only a progress report can arrive during a large revision, and the next one replaces it
                if (closed || out.isInPart()) {
                    unreceivedBytes += line.length;
                    out.releaseWhenWritten(reservedBytes);
                    return;
                }
                out.write(line);
                out.releaseWhenWritten(reservedBytes);
                out.flush();
                sentNanos = System.nanoTime();
                unreceivedBytes += line.length;
                if (isLast) {
                    out.end();
                } else if (out.isWritable()) {
                    writable();
                }
            });
        }

        @Override
        public void started(long revision) {
            // a client that reconnects resumes after this frame's revision, so a watch that starts in the past reports `after`;
            // with the current revision, the client would skip the changes that were not sent yet
            send(new WatchFrame(after < 0 ? revision : after, List.of(), null));
        }

        /// Sends an idle client the current revision. This keeps the connection open, and the client can resume from a revision that has
        /// not been compacted yet.
        @Override
        public void ticked() {
            Watch current = watch;
            if (current != null && unreceivedBytes == 0 && System.nanoTime() - sentNanos >= progressNanos) {
                sentNanos = System.nanoTime();
                if (!gate.expectsLeader()) {
                    // end the watch, so that the client continues with a member that has a leader
                    out.end();
                    return;
                }
                watches.progress(List.of(current), revision -> send(new WatchFrame(revision, List.of(), null)));
            }
        }

        @Override
        public void changed(long revision, List<WatchEvent> changed) {
            EncodedFrame frame = encoded(revision, changed);
            send(useSse ? frame.serverSentEvent : frame.jsonLine, false, WatchEvent.sizeBytes(changed));
        }

        @Override
        public boolean changed(LargeRevision large) {
            // the watch waits until this revision is sent
            pendingBytes.addAndGet(PENDING_BYTES_MAX);
            out.later(() -> out.write(watches.body(large, response -> write(large, useSse, response)), _ -> {
                unreceivedBytes += PENDING_BYTES_MAX;
                if (out.isWritable()) {
                    writable();
                }
            }));
            return true;
        }

        @Override
        public boolean reserve(List<WatchEvent> events) {
            return out.reserve(WatchEvent.sizeBytes(events), resume);
        }

        private void resumeLater() {
            out.later(() -> {
                if (watch != null) {
                    watch.resume();
                }
            });
        }

        @Override
        public void compacted(long compacted) {
            send(new WatchFrame(compacted, List.of(), compacted));
        }

        @Override
        public boolean isReady() {
            return pendingBytes.get() < PENDING_BYTES_MAX;
        }

        @Override
        public void writable() {
            int received = unreceivedBytes;
            unreceivedBytes = 0;
            int before = pendingBytes.getAndAdd(-received);
            if (watch != null && before >= PENDING_BYTES_MAX && before - received < PENDING_BYTES_MAX) {
                watch.resume();
            }
        }

        @Override
        public void closed() {
            closed = true;
            permit.release();
            if (watch != null) {
                watch.cancel();
            }
        }
    }
}
