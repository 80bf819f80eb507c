package dev.raftd.ctl.client;

import dev.raftd.ctl.client.GrpcCalls.CallOutcome;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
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
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One HTTP/2 connection for unary gRPC calls. Confined to its event loop.
final class GrpcChannel {
    private static final int CONNECT_MILLIS_MAX = 2_000;
    private static final int WINDOW_BYTES = 4 << 20;
    private static final AsciiString POST = AsciiString.cached("POST");
    private static final AsciiString HTTP = AsciiString.cached("http");
    private static final AsciiString HTTPS = AsciiString.cached("https");
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString[] GRPC_HEADERS = {AsciiString.cached("content-type"), AsciiString.cached("application/grpc"),
            AsciiString.cached("te"), AsciiString.cached("trailers"), AsciiString.cached("user-agent"),
            AsciiString.cached("raftctl-bench")};

    /// @param headers  from [#headers]
    /// @param response receives as much of the response as fits; null to discard it
    record Request(AsciiString path, AsciiString[] headers, ByteBuf body, @Nullable ByteBuf response) {}

    /// @param message the server's error message, empty if there is none
    record Result(CallOutcome outcome, String message) {
        private static final Result ANSWERED = new Result(CallOutcome.ANSWERED, "");
    }

    private record OpenCall(CompletableFuture<Result> outcome, long deadlineNanos, @Nullable ByteBuf response) {}

    private final AsciiString scheme;
    private final AsciiString authority;
    private final Http2ConnectionHandler http2;
    private final ChannelFuture connected;
    private final long timeoutNanos;
    /// Open calls by stream id. All calls have the same timeout, so the first one expires first.
    private final SequencedMap<Integer, OpenCall> calls = new LinkedHashMap<>();
    /// Number of calls that wait for the connection to open.
    private int waitingCount;
    private boolean isFlushScheduled;
    private boolean isExpiryScheduled;

    /// Starts connecting in the background.
    ///
    /// @param tls null for clear text
    GrpcChannel(Endpoint endpoint, @Nullable ChannelHandler tls, EventLoopGroup loop, Duration timeout) {
        scheme = tls == null ? HTTP : HTTPS;
        timeoutNanos = timeout.toNanos();
        authority = AsciiString.of(URI.create(endpoint.url()).getAuthority());
        ResponseListener listener = new ResponseListener();
        http2 = new Http2ConnectionHandlerBuilder().server(false).frameListener(listener).gracefulShutdownTimeoutMillis(0)
                .initialSettings(Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES)).build();
        http2.connection().addListener(listener);
        connected = new Bootstrap().group(loop).channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX).handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(tls);
                        }
                        channel.pipeline().addLast(http2, new CloseOnError());
                    }
                }).connect(endpoint.host(), endpoint.port());
    }

    /// The headers of a call.
    ///
    /// @param token empty for none
    static AsciiString[] headers(String token) {
        return Stream.concat(Stream.of(GRPC_HEADERS), token.isEmpty() ? Stream.of() : Stream.of("token", token).map(AsciiString::of))
                .toArray(AsciiString[]::new);
    }

    /// Whether the connection works or is still being opened.
    boolean isOpen() {
        return connected.channel().isOpen();
    }

    int callCount() {
        return waitingCount + calls.size();
    }

    void call(Request request, CompletableFuture<Result> outcome) {
        if (connected.isDone()) {
            start(request, outcome);
            return;
        }
        waitingCount++;
        connected.addListener(_ -> {
            waitingCount--;
            try {
                start(request, outcome);
            } catch (RuntimeException | Error e) {
                outcome.completeExceptionally(e);
            }
        });
    }

    private void start(Request request, CompletableFuture<Result> outcome) {
        ChannelHandlerContext ctx = connected.isSuccess() ? connected.channel().pipeline().context(http2) : null;
        if (ctx == null) {
            outcome.complete(new Result(CallOutcome.UNREACHABLE, ""));
            return;
        }
        int id = http2.connection().local().incrementAndGetNextStreamId();
        calls.put(id, new OpenCall(outcome, System.nanoTime() + timeoutNanos, request.response));
        Http2Headers headers = ReadOnlyHttp2Headers.clientHeaders(false, POST, request.path, scheme, authority, request.headers);
        http2.encoder().writeHeaders(ctx, id, headers, 0, false, ctx.newPromise());
        if (http2.encoder().writeData(ctx, id, request.body, 0, true, ctx.newPromise()).cause() != null) {
            end(id, CallOutcome.UNKNOWN);
        }
        scheduleFlush(ctx);
        scheduleExpiry(ctx);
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

    /// One timer serves all calls. It is set for the oldest call, which has usually ended when the timer fires.
    private void scheduleExpiry(ChannelHandlerContext ctx) {
        if (!isExpiryScheduled && !calls.isEmpty()) {
            isExpiryScheduled = true;
            ctx.executor().schedule(() -> expire(ctx), nanosToFirstDeadline(), TimeUnit.NANOSECONDS);
        }
    }

    private long nanosToFirstDeadline() {
        return calls.firstEntry().getValue().deadlineNanos - System.nanoTime();
    }

    private void expire(ChannelHandlerContext ctx) {
        while (!calls.isEmpty() && nanosToFirstDeadline() <= 0) {
            int id = calls.firstEntry().getKey();
            end(id, CallOutcome.UNKNOWN);
            http2.resetStream(ctx, id, Http2Error.CANCEL.code(), ctx.newPromise());
            scheduleFlush(ctx);
        }
        isExpiryScheduled = false;
        scheduleExpiry(ctx);
    }

    private void end(int id, CallOutcome outcome) {
        end(id, outcome, "");
    }

    private void end(int id, CallOutcome outcome, CharSequence message) {
        OpenCall call = calls.remove(id);
        if (call != null) {
            call.outcome.complete(outcome == CallOutcome.ANSWERED ? Result.ANSWERED : new Result(outcome, message.toString()));
        }
    }

    /// etcd reports a write with an unknown outcome as UNAVAILABLE (14), DEADLINE_EXCEEDED (4), CANCELLED (1) or UNKNOWN (2).
    private static CallOutcome outcome(CharSequence status) {
        return switch (status.toString()) {
            case "0" -> CallOutcome.ANSWERED;
            case "1", "2", "4", "14" -> CallOutcome.UNKNOWN;
            default -> CallOutcome.REFUSED;
        };
    }

    private final class ResponseListener extends Http2EventAdapter {
        @Override
        public void onHeadersRead(ChannelHandlerContext ctx, int id, Http2Headers headers, int dependency, short weight, boolean exclusive,
                int padding, boolean last) {
            CharSequence status = headers.get(STATUS);
            if (status != null) {
                end(id, outcome(status), headers.get(MESSAGE, ""));
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last) {
            int processedBytes = data.readableBytes() + padding;
            OpenCall call = calls.get(id);
            if (call != null && call.response != null) {
                call.response.writeBytes(data, Math.min(data.readableBytes(), call.response.maxWritableBytes()));
            }
            return processedBytes;
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            end(stream.id(), CallOutcome.UNKNOWN);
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
