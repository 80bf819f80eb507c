package dev.raftd.server.protocol.grpc;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/// Sends the client of a connection away in the two steps of RFC 9113, section 6.8. Confined to the connection's event loop.
///
///     GOAWAY without a last stream, PING ─> calls that were under way arrive and are served ─> the PING's answer ─> GOAWAY
///
/// A single GOAWAY would refuse the calls that cross it. gRPC's clients repeat such a call only once, and only if it is small.
@NullMarked
final class GoAway {
    /// Tells the answer apart from those to [KeepalivePings].
    private static final long PING = 0x476f_4177_6179L;

    private final GrpcConnection connection;
    private final BooleanSupplier isRequestArriving;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private boolean isAnswered;

    GoAway(GrpcConnection connection, BooleanSupplier isRequestArriving) {
        this.connection = connection;
        this.isRequestArriving = isRequestArriving;
    }

    /// Tells the client to send new calls elsewhere. Running calls continue.
    void announce(int waitMillis) {
        ChannelHandlerContext ctx = connection.context();
        if (!ctx.channel().isActive() || connection.connection().goAwaySent()) {
            // the connection is closed, or closes because of an error
            finished.complete(null);
            return;
        }
        send(Integer.MAX_VALUE);
        var _ = connection.encoder().writePing(ctx, false, PING, ctx.newPromise());
        connection.flush(ctx);
        var _ = ctx.executor().schedule(this::finish, waitMillis, TimeUnit.MILLISECONDS);
    }

    /// Completes when all calls of the client have arrived, the connection is closed, or the time is up.
    CompletableFuture<Void> finished() {
        return finished;
    }

    void pingAnswered(long data) {
        isAnswered |= data == PING;
    }

    /// Must be called after each batch of input or tasks.
    void check() {
        if (isAnswered && !finished.isDone() && !isRequestArriving.getAsBoolean()) {
            finish();
        }
    }

    /// Refuses all further calls.
    void finish() {
        if (!finished.isDone() && connection.context().channel().isActive()) {
            send(connection.connection().remote().lastStreamCreated());
            connection.flush(connection.context());
        }
        finished.complete(null);
    }

    private void send(int lastStreamId) {
        ChannelHandlerContext ctx = connection.context();
        var _ = connection.goAway(ctx, lastStreamId, Http2Error.NO_ERROR.code(), Unpooled.EMPTY_BUFFER, ctx.newPromise());
    }
}
