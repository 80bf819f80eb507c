package dev.raftd.server.http;

import com.google.protobuf.InvalidProtocolBufferException;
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
import java.util.function.BooleanSupplier;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forwards leader-only unary gRPC calls to the leader's peer port. Thread-safe.
///
/// A forwarded call is never forwarded again. If no leader is known, the call is served here, so that the client receives the reason.
/// If the leader changes before it responds, the call is retried at the new leader, so the methods must be safe to repeat.
final class GrpcForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcForwarder.class);
    private static final MediaType GRPC = MediaType.get("application/grpc");
    private static final int PREFIX_BYTES = 5;
    private static final int CALLS_MAX = 1_000;
    private static final int PENDING_BYTES_MAX = 32 << 20;
    /// Approximate memory of a forwarded call without its request.
    private static final int CALL_BYTES = 1 << 10;

    private final long id;
    private final Requests requests;
    private final OkHttpClient client;
    private final PendingForwards pending = new PendingForwards();
    /// Limits the calls that wait for the leader, because OkHttp queues any number of them. One permit per byte.
    private final Semaphore pendingBytes = new Semaphore(PENDING_BYTES_MAX);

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
        if (call.metadata(Paths.FORWARDED_BY.toLowerCase(Locale.ROOT)) != null) {
            return local.open(call);
        }
        return route(path, local, rewriter, call);
    }

    private GrpcHandler route(String path, GrpcMethod local, Supplier<UnaryOperator<byte[]>> rewriter, GrpcCall call) {
        long leader = requests.leader();
        if (leader == id || leader == 0) {
            return local.open(call);
        }
        String leaderUrl = requests.leaderPeerUrl();
        HttpUrl base = leaderUrl == null ? null : HttpUrl.parse(leaderUrl);
        HttpUrl url = base == null ? null : base.resolve(path);
        return url == null
                ? local.open(call)
                : GrpcMethod.oneRequest(one -> new ForwardedCall(leader, url, rewriter, one, () -> route(path, local, rewriter, one)))
                        .open(call);
    }

    /// Must be called at regular intervals.
    void tick() {
        pending.retryAt(requests.leader());
    }

    void close() {
        client.dispatcher().cancelAll();
        client.dispatcher().executorService().shutdown();
        client.connectionPool().evictAll();
    }

    /// One attempt to forward a call. Confined to the call's event loop.
    private final class ForwardedCall implements GrpcHandler {
        private final long leader;
        private final HttpUrl url;
        private final Supplier<UnaryOperator<byte[]>> rewriter;
        private final GrpcCall call;
        private final Supplier<GrpcHandler> nextAttempt;
        private @Nullable Call forwarded;
        private @Nullable GrpcHandler retried;
        private boolean cancelled;

        private ForwardedCall(long leader, HttpUrl url, Supplier<UnaryOperator<byte[]>> rewriter, GrpcCall call,
                Supplier<GrpcHandler> nextAttempt) {
            this.leader = leader;
            this.url = url;
            this.rewriter = rewriter;
            this.call = call;
            this.nextAttempt = nextAttempt;
        }

        @Override
        public void message(byte[] message) {
            // the request is kept twice: framed, and for a retry
            int permits = CALL_BYTES + 2 * message.length;
            if (!pendingBytes.tryAcquire(permits)) {
                call.end(new GrpcStatus(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED, "etcdserver: too many requests"));
                return;
            }
            byte[] framed = Unpooled.buffer(PREFIX_BYTES + message.length).writeByte(0).writeInt(message.length).writeBytes(message)
                    .array();
            Call attempt = client.newCall(new okhttp3.Request.Builder().url(url)
                    .header(Paths.FORWARDED_BY, Long.toUnsignedString(id))
                    .header("te", "trailers")
                    .post(RequestBody.create(framed, GRPC))
                    .build());
            forwarded = attempt;
            pending.add(attempt, leader, () -> {
                pendingBytes.release(permits);
                call.execute(() -> retry(message));
            });
            attempt.enqueue(new GrpcRelay(call, rewriter.get(), () -> complete(attempt, permits)));
        }

        private boolean complete(Call attempt, int permits) {
            if (!pending.complete(attempt)) {
                return false;
            }
            pendingBytes.release(permits);
            return true;
        }

        private void retry(byte[] message) {
            if (cancelled) {
                return;
            }
            GrpcHandler next = nextAttempt.get();
            retried = next;
            try {
                next.message(message);
                next.halfClosed();
            } catch (InvalidProtocolBufferException e) {
                call.end(new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage()));
            } catch (RuntimeException e) {
                // an exception must not reach the timer that retries the calls, because it would stop
                LOG.error("cannot retry {}", url.encodedPath(), e);
                call.end(new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "an internal error occurred; see the member's log"));
            }
        }

        @Override
        public void cancelled() {
            cancelled = true;
            if (retried != null) {
                retried.cancelled();
            } else if (forwarded != null) {
                forwarded.cancel();
            }
        }
    }

    /// Forwards the leader's response to the client.
    ///
    /// @param complete see [PendingForwards#complete]
    private record GrpcRelay(GrpcCall call, UnaryOperator<byte[]> rewriter, BooleanSupplier complete) implements Callback {
        private static final int RESPONSE_BYTES_MAX = 4 << 20;

        @Override
        public void onFailure(Call forwarded, IOException e) {
            if (!complete.getAsBoolean()) {
                return;
            }
            // the leader has probably failed; etcd's clients give up their leases if they receive "no leader"
            call.end(new GrpcStatus(GrpcStatus.GrpcCode.UNAVAILABLE, e instanceof ConnectException
                    ? "etcdserver: leader changed"
                    : "etcdserver: request timed out, possibly due to connection lost"));
        }

        @Override
        public void onResponse(Call forwarded, Response response) {
            try (response) {
                ByteBuf body = Unpooled.wrappedBuffer(response.body().bytes());
                String status = response.header("grpc-status");
                boolean trailersOnly = status != null;
                String code = trailersOnly ? status : response.trailers().get("grpc-status");
                String text = trailersOnly ? response.header("grpc-message") : response.trailers().get("grpc-message");
                if (!complete.getAsBoolean()) {
                    return;
                }
                GrpcMessageReader reader = new GrpcMessageReader(RESPONSE_BYTES_MAX, new Semaphore(RESPONSE_BYTES_MAX));
                while (body.isReadable()) {
                    byte[] message = reader.read(body);
                    if (message != null) {
                        call.sendEncoded(rewriter.apply(message));
                    }
                }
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
