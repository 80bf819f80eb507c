package dev.raftd.server.network.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;

/// Keeps a rejected connection open until the client closes it, and discards its input. Confined to the event loop.
///
/// In TLS 1.3, a client sends its request before the member has checked its certificate. A closed socket would answer the request with a
/// reset, which can destroy the alert that explains the rejection. The handshake's deadline and [PendingHandshakes] limit the wait.
final class LingeringClose extends ChannelDuplexHandler {
    private boolean isClosing;

    private LingeringClose() {}

    /// From now on, closing the connection only ends its output.
    static void install(Channel channel) {
        if (channel.isOpen() && channel instanceof DuplexChannel) {
            channel.pipeline().addFirst(new LingeringClose());
        }
    }

    /// Closes a connection at once, even if it lingers. Thread-safe.
    static void abort(Channel channel) {
        ChannelHandlerContext ctx = channel.pipeline().context(LingeringClose.class);
        if (ctx == null) {
            channel.close();
        } else {
            ctx.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ReferenceCountUtil.release(message);
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        ctx.channel().closeFuture().addListener(_ -> promise.trySuccess());
        if (!isClosing) {
            isClosing = true;
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> ((DuplexChannel) ctx.channel()).shutdownOutput());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.close();
    }
}
