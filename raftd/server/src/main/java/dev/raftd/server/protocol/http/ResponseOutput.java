package dev.raftd.server.protocol.http;

import dev.raftd.server.network.net.ReadProgress;
import dev.raftd.server.network.net.TlsHandshake;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.TimeUnit;

/// Tracks a connection's output and whether the client reads it. Confined to the event loop.
///
/// Responses written while the socket is being read are flushed together afterwards.
final class ResponseOutput {
    private static final long LINGER_MILLIS = 1_000;
    /// Approximate size of a part without its content.
    private static final int FRAMING_BYTES = 64;

    private final ChannelHandlerContext ctx;
    private final ReadProgress progress;
    private boolean reading;
    private boolean flushNeeded;
    private boolean inputEnded;
    private int pendingWrites;
    /// How many bytes of the current write were reported as sent.
    private long reportedBytes;

    ResponseOutput(ChannelHandlerContext ctx, ReadProgress progress) {
        this.progress = progress;
        this.ctx = ctx;
    }

    Channel channel() {
        return ctx.channel();
    }

    static boolean hasElapsed(long startNanos, long nowNanos, int millis) {
        return nowNanos - startNanos > TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void readStarted() {
        reading = true;
    }

    void readEnded() {
        reading = false;
        if (flushNeeded) {
            flush();
        }
    }

    /// The client will not send anything more.
    void inputEnded() {
        inputEnded = true;
    }

    ChannelFuture write(Object part) {
        ChannelFuture future = writeWithoutFlush(part);
        flushNeeded = true;
        if (!reading) {
            flush();
        }
        return future;
    }

    ChannelFuture writeWithoutFlush(Object part) {
        int bytes = FRAMING_BYTES + (part instanceof ByteBufHolder holder ? holder.content().readableBytes() : 0);
        pendingWrites++;
        progress.queued(bytes, System.nanoTime());
        return ctx.write(part).addListener(f -> {
            pendingWrites--;
            progress.sent(Math.max(0, bytes - reportedBytes), System.nanoTime());
            progress.completed(bytes);
            reportedBytes = 0;
        });
    }

    void flush() {
        flushNeeded = false;
        ctx.flush();
    }

    /// Whether there is output that the client has not read.
    boolean hasUnreadOutput() {
        return pendingWrites > 0;
    }

    /// Whether the client has stopped reading. Must be called at regular intervals, because Netty reports only complete writes.
    boolean isStuck(long nowNanos, int millis) {
        ChannelOutboundBuffer buffer = ctx.channel().unsafe().outboundBuffer();
        long sentBytes = buffer == null ? 0 : buffer.currentProgress();
        if (sentBytes > reportedBytes) {
            progress.sent(sentBytes - reportedBytes, nowNanos);
            reportedBytes = sentBytes;
        }
        return progress.isStalled(nowNanos, millis);
    }

    void closeWhenWritten() {
        if (pendingWrites > 0) {
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(f -> linger());
        } else {
            ctx.close();
        }
    }

    /// Closing a socket with unread data would reset the connection and could discard the response. So give the client time to read the
    /// response and close first.
    void linger() {
        if (ctx.channel() instanceof DuplexChannel duplex && !inputEnded) {
            TlsHandshake.shutdownOutput(duplex);
            ctx.executor().schedule(() -> ctx.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            ctx.close();
        }
    }
}
