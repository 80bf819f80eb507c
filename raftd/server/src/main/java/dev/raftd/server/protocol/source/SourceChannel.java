package dev.raftd.server.protocol.source;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.raftd.api.NoDelaySocketFactory;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.network.tls.PortTls;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.ProtocolException;
import java.net.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.Headers;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.internal.connection.RealConnection;
import okio.BufferedSink;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/// gRPC calls with one request on one HTTP/2 connection. Thread-safe; [Responses] are confined to one thread, except for their `cancel`.
final class SourceChannel implements AutoCloseable {
    /// etcd counts calls by this value of the header `client-api-version`, which tells those of a copy from the others.
    static final String CLIENT_NAME = "raftd-follow";
    private static final int LINE_BYTES_MAX = 64 << 10;
    private static final MediaType GRPC = MediaType.get("application/grpc");
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final int PREFIX_BYTES = 5;
    /// Enough for the ids of five million leases.
    private static final int MESSAGE_BYTES_MAX = 64 << 20;
    private static final int PIECE_BYTES = 256 << 10;

    /// The server has ended a call with an error.
    static final class StatusException extends IOException {
        private static final long serialVersionUID = 1L;

        private final int code;

        StatusException(int code, String message) {
            super(message);
            this.code = code;
        }

        int code() {
            return code;
        }

        /// gRPC has one text for its limit of 2 GiB, and another from 4 GiB on.
        boolean isTooLargeToSend() {
            return says("send message larger than max") || says("message too large");
        }

        boolean says(String text) {
            return String.valueOf(getMessage()).contains(text);
        }
    }

    /// The request of a call. A change is sent at most once, and only on the connection whose server has proved its cluster id.
    static final class Outgoing extends RequestBody {
        private final byte[] frame;
        private final boolean isChange;
        private volatile boolean isSent;

        private Outgoing(MessageLite message, boolean isChange) {
            byte[] bytes = message.toByteArray();
            frame = ByteBuffer.allocate(PREFIX_BYTES + bytes.length).put((byte) 0).putInt(bytes.length).put(bytes).array();
            this.isChange = isChange;
        }

        static Outgoing read(MessageLite message) {
            return new Outgoing(message, false);
        }

        static Outgoing change(MessageLite message) {
            return new Outgoing(message, true);
        }

        /// Whether the last call with this request may have reached the server.
        boolean isSent() {
            return isSent;
        }

        @Override
        public MediaType contentType() {
            return GRPC;
        }

        @Override
        public long contentLength() {
            return frame.length;
        }

        @Override
        public boolean isOneShot() {
            return isChange;
        }

        @Override
        public void writeTo(BufferedSink sink) throws IOException {
            isSent = true;
            sink.write(frame);
        }
    }

    /// The responses of one call, which begins with the first [#next].
    static final class Responses<T> implements AutoCloseable {
        private final Call call;
        private final Parser<T> parser;
        private final Runnable onClose;
        private @Nullable Response response;
        /// The rest of the message that [#requirePiece] has begun.
        private long unreadBytes;

        private Responses(Call call, Parser<T> parser, Runnable onClose) {
            this.onClose = onClose;
            this.call = call;
            this.parser = parser;
        }

        /// Null after the last one.
        @Nullable
        T next() throws IOException {
            long size = nextSize();
            if (size > MESSAGE_BYTES_MAX) {
                throw new ProtocolException("it sends a message of " + size + " bytes");
            }
            return size < 0 ? null : parser.parseFrom(body().readByteArray(size));
        }

        private BufferedSource body() throws IOException {
            if (response == null) {
                response = call.execute();
                if (!String.valueOf(response.header("content-type")).startsWith(GRPC.toString())) {
                    throw new ProtocolException("it answers with the HTTP status " + response.code());
                }
            }
            return response.body().source();
        }

        /// Reads the prefix of the next message; -1 after the last one.
        private long nextSize() throws IOException {
            BufferedSource body = body();
            if (body.exhausted()) {
                Response ended = Objects.requireNonNull(response);
                requireSuccess(ended.header("grpc-status") != null ? ended.headers() : ended.trailers());
                return -1;
            }
            if (body.readByte() != 0) {
                throw new ProtocolException("it sends a compressed message");
            }
            return Integer.toUnsignedLong(body.readInt());
        }

        /// Like [#require], but returns a large message in several pieces, each with some of its fields.
        T requirePiece() throws IOException {
            unreadBytes = isInMessage() ? unreadBytes : nextSize();
            if (unreadBytes < 0) {
                throw new IOException("the call has ended early");
            }
            long size = unreadBytes <= PIECE_BYTES ? unreadBytes : sizeOfPiece();
            unreadBytes -= size;
            return parser.parseFrom(body().readByteArray(size));
        }

        private int sizeOfPiece() throws IOException {
            CodedInputStream ahead = CodedInputStream.newInstance(body().peek().inputStream());
            ahead.pushLimit((int) Math.min(unreadBytes, MESSAGE_BYTES_MAX));
            while (ahead.getTotalBytesRead() < PIECE_BYTES) {
                int tag = ahead.readTag();
                if (tag == 0 || !ahead.skipField(tag)) {
                    throw new ProtocolException("it sends an incomplete message");
                }
            }
            return ahead.getTotalBytesRead();
        }

