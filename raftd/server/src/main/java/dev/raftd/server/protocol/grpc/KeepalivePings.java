package dev.raftd.server.protocol.grpc;

import dev.raftd.server.network.net.HttpConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2FrameWriter;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes an HTTP/2 connection whose client no longer answers. Confined to the connection's event loop.
final class KeepalivePings {
    private static final Logger LOG = LoggerFactory.getLogger(KeepalivePings.class);

    private final HttpConfig.Keepalive settings;
    private final ChannelHandlerContext ctx;
    private final Http2FrameWriter writer;
    private long lastReadNanos = System.nanoTime();
    private boolean awaitsAnswer;
    private @Nullable Future<?> timer;

    KeepalivePings(HttpConfig.Keepalive settings, ChannelHandlerContext ctx, Http2FrameWriter writer) {
        this.settings = settings;
        this.ctx = ctx;
        this.writer = writer;
        if (settings.isEnabled()) {
            check();
        }
    }

    void received() {
        lastReadNanos = System.nanoTime();
        if (awaitsAnswer) {
            awaitsAnswer = false;
            stop();
            check();
        }
    }

    private void check() {
        Duration left = settings.interval().minusNanos(System.nanoTime() - lastReadNanos);
        // the answer may be in a socket that the member does not read
        if (awaitsAnswer && ctx.channel().config().isAutoRead()) {
            LOG.info("closing the connection of {}, which has not answered a ping within --grpc-keepalive-timeout",
                    ctx.channel().remoteAddress());
            var _ = ctx.close();
            return;
        }
        if (!awaitsAnswer && !left.isPositive()) {
            awaitsAnswer = true;
            var _ = writer.writePing(ctx, false, lastReadNanos, ctx.newPromise());
            ctx.flush();
        }
        timer = ctx.executor().schedule(this::check, TimeUnit.NANOSECONDS.convert(awaitsAnswer ? settings.timeout() : left),
                TimeUnit.NANOSECONDS);
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
