package dev.raftd.server.protocol.http;

import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.net.UnreadResponses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A streaming response. Confined to the event loop, except for [#later].
public final class StreamOutput {
    /// Limits the kernel's send buffer. With megabytes in the buffer, a stream over a slow link would appear to be stuck.
    private static final int STREAM_SEND_BUFFER_BYTES = 256 << 10;

    private final ClientConnection connection;
    private final Exchange exchange;

    StreamOutput(ClientConnection connection, Exchange exchange) {
        this.connection = connection;
        this.exchange = exchange;
    }

    /// Starts a stream of unlimited length.
    public void begin(String mediaType, Streaming stream) {
        begin(mediaType, -1, stream);
    }

    /// @param sizeBytes length of the stream, -1 if unknown
    public void begin(String mediaType, long sizeBytes, Streaming stream) {
        begin(HttpResponseStatus.OK, EmptyHttpHeaders.INSTANCE, mediaType, sizeBytes, stream);
    }

    /// @param sizeBytes length of the stream, -1 if unknown
    public void begin(HttpResponseStatus status, HttpHeaders extraHeaders, String mediaType, long sizeBytes, Streaming stream) {
        if (!connection.enterStream(exchange, status, stream)) {
            stream.closed();
            return;
        }
        connection.channel().config().setOption(ChannelOption.SO_SNDBUF, STREAM_SEND_BUFFER_BYTES);
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        head.headers()
                .add(extraHeaders)
                .set(HttpHeaderNames.CONTENT_TYPE, mediaType)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .add(exchange.headers())
                .set(Exchange.REQUEST_ID, exchange.requestId())
                .set(Exchange.CONTENT_TYPE_OPTIONS, Exchange.NOSNIFF);
        // HTTP/1.0 has no chunks: the stream ends with the connection
        if (sizeBytes >= 0) {
            head.headers().set(HttpHeaderNames.CONTENT_LENGTH, sizeBytes);
        } else if (connection.supportsChunks()) {
            head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        connection.out().write(head);
    }

    /// Completes the stream.
    public void end() {
        connection.endStream();
    }

    /// Closes the connection so that the client notices the missing data.
    public void abort() {
        connection.close();
    }

    public void later(Runnable task) {
        connection.execute(task);
    }

    public boolean isWritable() {
        return connection.isStreaming() && connection.channel().isWritable();
    }

    public void write(byte[] part) {
        connection.out().writeWithoutFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part)));
    }

    /// Writes a part of any size. Nothing else may be written until it has ended. If it fails, the connection is closed.
    ///
    /// @param ended receives null or the failure
    public void write(StreamedResponse.Body part, Consumer<@Nullable Throwable> ended) {
        StreamedResponse response = new StreamedResponse(connection.gate().pool(), connection.unread(), new StreamedResponse.Sink() {
            @Override
            public void execute(Runnable task) {
                later(task);
            }

            @Override
            public void write(ByteBuf chunk, boolean last, Consumer<Boolean> written) {
                var _ = connection.writeChunk(chunk, false).addListener(f -> written.accept(f.isSuccess()));
            }

            @Override
            public void ended(@Nullable Throwable failure) {
                connection.untrack();
                if (failure != null) {
                    abort();
                }
                if (failure != null && !(failure instanceof StreamedResponse.AbortedException)) {
                    exchange.fault(failure);
                }
                ended.accept(failure);
            }
        });
        connection.track(response);
        response.start(part);
    }

    /// Whether a large part has not ended yet.
    public boolean isInPart() {
        return connection.isTracking();
    }

    /// See [UnreadResponses#addOrWait]. Thread-safe.
    public boolean reserve(long bytes, Runnable retry) {
        return connection.unread().addOrWait(bytes, retry);
    }

    /// Releases reserved bytes when the client has received everything that was written so far.
    public void releaseWhenWritten(long bytes) {
        if (connection.isStreaming()) {
            connection.out().write(Unpooled.EMPTY_BUFFER).addListener(_ -> connection.unread().remove(bytes));
        } else {
            connection.unread().remove(bytes);
        }
    }

    public void flush() {
        connection.out().flush();
    }
}
