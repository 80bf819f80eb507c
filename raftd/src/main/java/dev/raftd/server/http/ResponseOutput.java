package dev.raftd.server.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.TimeUnit;

/// Tracks a connection's output and whether the client reads it. Confined to the event loop.
///
/// Responses written while the socket is being read are flushed together afterwards.
final class ResponseOutput {
    private static final long LINGER_MILLIS = 1_000;
    /// A client that reads less than this, or less than 1/64 of its output, within the response timeout counts as stuck.
    private static final int PROGRESS_BYTES_MIN = 4 << 10;

    private final ChannelHandlerContext ctx;
    private final ChannelFutureListener written = this::written;
    private boolean reading;
    private boolean flushNeeded;
    private boolean inputEnded;
    private int pendingWrites;
    /// When the client last read something, or when the current output started.
    private long lastProgressNanos;
    /// How many bytes of the current write the client had read as of `lastProgressNanos`.
    private long progressBytes;

    ResponseOutput(ChannelHandlerContext ctx) {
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
        if (pendingWrites++ == 0) {
            lastProgressNanos = System.nanoTime();
        }
        return ctx.write(part).addListener(written);
    }

    void flush() {
        flushNeeded = false;
        ctx.flush();
    }

    private void written(ChannelFuture future) {
        pendingWrites--;
        lastProgressNanos = System.nanoTime();
        progressBytes = 0;
    }

    /// Whether there is output that the client has not read.
    boolean hasUnreadOutput() {
        return pendingWrites > 0;
    }

    /// Whether the client has stopped reading. A large write over a slow link may take a long time, but is not stuck.
    boolean isStuck(long nowNanos, int millis) {
        if (pendingWrites == 0) {
            return false;
        }
        ChannelOutboundBuffer buffer = ctx.channel().unsafe().outboundBuffer();
        long progress = buffer == null ? 0 : buffer.currentProgress();
        long unreadBytes = buffer == null ? 0 : buffer.totalPendingWriteBytes();
        if (progress - progressBytes >= Math.max(PROGRESS_BYTES_MIN, unreadBytes / UnreadResponses.PROGRESS_DIVISOR)) {
            progressBytes = progress;
            lastProgressNanos = nowNanos;
        }
        return hasElapsed(lastProgressNanos, nowNanos, millis);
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
            duplex.shutdownOutput();
            ctx.executor().schedule(() -> ctx.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            ctx.close();
        }
    }
}
