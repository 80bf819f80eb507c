package dev.raftd.server.network.net;

import dev.raftd.tls.JdkTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/// Limits the input that the TLS engine holds. The engine collects a message of up to [JdkTls#MESSAGE_BYTES_MAX], also after the handshake,
/// and the heap has no room for one on every connection. Confined to its event loop.
final class BoundedSslHandler extends SslHandler {
    /// More than a usual handshake, and than any record.
    static final int USUAL_BYTES = 32 << 10;
    /// The engine copies the whole unfinished message for each record.
    static final int RECORDS_MAX = 2_048;
    private static final int RECORD_BYTES_MAX = 19 << 10;

    private final Runnable onLargeHandshake;
    /// The input that the engine has taken since it last produced data.
    private long heldBytes;
    private int heldRecords;
    private boolean isAborted;
    private boolean hasProduced;
    private boolean isPaused;

    BoundedSslHandler(SSLEngine engine, Executor tasks, Runnable onLargeHandshake) {
        super(engine, tasks);
        this.onLargeHandshake = onLargeHandshake;
    }

    /// Must follow this handler in the pipeline.
    ChannelHandler output() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object data) {
                hasProduced = true;
                ctx.fireChannelRead(data);
            }

            // Reports a damaged record like any other broken connection, which it is.
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                ctx.fireExceptionCaught(cause instanceof DecoderException && cause.getCause() instanceof SSLException e ? e : cause);
            }
        };
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
        super.handlerAdded(ctx);
        handshakeFuture().addListener(_ -> {
            hasProduced = true;
            // A rejected client cannot read the alert until LingeringClose has taken its request.
            resume(ctx);
        });
    }

    private void resume(ChannelHandlerContext ctx) {
        if (isPaused) {
            isPaused = false;
            ctx.channel().config().setAutoRead(true);
        }
    }

    /// A client may send its first request while its certificate is being checked. That input stays in the socket. The base class calls
    /// this method again after the check, but only if the check has passed.
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object data) throws Exception {
        resume(ctx);
        super.channelRead(ctx, data);
        if (!handshakeFuture().isDone() && actualReadableBytes() > RECORD_BYTES_MAX) {
            isPaused = true;
            ctx.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (!isPaused) {
            super.channelReadComplete(ctx);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws SSLException {
        if (isAborted) {
            in.skipBytes(in.readableBytes());
            return;
        }
        int before = in.readerIndex();
        // takes at most one record
        super.decode(ctx, in, out);
        int taken = in.readerIndex() - before;
        heldBytes = hasProduced ? 0 : heldBytes + taken;
        heldRecords = hasProduced ? 0 : heldRecords + Integer.signum(taken);
        hasProduced = false;
        if ((heldBytes <= USUAL_BYTES && heldRecords <= RECORDS_MAX) || engine().isInboundDone()) {
            return;
        }
        if (heldRecords > RECORDS_MAX || handshakeFuture().isSuccess()) {
            isAborted = true;
            LingeringClose.abort(ctx.channel());
        } else {
            onLargeHandshake.run();
        }
    }
}
