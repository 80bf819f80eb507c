package dev.raftd.server.http;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.transport.ForwardingSockets;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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

/// Forwards requests to the leader's peer port and returns its responses. Thread-safe.
final class LeaderProxy {
    private static final long RESPONSE_BYTES_MAX = 1 << 20;
    private static final MediaType JSON = MediaType.get(JsonBodies.MEDIA_TYPE);

    private final long id;
    private final int proxiedMax;
    private final OkHttpClient client;
    private final PendingForwards pending = new PendingForwards();

    LeaderProxy(HttpConfig config) {
        id = config.id();
        proxiedMax = config.limits().counts().proxiedMax();
        Dispatcher dispatcher = new Dispatcher(Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("leader-proxy-", 0).factory()));
        dispatcher.setMaxRequestsPerHost(proxiedMax);
        client = new OkHttpClient.Builder().dispatcher(dispatcher)
                .socketFactory(new ForwardingSockets())
                .protocols(List.of(Protocol.HTTP_1_1))
                .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
                .retryOnConnectionFailure(false)
                .followRedirects(false)
                .callTimeout(config.limits().times().proxyMillis(), TimeUnit.MILLISECONDS)
                .build();
    }

    /// Serves a request here if this member is the leader, otherwise forwards it to the leader. A forwarded request is never forwarded
    /// again. If there is no leader, the request is served here, so that the client receives the reason.
    void atLeader(Requests requests, ClientRequest request, Exchange exchange, Runnable serveLocally) {
        route(requests, request, exchange, serveLocally, ProxyAttempt.ONLY);
    }

    /// Like [#atLeader], for a request that is safe to repeat. It is retried if the leader changes before it responds.
    void atLeaderWithRetry(Requests requests, ClientRequest request, Exchange exchange, Runnable serveLocally) {
        route(requests, request, exchange, serveLocally, ProxyAttempt.FIRST);
    }

    /// Must be called at regular intervals.
    ///
    /// @param leader the current leader, 0 for none
    void tick(long leader) {
        pending.retryAt(leader);
    }

    private enum ProxyAttempt {
        ONLY,
        FIRST,
        /// Exempt from the limit, because the cancelled attempt may still be counted.
        RETRY
    }

    private void route(Requests requests, ClientRequest request, Exchange exchange, Runnable serveLocally, ProxyAttempt attempt) {
        long leader = requests.leader();
        if (leader == id || leader == 0 || request.headers().contains(Paths.FORWARDED_BY)) {
            serveLocally.run();
            return;
        }
        String leaderUrl = requests.leaderPeerUrl();
        HttpUrl base = leaderUrl == null ? null : HttpUrl.parse(leaderUrl);
        HttpUrl url = base == null ? null : base.resolve(request.target());
        if (url == null) {
            exchange.problem(ErrorCode.LEADER_URL_UNKNOWN,
                    MemberIds.member(leader) + " is the leader, but this member does not know its peer URL yet");
        } else if (attempt != ProxyAttempt.RETRY && client.dispatcher().runningCallsCount() >= proxiedMax) {
            exchange.problem(ErrorCode.OVERLOADED, proxiedMax + " requests are already being forwarded to the leader, which is the limit");
        } else {
            Call call = client.newCall(buildForwardedRequest(request, url));
            if (attempt != ProxyAttempt.ONLY) {
                pending.add(call, leader, () -> exchange.later(() -> route(requests, request, exchange, serveLocally, ProxyAttempt.RETRY)));
            }
            call.enqueue(new HttpRelay(exchange, HttpMethod.GET.equals(request.method()),
                    () -> attempt == ProxyAttempt.ONLY || pending.complete(call)));
        }
    }

    private okhttp3.Request buildForwardedRequest(ClientRequest request, HttpUrl url) {
        boolean hasBody = !HttpMethod.DELETE.equals(request.method()) && !HttpMethod.GET.equals(request.method());
        boolean isJson = request.headers().contains(HttpHeaderNames.CONTENT_TYPE);
        RequestBody body = hasBody ? RequestBody.create(request.body(), isJson ? JSON : null) : null;
        return new okhttp3.Request.Builder().url(url)
                .method(request.method().name(), body)
                .header(Paths.FORWARDED_BY, Long.toUnsignedString(id))
                // the leader checks Host only to reject web pages, and may not recognize the host name in its peer URL
                .header("Host", "localhost")
                .build();
    }

    void close() {
        client.dispatcher().cancelAll();
        client.dispatcher().executorService().shutdown();
        client.connectionPool().evictAll();
    }

    /// @param complete see [PendingForwards#complete]
    private record HttpRelay(Exchange exchange, boolean isRead, BooleanSupplier complete) implements Callback {
        @Override
        public void onFailure(Call call, IOException e) {
            if (!complete.getAsBoolean()) {
                return;
            }
            if (isRead) {
                exchange.problemLater(ErrorCode.LEADER_UNREACHABLE, "the leader does not respond to this member at its peer URL",
                        Outcome.NOT_APPLIED);
            } else if (e instanceof ConnectException) {
                exchange.problemLater(ErrorCode.LEADER_UNREACHABLE, "this member cannot connect to the leader's peer URL",
                        Outcome.NOT_APPLIED);
            } else {
                exchange.problemLater(ErrorCode.CHANGE_OUTCOME_UNKNOWN, "the leader did not respond to the forwarded request",
                        Outcome.UNKNOWN);
            }
        }

        @Override
        public void onResponse(Call call, Response response) {
            try (response) {
                byte[] body = response.peekBody(RESPONSE_BYTES_MAX).bytes();
                String mediaType = response.header("Content-Type", "");
                boolean tooLong = response.body().source().request(RESPONSE_BYTES_MAX + 1);
                if (!complete.getAsBoolean()) {
                    return;
                }
                if (tooLong) {
                    exchange.problemLater(ErrorCode.LEADER_UNREACHABLE,
                            "the leader's response is longer than " + RESPONSE_BYTES_MAX + " bytes, so this member cannot forward it",
                            isRead ? Outcome.NOT_APPLIED : Outcome.UNKNOWN);
                } else if (JsonBodies.MEDIA_TYPE.equals(mediaType) || Problem.MEDIA_TYPE.equals(mediaType)) {
                    exchange.respondLater(response.code(), mediaType, body);
                } else {
                    exchange.problemLater(ErrorCode.INTERNAL, "the leader sent a response that is neither JSON nor an error",
                            Outcome.UNKNOWN);
                }
            } catch (IOException e) {
                onFailure(call, e);
            }
        }
    }
}
