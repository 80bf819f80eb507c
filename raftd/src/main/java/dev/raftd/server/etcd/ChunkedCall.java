package dev.raftd.server.etcd;

import com.google.protobuf.MessageLite;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcHandler;
import dev.raftd.server.http.GrpcStatus;
import dev.raftd.server.kv.StoreView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A call that sends the contents of a view in chunks. The next chunk is created in the background when the client has received the
/// previous one. The view is released when the call completes, fails, stalls or is cancelled.
///
/// Confined to the call's event loop, except for [#tick], [#evict], [#stalledTicks] and [#createChunk].
abstract class ChunkedCall implements GrpcHandler {
    /// How long a client may take to read a chunk. The limit exists because the view keeps old versions in memory.
    private static final Duration STALL_MAX = Duration.ofMinutes(1);

    final GrpcCall call;
    private final String subject;
    private final Executor background;
    private final ChunkedCalls openCalls;
    private @Nullable Supplier<ResponseChunk> chunks;
    private @Nullable Runnable release;
    private volatile long stalledTicks;
    private boolean creatingChunk;
    private boolean ended;

    /// Responses that are sent together.
    record ResponseChunk(List<MessageLite> responses, boolean last) {}

    /// @param subject   what the call sends, for error messages
    /// @param openCalls contains this call while it holds a view
    ChunkedCall(GrpcCall call, String subject, Executor background, ChunkedCalls openCalls) {
        this.call = call;
        this.subject = subject;
        this.background = background;
        this.openCalls = openCalls;
    }

    /// @param chunks  creates the next chunk; called in the background, one call at a time
    /// @param release releases the view; called once, and never while a chunk is being created
    final void start(StoreView view, Supplier<ResponseChunk> chunks, Runnable release) {
        this.chunks = chunks;
        this.release = release;
        openCalls.add(this, view);
        writable();
    }

    @Override
    public final void writable() {
        Supplier<ResponseChunk> from = chunks;
        if (creatingChunk) {
            return;
        }
        if (ended) {
            close();
        } else if (from != null && call.isWritable()) {
            creatingChunk = true;
            background.execute(() -> createChunk(from));
        }
    }

    private void createChunk(Supplier<ResponseChunk> from) {
        try {
            ResponseChunk chunk = from.get();
            call.execute(() -> send(chunk));
        } catch (RuntimeException | Error e) {
            call.execute(() -> end(GrpcStatus.GrpcCode.INTERNAL, "cannot read the " + subject + "; see the member's log"));
            throw e;
        }
    }

    private void send(ResponseChunk chunk) {
        creatingChunk = false;
        if (ended) {
            close();
            return;
        }
        stalledTicks = 0;
        chunk.responses().forEach(call::send);
        if (chunk.last()) {
            end(GrpcStatus.OK);
        } else {
            writable();
        }
    }

    /// Must be called every [EtcdServices#TICK].
    final void tick() {
        call.execute(() -> {
            if (!creatingChunk && !ended && ++stalledTicks > STALL_MAX.dividedBy(EtcdServices.TICK)) {
                end(GrpcStatus.GrpcCode.DEADLINE_EXCEEDED,
                        "the client stopped reading the " + subject + " for " + STALL_MAX.toSeconds() + " s; request it again");
            }
        });
    }

    /// How long the client has not read a chunk.
    final long stalledTicks() {
        return stalledTicks;
    }

    /// Ends the call to free the memory of its view.
    final void evict() {
        call.execute(() -> {
            if (!ended) {
                ended = true;
                if (!creatingChunk) {
                    close();
                }
                call.end(new GrpcStatus(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED,
                        "raftd: open streams keep too much compacted data in memory; request the " + subject + " again"));
            }
        });
    }

    private void end(GrpcStatus.GrpcCode code, String message) {
        end(new GrpcStatus(code, "raftd: " + message));
    }

    private void end(GrpcStatus status) {
        ended = true;
        close();
        call.end(status);
    }

    @Override
    public void cancelled() {
        ended = true;
        if (!creatingChunk) {
            close();
        }
    }

    private void close() {
        openCalls.remove(this);
        chunks = null;
        if (release != null) {
            release.run();
            release = null;
        }
    }
}
