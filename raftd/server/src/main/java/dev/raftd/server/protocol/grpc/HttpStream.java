package dev.raftd.server.protocol.grpc;

import dev.raftd.server.network.net.RequestIntake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.concurrent.PromiseCombiner;
import java.net.SocketAddress;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// An HTTP/2 stream that is no gRPC call. To the HTTP routes, it is a connection that carries one request. Confined to its event loop.
final class HttpStream extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final int BODY_WINDOW_BYTES = 1 << 20;
    private static final Pattern TARGET = Pattern.compile("[!-~]+");

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final ReceiveWindows.Window window;
    private long bodyBytes;
    private boolean isComplete;
    private final ChannelConfig config = new DefaultChannelConfig(this);
    private boolean open = true;
    /// Whether flushed parts are waiting for the client's window. They stay in the outbound buffer, so that writers notice.
    private boolean isWriting;
    private boolean hasResponded;

    HttpStream(GrpcConnection connection, Http2Stream stream) {
        super(connection.context().channel());
        this.connection = connection;
        this.stream = stream;
        window = connection.windows().of(stream);
    }

    /// @param last whether the request ends with its headers
    void open(Http2Headers headers, boolean last, Consumer<Channel> serve) {
        serve.accept(this);
        parent().eventLoop().register(this);
        pipeline().fireChannelRead(request(headers, last));
        data(Unpooled.EMPTY_BUFFER, 0, last);
    }

    private HttpRequest request(Http2Headers headers, boolean last) {
        try {
            HttpRequest request = HttpConversionUtil.toHttpRequest(stream.id(), headers, true);
            if (!TARGET.matcher(request.uri()).matches()) {
                throw new IllegalArgumentException("the path is not printable ASCII");
            }
            boolean hasBody = !last && !HttpMethod.GET.equals(request.method());
            if (hasBody && !HttpUtil.isContentLengthSet(request)) {
                HttpUtil.setTransferEncodingChunked(request, true);
            }
            return request;
        } catch (Http2Exception | RuntimeException e) {
            HttpRequest invalid = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
            invalid.setDecoderResult(DecoderResult.failure(e));
            return invalid;
        }
    }

    /// @param last whether the request ends with this data
    void data(ByteBuf data, int padding, boolean last) {
        window.received(data.readableBytes() + padding);
        bodyBytes += data.readableBytes();
        isComplete |= last;
        if (open && (last || data.isReadable())) {
            pipeline().fireChannelRead(last ? new DefaultLastHttpContent(data.retain()) : new DefaultHttpContent(data.retain()));
        }
        pipeline().fireChannelReadComplete();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) throws Exception {
        if (isWriting) {
            return;
        }
        isWriting = true;
        int count = buffer.size();
        PromiseCombiner parts = new PromiseCombiner(eventLoop());
        buffer.forEachFlushedMessage(part -> {
            write(part, parts);
            return true;
        });
        ChannelPromise written = newPromise();
        parts.finish(written);
        // as a task, because the encoder must not be entered while it completes a write
        written.addListener(_ -> eventLoop().execute(() -> written(buffer, count, written.isSuccess())));
        connection.execute(() -> {});
    }

    private void write(Object part, PromiseCombiner parts) {
        ChannelHandlerContext ctx = connection.context();
        boolean isInterim = part instanceof HttpResponse head && head.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        if (part instanceof HttpResponse head) {
            parts.add(connection.encoder().writeHeaders(ctx, stream.id(), HttpConversionUtil.toHttp2Headers(head, false), 0, false,
                    ctx.newPromise()));
        }
        if (part instanceof HttpContent content && !isInterim && !hasResponded) {
            hasResponded = part instanceof LastHttpContent;
            parts.add(connection.encoder().writeData(ctx, stream.id(), content.content().retainedDuplicate(), 0, hasResponded,
                    ctx.newPromise()));
        }
    }

    private void written(ChannelOutboundBuffer buffer, int count, boolean isSuccess) {
        for (int i = 0; i < count && open && isSuccess; i++) {
            buffer.remove();
        }
        isWriting = false;
        if (!isSuccess || hasResponded) {
            close();
        } else if (open) {
            unsafe().flush();
        }
    }

    /// The client has reset the stream, or the response is complete.
    void streamClosed() {
        // a complete response is closed once its writes are reported
        if (!hasResponded) {
            eventLoop().execute(this::close);
        }
    }

    @Override
    protected void doClose() {
        open = false;
        if (stream.state() != Http2Stream.State.CLOSED) {
            ChannelHandlerContext ctx = connection.context();
            Http2Error error = hasResponded && !isWriting ? Http2Error.NO_ERROR : Http2Error.INTERNAL_ERROR;
            connection.execute(() -> connection.resetStream(ctx, stream.id(), error.code(), ctx.newPromise()));
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException("the client has opened the stream"));
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop.equals(parent().eventLoop());
    }

    @Override
    protected SocketAddress localAddress0() {
        return parent().localAddress();
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return parent().remoteAddress();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("a stream has the address of its connection");
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    /// Called after each part of the body, unless the request waits for room.
    @Override
    protected void doBeginRead() {
        if (!isComplete && stream.state() != Http2Stream.State.CLOSED) {
            window.open(bodyBytes < RequestIntake.FREE_BYTES ? 0 : BODY_WINDOW_BYTES);
        }
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
