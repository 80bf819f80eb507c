package dev.raftd.server.http;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.LiveFrame;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Result;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates a live view frame every 100 ms and sends it to all clients. Does nothing while there are no clients.
///
/// If there were only heartbeats since the last frame, the next frame is sent after a second. If the member does not answer, an SSE comment
/// keeps the connection open.
///
/// [#join] and [#leave] are thread-safe; everything else runs on one event loop.
final class LiveFeed {
    private static final Logger LOG = LoggerFactory.getLogger(LiveFeed.class);
    private static final int PERIOD_MILLIS = 100;
    private static final int QUIET_PERIODS_MAX = 10;
    private static final ObjectWriter FRAME_WRITER = JsonBodies.writer(LiveFrame.class);
    private static final byte[] KEEP_ALIVE = ": no news\n\n".getBytes(StandardCharsets.US_ASCII);

    private final Requests requests;
    private final EventExecutor loop;
    private final Set<LiveStream> streams = new LinkedHashSet<>();
    private @Nullable Future<?> pollTask;
    private boolean awaitingFrame;
    private int quietPeriods;

    LiveFeed(Requests requests, EventExecutor loop) {
        this.requests = requests;
        this.loop = loop;
    }

    /// Adds a client, and forces a frame in the next period even if nothing has changed.
    void join(LiveStream stream) {
        execute(() -> {
            streams.add(stream);
            quietPeriods = QUIET_PERIODS_MAX;
            if (pollTask == null) {
                requests.inspection().watch(true);
                pollTask = loop.scheduleAtFixedRate(this::poll, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    void leave(LiveStream stream) {
        execute(() -> {
            streams.remove(stream);
            if (streams.isEmpty() && pollTask != null) {
                pollTask.cancel(false);
                pollTask = null;
                requests.inspection().watch(false);
            }
        });
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the client port is closed");
        }
    }

    private void poll() {
        quietPeriods++;
        if (awaitingFrame) {
            if (quietPeriods % QUIET_PERIODS_MAX == 0) {
                sendToAll(KEEP_ALIVE);
            }
            return;
        }
        awaitingFrame = true;
        requests.inspection().live(quietPeriods >= QUIET_PERIODS_MAX, answer -> execute(() -> handleResult(answer)));
    }

    private void handleResult(Result<Optional<LiveFrame>> answer) {
        awaitingFrame = false;
        switch (answer) {
            case Result.Ok<Optional<LiveFrame>>(Optional<LiveFrame> frame) -> frame.ifPresent(f -> {
                quietPeriods = 0;
                sendToAll(event(f));
            });
            case Result.Failed<Optional<LiveFrame>>(Failure failure) -> {
                if (quietPeriods % QUIET_PERIODS_MAX == 0) {
                    sendToAll(KEEP_ALIVE);
                }
            }
        }
    }

    private void sendToAll(byte[] event) {
        streams.forEach(s -> s.offer(event));
    }

    private static byte[] event(LiveFrame frame) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes("event: frame\ndata: ".getBytes(StandardCharsets.US_ASCII));
        text.writeBytes(JsonBodies.bytes(FRAME_WRITER, frame));
        text.writeBytes("\n\n".getBytes(StandardCharsets.US_ASCII));
        return text.toByteArray();
    }
}
