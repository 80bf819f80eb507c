package dev.raftd.server.network.transport;

import dev.raftd.server.base.reply.Uncaught;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One connection of the peer port. It passes the first request to [PeerRoutes], and all further input to the [BodyReader] of that call.
/// Confined to its event loop.
///
///     no request yet ── stream or snapshot ─> FramedBody ── rejected, bad frame, newer stream, end ──> done
///      ├─────────────── echo request ─> EchoHandler ── any other request, 30 s without one ──────────> done
///      └─────────────── anything else ── answered ───────────────────────────────────────────────────> done
final class PeerConnection extends ChannelInboundHandlerAdapter {
    private final PeerRoutes routes;
    private final PeerAdmission admission;
    private final PeerMetrics metrics;
    private final long requestTimeoutMillis;
    private final PeerResponder responder;
    /// Null until the first request has arrived.
    private @Nullable BodyReader body;

    PeerConnection(Channel channel, PeerRoutes routes, PeerAdmission admission, PeerMetrics metrics, long requestTimeoutMillis) {
        this.routes = routes;
        this.admission = admission;
        this.metrics = metrics;
        this.requestTimeoutMillis = requestTimeoutMillis;
        responder = new PeerResponder(channel, admission, metrics);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        Channel replaced = admission.admit(ctx.channel());
        if (replaced != null) {
            metrics.refused("too_many_connections");
            replaced.close();
        }
        var timeout = ctx.executor().schedule(this::closeIfNoRequest, requestTimeoutMillis, TimeUnit.MILLISECONDS);
        ctx.channel().closeFuture().addListener(_ -> timeout.cancel(false));
    }

    private void closeIfNoRequest() {
        if (body == null && !responder.isDone()) {
            metrics.refused("handshake_timeout");
            responder.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        responder.stopReading();
        if (body != null) {
            body.closed();
        }
        admission.closed(ctx.channel());
    }

    /// Called when the connection is closed, or when the handlers for forwarded requests replace this one.
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        responder.stopReading();
        admission.closed(ctx.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (!responder.isDone() && message instanceof HttpObject input) {
                read(ctx, input);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(ChannelHandlerContext ctx, HttpObject input) {
        if (body != null) {
            body.read(input);
        } else if (input.decoderResult().isFailure()) {
            responder.refuseInvalidHttp();
        } else if (input instanceof HttpRequest request) {
            admission.requestReceived(ctx.channel());
            body = routes.serve(request, responder);
        }
    }

    /// An IOException is typically a connection reset, which is not worth logging.
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Uncaught.haltIfBroken(cause);
        if (!(cause instanceof IOException)) {
            metrics.failed(cause, ctx.channel().remoteAddress());
        }
        responder.close();
    }
}
