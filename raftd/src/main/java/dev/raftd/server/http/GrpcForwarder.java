package dev.raftd.server.http;

import dev.raftd.api.Paths;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.transport.ForwardingSockets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.Dispatcher;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/// Forwards leader-only unary gRPC calls to the leader's peer port. Thread-safe.
///
/// A forwarded call is never forwarded again. If no leader is known, the call is served here, so that the client receives the reason.
final class GrpcForwarder {
    private static final MediaType GRPC = MediaType.get("application/grpc");
    private static final int PREFIX_BYTES = 5;
    private static final int CALLS_MAX = 1_000;

    private final long id;
    private final Requests requests;
    private final OkHttpClient client;

    GrpcForwarder(HttpConfig config, Requests requests) {
        id = config.id();
        this.requests = requests;
        Dispatcher dispatcher = new Dispatcher(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("grpc-forwarder-", 0).factory()));
        dispatcher.setMaxRequests(CALLS_MAX);
        dispatcher.setMaxRequestsPerHost(CALLS_MAX);
        client = new OkHttpClient.Builder().dispatcher(dispatcher)
                .socketFactory(new ForwardingSockets())
                .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                .retryOnConnectionFailure(false)
                .callTimeout(config.limits().times().proxyMillis(), TimeUnit.MILLISECONDS)
                .build();
    }

    /// Opens a call on this member if it is the leader or the call was already forwarded, otherwise on the leader.
    ///
    /// @param rewriter see [GrpcMethod.AtLeader]
    GrpcHandler open(String path, GrpcMethod local, Supplier<UnaryOperator<byte[]>> rewriter, GrpcCall call) {
        long leader = requests.leader();
        if (leader == id || leader == 0 || call.metadata(Paths.FORWARDED_BY.toLowerCase(Locale.ROOT)) != null) {
            return local.open(call);
        }
        String leaderUrl = requests.leaderPeerUrl();
        HttpUrl base = leaderUrl == null ? null : HttpUrl.parse(leaderUrl);
        HttpUrl url = base == null ? null : base.resolve(path);
        return url == null ? local.open(call) : new ForwardedCall(url, rewriter, call);
    }

    void close() {
        client.dispatcher().cancelAll();
        client.dispatcher().executorService().shutdown();
        client.connectionPool().evictAll();
    }

    private final class ForwardedCall implements GrpcHandler {
        private final HttpUrl url;
        private final Supplier<UnaryOperator<byte[]>> rewriter;
        private final GrpcCall call;
        private @Nullable Call forwarded;

        private ForwardedCall(HttpUrl url, Supplier<UnaryOperator<byte[]>> rewriter, GrpcCall call) {
            this.url = url;
            this.rewriter = rewriter;
            this.call = call;
        }

        @Override
        public void message(byte[] message) {
            byte[] framed = Unpooled.buffer(PREFIX_BYTES + message.length).writeByte(0).writeInt(message.length).writeBytes(message)
                    .array();
            forwarded = client.newCall(new okhttp3.Request.Builder().url(url)
                    .header(Paths.FORWARDED_BY, Long.toUnsignedString(id))
                    .header("te", "trailers")
                    .post(RequestBody.create(framed, GRPC))
                    .build());
            forwarded.enqueue(new GrpcRelay(call, rewriter.get()));
        }

        @Override
        public void cancelled() {
            if (forwarded != null) {
                forwarded.cancel();
            }
        }
    }

    /// Forwards the leader's response to the client.
    private record GrpcRelay(GrpcCall call, UnaryOperator<byte[]> rewriter) implements Callback {
        private static final int RESPONSE_BYTES_MAX = 4 << 20;

        @Override
        public void onFailure(Call forwarded, IOException e) {
            // the leader has probably failed; etcd's clients give up their leases if they receive "no leader"
            call.end(new GrpcStatus(GrpcStatus.GrpcCode.UNAVAILABLE, e instanceof ConnectException
                    ? "etcdserver: leader changed"
                    : "etcdserver: request timed out, possibly due to connection lost"));
        }

        @Override
        public void onResponse(Call forwarded, Response response) {
            try (response) {
                ByteBuf body = Unpooled.wrappedBuffer(response.body().bytes());
                GrpcMessageReader reader = new GrpcMessageReader(RESPONSE_BYTES_MAX, new Semaphore(RESPONSE_BYTES_MAX));
                while (body.isReadable()) {
                    byte[] message = reader.read(body);
                    if (message != null) {
                        call.sendEncoded(rewriter.apply(message));
                    }
                }
                String status = response.header("grpc-status");
                boolean trailersOnly = status != null;
                String code = trailersOnly ? status : response.trailers().get("grpc-status");
                String text = trailersOnly ? response.header("grpc-message") : response.trailers().get("grpc-message");
                call.end(status(code, text));
            } catch (GrpcException e) {
                call.end(e.status());
            } catch (IOException e) {
                onFailure(forwarded, e);
            }
        }

        private static GrpcStatus status(@Nullable String code, @Nullable String text) {
            GrpcStatus.GrpcCode[] codes = GrpcStatus.GrpcCode.values();
            int number = code == null ? GrpcStatus.GrpcCode.UNKNOWN.ordinal() : Integer.parseInt(code);
            return new GrpcStatus(number < codes.length ? codes[number] : GrpcStatus.GrpcCode.UNKNOWN,
                    text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8));
        }
    }
}
