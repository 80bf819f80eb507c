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
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.ConnectionSpec;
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
/// A call that is safe to repeat is retried until the timeout if the leader changes or cannot be reached. Other calls are sent once.
final class GrpcForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcForwarder.class);
    private static final MediaType GRPC = MediaType.get("application/grpc");
    private static final int PREFIX_BYTES = 5;
    private static final int CALLS_MAX = 1_000;
    private static final int PENDING_BYTES_MAX = 32 << 20;
    /// Approximate memory of a forwarded call without its request.
    private static final int CALL_BYTES = 1 << 10;
    /// Approximate memory of a call that may be retried, without its request.
    private static final int RETRY_BYTES = 128;
    private static final GrpcStatus LEADER_CHANGED = new GrpcStatus(GrpcStatus.GrpcCode.UNAVAILABLE, "etcdserver: leader changed");
    private static final GrpcStatus TOO_MANY_REQUESTS = new GrpcStatus(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED,
            "etcdserver: too many requests");

    private final long id;
    private final Requests requests;
    private final OkHttpClient client;
    private final int timeoutMillis;
    private final PendingForwards pending = new PendingForwards();
    /// The calls to retry at the next tick.
    private final Queue<Runnable> retries = new ConcurrentLinkedQueue<>();
    /// Limits the calls that wait for the leader, because OkHttp queues any number of them. One permit per byte.
    private final Semaphore pendingBytes = new Semaphore(PENDING_BYTES_MAX);

    GrpcForwarder(HttpConfig config, Requests requests) {
        id = config.id();
        this.requests = requests;
        timeoutMillis = config.limits().times().proxyMillis();
        Dispatcher dispatcher = new Dispatcher(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("grpc-forwarder-", 0).factory()));
        dispatcher.setMaxRequests(CALLS_MAX);
        dispatcher.setMaxRequestsPerHost(CALLS_MAX);
        client = new OkHttpClient.Builder().dispatcher(dispatcher)
                .socketFactory(new ForwardingSockets())
                .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
                .retryOnConnectionFailure(false)
                .callTimeout(timeoutMillis, TimeUnit.MILLISECONDS)
                .build();
    }

    /// Opens a call on this member if it is the leader or the call was already forwarded, otherwise on the leader.
    GrpcHandler open(String path, GrpcMethod.AtLeader method, GrpcCall call) {
        if (call.metadata(Paths.FORWARDED_BY.toLowerCase(Locale.ROOT)) != null) {
            return method.open(call);
        }
        return method.repeatable()
                ? GrpcMethod.oneRequest(one -> new RetriedCall(path, method, one)).open(call)
                : route(path, method, requests.leader(), call);
    }

    private GrpcHandler route(String path, GrpcMethod.AtLeader method, long leader, GrpcCall call) {
        if (isLocal(leader)) {
            return method.open(call);
        }
        String leaderUrl = requests.leaderPeerUrl();
        HttpUrl base = leaderUrl == null ? null : HttpUrl.parse(leaderUrl);
        HttpUrl url = base == null ? null : base.resolve(path);
        return url == null ? method.open(call) : GrpcMethod.oneRequest(one -> new ForwardedCall(leader, url, method, one)).open(call);
    }

    private boolean isLocal(long leader) {
        return leader == id || leader == 0;
    }

    /// Must be called at regular intervals, by one thread at a time.
    void tick() {
        pending.retryAt(requests.leader());
        // a retry that fails immediately waits for the next tick
        for (int left = retries.size(); left > 0; left--) {
            retries.remove().run();
        }
    }

    void close() {
        client.dispatcher().cancelAll();
        client.dispatcher().executorService().shutdown();
        client.connectionPool().evictAll();
    }

    /// A call that is safe to repeat. Each attempt responds through this wrapper. Confined to the call's event loop, except for [#end].
    private final class RetriedCall extends ForwardingCall implements GrpcHandler {
        private final String path;
        private final GrpcMethod.AtLeader method;
        private final long startNanos = System.nanoTime();
        private byte[] request = {};
        private int permits;
        private @Nullable GrpcHandler attempt;
        private volatile boolean forwarded;
        private boolean cancelled;

        private RetriedCall(String path, GrpcMethod.AtLeader method, GrpcCall call) {
            super(call);
            this.path = path;
            this.method = method;
        }

        @Override
        public void message(byte[] message) {
            if (!pendingBytes.tryAcquire(RETRY_BYTES + message.length)) {
                finish(TOO_MANY_REQUESTS);
                return;
            }
            permits = RETRY_BYTES + message.length;
            request = message;
            startAttempt();
        }

        @Override
        public void halfClosed() {
            if (attempt == null) {
                finish(GrpcMethod.MISSING_REQUEST);
            }
        }

        private void startAttempt() {
            if (cancelled) {
                return;
            }
            long leader = requests.leader();
            forwarded = !isLocal(leader);
            try {
                GrpcHandler next = route(path, method, leader, this);
                attempt = next;
                next.message(request);
                next.halfClosed();
            } catch (InvalidProtocolBufferException e) {
                finish(new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage()));
            } catch (RuntimeException e) {
                // an exception must not reach the retry timer, because that would stop the timer
                LOG.error("{} failed", path, e);
                finish(new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "an internal error occurred; see the member's log"));
            }
        }

        /// Ends an attempt. If this member itself is unavailable, the call ends too, so that the client tries another member.
        @Override
        public void end(GrpcStatus status) {
            boolean leaderFailed = forwarded ? status.code() == GrpcStatus.GrpcCode.UNAVAILABLE : status.equals(LEADER_CHANGED);
            if (leaderFailed && !ResponseOutput.hasElapsed(startNanos, System.nanoTime(), timeoutMillis)) {
                retries.add(() -> execute(this::startAttempt));
            } else {
                execute(() -> finish(status));
            }
        }

        private void finish(GrpcStatus status) {
            release();
            super.end(status);
        }

        private void release() {
            pendingBytes.release(permits);
            permits = 0;
        }

        @Override
        public void cancelled() {
            cancelled = true;
            release();
            if (attempt != null) {
                attempt.cancelled();
            }
        }
    }

    /// One attempt to forward a call. Confined to the call's event loop.
    private final class ForwardedCall implements GrpcHandler {
        private final long leader;
        private final HttpUrl url;
        private final GrpcMethod.AtLeader method;
        private final GrpcCall call;
        private @Nullable Call forwarded;

        private ForwardedCall(long leader, HttpUrl url, GrpcMethod.AtLeader method, GrpcCall call) {
            this.leader = leader;
            this.url = url;
            this.method = method;
            this.call = call;
        }

        @Override
        public void message(byte[] message) {
            int permits = CALL_BYTES + message.length;
            if (!pendingBytes.tryAcquire(permits)) {
                call.end(TOO_MANY_REQUESTS);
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
            if (method.repeatable()) {
                pending.add(attempt, leader, () -> {
                    pendingBytes.release(permits);
                    call.end(LEADER_CHANGED);
                });
            }
            attempt.enqueue(new GrpcRelay(call, method.rewriter().get(), () -> complete(attempt, permits)));
        }

        private boolean complete(Call attempt, int permits) {
            if (method.repeatable() && !pending.complete(attempt)) {
                return false;
            }
            pendingBytes.release(permits);
            return true;
        }

        @Override
        public void cancelled() {
            if (forwarded != null) {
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
            call.end(e instanceof ConnectException
                    ? LEADER_CHANGED
                    : new GrpcStatus(GrpcStatus.GrpcCode.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"));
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
