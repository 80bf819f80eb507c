package dev.raftd.ctl.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One HTTP/2 connection for unary gRPC calls. Discards response bodies. Thread-safe.
///
/// It uses Netty, because OkHttp needs several times as much CPU time per call as the cluster under test.
final class GrpcChannel {
    private static final int CONNECT_MILLIS_MAX = 2_000;
    private static final int DEFAULT_PORT = 80;
    private static final int WINDOW_BYTES = 4 << 20;
    private static final AsciiString POST = AsciiString.cached("POST");
    private static final AsciiString HTTP = AsciiString.cached("http");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString[] GRPC_HEADERS = {AsciiString.cached("content-type"), AsciiString.cached("application/grpc"),
            AsciiString.cached("te"), AsciiString.cached("trailers")};

    private record OpenCall(CompletableFuture<@Nullable String> status, Future<?> deadline) {}

    private final AsciiString authority;
    private final Http2ConnectionHandler http2;
    private final ChannelFuture connected;
    /// Open calls by stream id. Confined to the event loop, like `isFlushScheduled`.
    private final IntObjectMap<OpenCall> calls = new IntObjectHashMap<>();
    private boolean isFlushScheduled;

    /// Starts connecting in the background.
    GrpcChannel(Endpoint endpoint, EventLoopGroup loop) {
        URI uri = URI.create(endpoint.url());
        authority = AsciiString.of(uri.getAuthority());
        // URI finds neither the host nor the port if the host contains an underscore
        URI parsed = URI.create(endpoint.url().replace('_', 'a'));
        String host = uri.getAuthority().substring(0, parsed.getHost().length());
        int port = parsed.getPort() < 0 ? DEFAULT_PORT : parsed.getPort();
        ResponseListener listener = new ResponseListener();
        http2 = new Http2ConnectionHandlerBuilder().server(false).frameListener(listener).gracefulShutdownTimeoutMillis(0)
                .initialSettings(Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES)).build();
        http2.connection().addListener(listener);
        connected = new Bootstrap().group(loop).channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX).handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(http2, new CloseOnError());
                    }
                }).connect(host, port);
    }

    /// Whether the connection works or is still being opened.
    boolean isOpen() {
        return connected.channel().isOpen();
    }

    /// Returns false if the connection could not be opened.
    boolean awaitConnection() {
        return connected.awaitUninterruptibly().isSuccess();
    }

    /// Returns the gRPC status, or null if none arrived in time.
    @Nullable
    String call(String path, byte[] body, Duration timeout) {
        CompletableFuture<@Nullable String> status = new CompletableFuture<>();
        connected.channel().eventLoop().execute(() -> start(path, body, timeout, status));
        return status.join();
    }

    private void start(String path, byte[] body, Duration timeout, CompletableFuture<@Nullable String> status) {
        ChannelHandlerContext ctx = connected.channel().pipeline().context(http2);
        if (ctx == null) {
            status.complete(null);
            return;
        }
        int id = http2.connection().local().incrementAndGetNextStreamId();
        calls.put(id, new OpenCall(status, ctx.executor().schedule(() -> cancel(ctx, id), timeout.toNanos(), TimeUnit.NANOSECONDS)));
        Http2Headers headers = ReadOnlyHttp2Headers.clientHeaders(false, POST, AsciiString.of(path), HTTP, authority, GRPC_HEADERS);
        http2.encoder().writeHeaders(ctx, id, headers, 0, false, ctx.newPromise());
        if (http2.encoder().writeData(ctx, id, Unpooled.wrappedBuffer(body), 0, true, ctx.newPromise()).cause() != null) {
            end(id, null);
        }
        scheduleFlush(ctx);
    }

    /// Defers the flush, so that one flush also sends the calls that are already queued on the event loop.
    private void scheduleFlush(ChannelHandlerContext ctx) {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            ctx.executor().execute(() -> {
                isFlushScheduled = false;
                ctx.channel().flush();
            });
        }
    }

    private void cancel(ChannelHandlerContext ctx, int id) {
        end(id, null);
        http2.resetStream(ctx, id, Http2Error.CANCEL.code(), ctx.newPromise());
        scheduleFlush(ctx);
    }

    private void end(int id, @Nullable CharSequence status) {
        OpenCall call = calls.remove(id);
        if (call != null) {
            call.deadline.cancel(false);
            call.status.complete(status == null ? null : status.toString());
        }
    }

    private final class ResponseListener extends Http2EventAdapter {
        @Override
        public void onHeadersRead(ChannelHandlerContext ctx, int id, Http2Headers headers, int dependency, short weight, boolean exclusive,
                int padding, boolean last) {
            CharSequence status = headers.get(STATUS);
            if (status != null) {
                end(id, status);
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            end(stream.id(), null);
        }
    }

    /// Closing the connection ends its calls without a status.
    private static final class CloseOnError extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}
