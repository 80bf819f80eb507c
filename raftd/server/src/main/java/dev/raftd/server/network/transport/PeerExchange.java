package dev.raftd.server.network.transport;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// One HTTP/1.1 request to a peer port, on its own connection. Confined to one thread, except for [#close].
final class PeerExchange implements Closeable {
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final ObjectMapper JSON = ApiJson.lenient();
    private static final int READ_BYTES = 16 << 10;
    private static final byte[] LINE_END = {'\r', '\n'};

    /// A response, or the peer's permission to send the body.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Response(int status, HttpHeaders headers, byte[] body) {
        boolean isContinue() {
            return status == HttpResponseStatus.CONTINUE.code();
        }

        String header(String name) {
            return headers.get(name, "");
        }
    }

    private final PeerDialer dialer;
    private final PeerSocket socket;
    private final PeerUrl url;

    PeerExchange(PeerDialer dialer, PeerUrl url, int connectMillis) throws IOException {
        this.dialer = dialer;
        socket = dialer.dial(url, connectMillis);
        this.url = url;
    }

    /// Sends a GET request.
    ///
    /// @param timeoutMillis for connecting, and for the response
    static Response get(PeerDialer dialer, PeerUrl url, String target, int timeoutMillis) throws IOException {
        return get(dialer, url, target, timeoutMillis, timeoutMillis);
    }

    private static Response get(PeerDialer dialer, PeerUrl url, String target, int connectMillis, int timeoutMillis) throws IOException {
        try (PeerExchange exchange = new PeerExchange(dialer, url, connectMillis)) {
            exchange.send("GET", target, EmptyHttpHeaders.INSTANCE, timeoutMillis);
            return exchange.response(timeoutMillis);
        }
    }

    /// Requests a JSON document.
    static <T> T getJson(PeerDialer dialer, String peerUrl, String target, int timeoutMillis, Class<T> type) throws IOException {
        return getJson(dialer, peerUrl, target, timeoutMillis, timeoutMillis, type);
    }

    static <T> T getJson(PeerDialer dialer, String peerUrl, String target, int connectMillis, int timeoutMillis, Class<T> type)
            throws IOException {
        PeerUrl url = PeerUrl.parse(peerUrl);
        if (url == null) {
            throw new IOException("invalid URL: " + peerUrl);
        }
        Response response = get(dialer, url, target, connectMillis, timeoutMillis);
        if (response.status() != HttpResponseStatus.OK.code()) {
            throw new IOException(peerUrl + " answered " + response.status());
        }
        try {
            T document = JSON.readValue(response.body(), type);
            if (document != null) {
                return document;
            }
        } catch (JsonProcessingException e) {
            // treat it like any other response that is not from raftd
        }
        throw new IOException(peerUrl + " is not a peer port of raftd");
    }

    PeerSocket socket() {
        return socket;
    }

    /// Sends the request line and the headers.
    void send(String method, String target, HttpHeaders headers, long timeoutMillis) throws IOException {
        StringBuilder head = new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: " + url.authority() + "\r\n");
        headers.forEach(header -> head.append(header.getKey()).append(": ").append(header.getValue()).append("\r\n"));
        socket.write(ByteBuffer.wrap(head.append("\r\n").toString().getBytes(StandardCharsets.US_ASCII)), timeoutMillis);
    }

    /// Starts a POST request with a chunked body. The peer answers before the body is sent: see [Response#isContinue].
    Response openStream(String path, HttpHeaders headers, long timeoutMillis) throws IOException {
        send("POST", path, headers.add("Expect", "100-continue").add("Transfer-Encoding", "chunked"), timeoutMillis);
        return response(timeoutMillis);
    }

    /// Sends a part of the body. An empty one ends the body.
    void chunk(byte[] data, long timeoutMillis) throws IOException {
        byte[] size = Integer.toHexString(data.length).getBytes(StandardCharsets.US_ASCII);
        ByteBuffer chunk = ByteBuffer.allocate(size.length + data.length + 2 * LINE_END.length);
        socket.write(chunk.put(size).put(LINE_END).put(data).put(LINE_END).flip(), timeoutMillis);
    }

    /// Waits for the next response, for no longer than the timeout in total.
    Response response(long timeoutMillis) throws IOException {
        long startNanos = System.nanoTime();
        EmbeddedChannel parser = new EmbeddedChannel(new HttpResponseDecoder(), new HttpObjectAggregator(RESPONSE_BYTES_MAX));
        try {
            while (parser.inboundMessages().isEmpty()) {
                long leftMillis = timeoutMillis - PeerLink.millisSince(startNanos);
                if (leftMillis <= 0) {
                    throw new SocketTimeoutException("no answer within " + timeoutMillis + " ms");
                }
                ByteBuffer input = ByteBuffer.allocate(READ_BYTES);
                if (socket.read(input, leftMillis) >= 0) {
                    parser.writeInbound(Unpooled.wrappedBuffer(input.flip()));
                } else if (!parser.finish()) {
                    throw new EOFException("the connection was closed without a response");
                }
            }
            if (!(parser.inboundMessages().peek() instanceof FullHttpResponse response) || response.decoderResult().isFailure()) {
                throw new ProtocolException("the response is not valid HTTP");
            }
            if (PeerServer.NEEDS_TLS.equals(response.headers().get(PeerPaths.REFUSAL))) {
                throw dialer.clearTextRefused(url);
            }
            return new Response(response.status().code(), response.headers(), ByteBufUtil.getBytes(response.content()));
        } catch (DecoderException | PrematureChannelClosureException e) {
            throw new ProtocolException("the response is incomplete or too long");
        } finally {
            // an incomplete response would make the close throw
            parser.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {}
            });
            parser.finishAndReleaseAll();
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