        /// Whether the next piece belongs to the same message as the last one.
        boolean isInMessage() {
            return unreadBytes > 0;
        }

        /// The next response of a call that must not end here.
        T require() throws IOException {
            T message = next();
            if (message == null) {
                throw new IOException("the call has ended early");
            }
            return message;
        }

        private static void requireSuccess(Headers trailers) throws IOException {
            String status = String.valueOf(trailers.get("grpc-status"));
            if (!status.matches("\\d{1,2}")) {
                throw new ProtocolException("it ends a call without a status");
            }
            if (!status.equals("0")) {
                throw new StatusException(Integer.parseInt(status), String.valueOf(trailers.get("grpc-message")));
            }
        }

        void cancel() {
            call.cancel();
        }

        @Override
        public void close() {
            call.cancel();
            if (response != null) {
                response.close();
            }
            onClose.run();
        }
    }

    /// With TLS, etcd allows 2^32 - 1 concurrent streams. OkHttp reads that as -1, and would open a new connection for every call. It has
    /// no setting for the limit. Thread-safe.
    private static final class StreamLimit {
        private static final VarHandle LIMIT = findLimit();

        private StreamLimit() {}

        private static VarHandle findLimit() {
            try {
                return MethodHandles.privateLookupIn(RealConnection.class, MethodHandles.lookup()).findVarHandle(RealConnection.class,
                        "allocationLimit", int.class);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("this version of OkHttp has no RealConnection.allocationLimit", e);
            }
        }

        /// Call it before each request, because OkHttp applies the server's settings on another thread, at any time.
        static void repair(@Nullable Connection connection) {
            if (connection instanceof RealConnection real && (int) LIMIT.getVolatile(real) < 0) {
                LIMIT.setVolatile(real, Integer.MAX_VALUE);
            }
        }
    }

    private final String url;
    private final SourceErrors errors;
    private final OkHttpClient http;
    private final AtomicReference<@Nullable Connection> firstConnection = new AtomicReference<>();
    private volatile @Nullable Connection lastConnection;
    private volatile boolean isClosed;

    SourceChannel(String url, PortTls tls, boolean hasLogin) throws SourceException {
        this.url = url;
        errors = new SourceErrors(url, tls.settings().serving() != null, hasLogin);
        OkHttpClient.Builder builder = new OkHttpClient.Builder().proxy(Proxy.NO_PROXY).followRedirects(false)
                .socketFactory(new NoDelaySocketFactory()).connectTimeout(CONNECT_TIMEOUT).protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE));
        if (url.startsWith("https:")) {
            PortTls.DiallingContext context = tls.diallingContext();
            // the check covers the host name
            builder.protocols(List.of(Protocol.HTTP_2, Protocol.HTTP_1_1))
                    .sslSocketFactory(context.context().getSocketFactory(), context.check()).hostnameVerifier((_, _) -> true);
        }
        http = builder.addNetworkInterceptor(this::onConnection).build();
        if (HttpUrl.parse(url) == null) {
            throw errors.explain(new ProtocolException("its host name is not valid"));
        }
    }

    String url() {
        return url;
    }

    SourceErrors errors() {
        return errors;
    }

    private Response onConnection(Interceptor.Chain chain) throws IOException {
        firstConnection.compareAndSet(null, chain.connection());
        lastConnection = chain.connection();
        if (chain.request().body() instanceof Outgoing body && body.isChange
                && !Objects.equals(chain.connection(), firstConnection.get())) {
            throw new IOException("the connection has ended");
        }
        return chain.proceed(chain.request());
    }

    /// Reads the lines of the member's metrics. Without TLS, etcd serves them only in HTTP/1.1.
    void readMetrics(Consumer<String> lines, Duration timeout) throws IOException {
        OkHttpClient plain = http.newBuilder().protocols(List.of(Protocol.HTTP_1_1)).callTimeout(timeout).build();
        try (Response response = plain.newCall(new Request.Builder().url(url + "/metrics").build()).execute()) {
            BufferedSource body = response.body().source();
            while (response.isSuccessful() && !body.exhausted()) {
                lines.accept(body.readUtf8LineStrict(LINE_BYTES_MAX));
            }
        }
    }

    /// @param token   empty for none
    /// @param silence how long the server may send nothing; zero for no limit
    <T> Responses<T> open(String method, Outgoing body, Parser<T> parser, String token, Duration silence) {
        Request.Builder request = new Request.Builder().url(url + "/etcdserverpb." + method).post(body).header("te", "trailers")
                .header("user-agent", CLIENT_NAME).header("client-api-version", CLIENT_NAME).header("accept-encoding", "identity");
        body.isSent = false;
        // a member without a leader still reports its status, which shows that it runs
        if (!method.endsWith("/Status")) {
            request.header("hasleader", "true");
        }
        if (!token.isEmpty()) {
            request.header("token", token);
        }
        StreamLimit.repair(firstConnection.get());
        StreamLimit.repair(lastConnection);
        return new Responses<>(http.newBuilder().readTimeout(silence).build().newCall(request.build()), parser, this::evictIfClosed);
    }

    /// OkHttp closes only a connection without calls.
    private void evictIfClosed() {
        if (isClosed) {
            http.connectionPool().evictAll();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        evictIfClosed();
    }
}
