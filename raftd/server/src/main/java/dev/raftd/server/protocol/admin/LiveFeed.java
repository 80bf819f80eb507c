package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.LiveFrame;
import dev.raftd.api.Member;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.protocol.http.JsonBodies;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates a live view frame every 100 ms and sends it to all clients. Does nothing while no client or relay wants frames.
///
/// If there were only heartbeats since the last frame, the next frame is sent after a second. If the member does not answer, an SSE comment
/// keeps the connection open.
///
/// Thread-safe: the methods pass their work to one event loop.
final class LiveFeed {
    private static final Logger LOG = LoggerFactory.getLogger(LiveFeed.class);
    private static final int PERIOD_MILLIS = 100;
    private static final int QUIET_PERIODS_MAX = 10;
    private static final int UNASKED_PERIODS_MAX = 30;
    private static final int RECORDED_MAX = 16;
    private static final ObjectWriter FRAME_WRITER = JsonBodies.writer(LiveFrame.class);
    private static final byte[] KEEP_ALIVE = ": no news\n\n".getBytes(StandardCharsets.US_ASCII);

    private final ScheduledExecutorService loop;
    private final Set<LiveStream> streams = new LinkedHashSet<>();
    private final Map<LiveStream, LiveRelay> relays = new HashMap<>();
    /// The newest frames, while other members relay them.
    private final ArrayDeque<LiveFrame> recorded = new ArrayDeque<>();
    private volatile boolean isRecording;
    private int unaskedPeriods;
    private List<Member> members = List.of();
    /// Ends the polling; null while there are no clients.
    private @Nullable Runnable stopPolling;
    private boolean awaitingFrame;
    private int quietPeriods;

    /// @param loop has a single thread
    LiveFeed(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /// Adds a client, and forces a frame in the next period even if nothing has changed.
    void join(LiveStream stream, @Nullable LiveRelay relay, Inspection inspection) {
        execute(() -> {
            streams.add(stream);
            if (relay != null) {
                relays.put(stream, relay);
            }
            start(inspection);
        });
    }

    void leave(LiveStream stream) {
        execute(() -> {
            streams.remove(stream);
            relays.remove(stream);
            stopIfUnused();
        });
    }

    boolean isRecording() {
        return isRecording;
    }

    /// Keeps the newest frames for [#framesAfter], until that has not been called for three seconds.
    void startRecording(Inspection inspection) {
        execute(() -> {
            isRecording = true;
            unaskedPeriods = 0;
            start(inspection);
        });
    }

    /// Sends the recorded frames that follow a frame; only the newest one if that frame is unknown.
    void framesAfter(long seq, Consumer<List<LiveFrame>> receiver) {
        execute(() -> {
            unaskedPeriods = 0;
            LiveFrame newest = recorded.peekLast();
            boolean startsAnew = newest != null && (seq == 0 || seq > newest.seq());
            receiver.accept(recorded.stream().filter(frame -> startsAnew ? frame.equals(newest) : frame.seq() > seq).toList());
        });
    }

    private void start(Inspection inspection) {
        quietPeriods = QUIET_PERIODS_MAX;
        if (stopPolling == null) {
            inspection.watch(true);
            Future<?> polls = loop.scheduleAtFixedRate(() -> poll(inspection), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
            stopPolling = () -> {
                polls.cancel(false);
                inspection.watch(false);
            };
        }
    }

    private void stopIfUnused() {
        if (streams.isEmpty() && !isRecording && stopPolling != null) {
            stopPolling.run();
            stopPolling = null;
        }
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the client port is closed");
        }
    }

    private void poll(Inspection inspection) {
        if (isRecording && ++unaskedPeriods > UNASKED_PERIODS_MAX) {
            isRecording = false;
            recorded.clear();
            stopIfUnused();
            return;
        }
        relays.forEach((stream, relay) -> relay.poll(members, stream, this::execute));
        quietPeriods++;
        if (awaitingFrame) {
            if (quietPeriods % QUIET_PERIODS_MAX == 0) {
                sendToAll(KEEP_ALIVE);
            }
            return;
        }
        awaitingFrame = true;
        inspection.live(quietPeriods >= QUIET_PERIODS_MAX, answer -> execute(() -> handleResult(answer)));
    }

    private void handleResult(Result<Optional<LiveFrame>> answer) {
        awaitingFrame = false;
        switch (answer) {
            case Result.Ok<Optional<LiveFrame>>(Optional<LiveFrame> frame) -> frame.ifPresent(f -> {
                quietPeriods = 0;
                members = f.members();
                record(f);
                sendToAll(event(f));
            });
            case Result.Failed<Optional<LiveFrame>>(Failure failure) -> {
                if (quietPeriods % QUIET_PERIODS_MAX == 0) {
                    sendToAll(KEEP_ALIVE);
                }
            }
        }
    }

    private void record(LiveFrame frame) {
        if (isRecording) {
            recorded.add(frame);
            if (recorded.size() > RECORDED_MAX) {
                recorded.remove();
            }
        }
    }

    private void sendToAll(byte[] event) {
        streams.forEach(s -> s.offer(event));
    }

    private static byte[] event(LiveFrame frame) {
        return event("frame", JsonBodies.bytes(FRAME_WRITER, frame));
    }

    /// A server-sent event.
    static byte[] event(String name, byte[] json) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(("event: " + name + "\ndata: ").getBytes(StandardCharsets.US_ASCII));
        text.writeBytes(json);
        text.writeBytes("\n\n".getBytes(StandardCharsets.US_ASCII));
        return text.toByteArray();
    }
}
