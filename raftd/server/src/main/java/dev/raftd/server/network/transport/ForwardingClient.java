package dev.raftd.server.network.transport;

import dev.raftd.api.NoDelaySocketFactory;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Uncaught;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.Headers;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/// Sends the calls of clients to another member's peer port: gRPC calls over HTTP/2, and others over HTTP/1.1. Thread-safe; never blocks.
public final class ForwardingClient implements AutoCloseable {
    private static final int IDLE_CONNECTIONS_MAX = 32;
    /// A response is counted in steps of this size. The first step is not counted.
    private static final int STEP_BYTES = 64 << 10;
    private static final String GRPC = "application/grpc";

    /// @param target    path and query, percent-encoded
    /// @param mediaType null if the body is empty
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record PeerRequest(String method, String target, @Nullable String mediaType, byte[] body) {
        public static PeerRequest get(String target) {
            return new PeerRequest("GET", target, null, new byte[0]);
        }

        /// @param body the framed request message
        public static PeerRequest grpc(String path, byte[] body) {
            return new PeerRequest("POST", path, GRPC, body);
        }

        public boolean isGrpc() {
            return GRPC.equals(mediaType);
        }

        public boolean isRead() {
            return method.equals("GET");
        }
    }

    /// @param headers the headers and trailers, by their names in lower case
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record PeerResponse(int status, Map<String, String> headers, byte[] body) {}

    /// The response does not fit into the memory for pending requests.
    public static final class ResponseTooLargeException extends IOException {
        private static final long serialVersionUID = 1;
    }

    private record Destination(PeerUrl url, boolean isGrpc, boolean isRead) {}

    private final PeerDialer dialer;
    private final Budget responseBytes;
    private final Map<Destination, OkHttpClient> clients = new ConcurrentHashMap<>();
    private final Set<CompletableFuture<?>> running = ConcurrentHashMap.newKeySet();

    /// @param responseBytes counts large responses while they are read
    public ForwardingClient(PeerDialer dialer, Budget responseBytes) {
        this.dialer = dialer;
        this.responseBytes = responseBytes;
    }

    public static boolean isValid(String peerUrl) {
        return PeerUrl.parse(peerUrl) != null;
    }

    /// Cancelling the result cancels the request. It fails with a [ConnectException] if the request was certainly not sent.
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public CompletableFuture<PeerResponse> send(String peerUrl, PeerRequest request, Map<String, String> headers, long timeoutMillis) {
        CompletableFuture<PeerResponse> result = new CompletableFuture<>();
        running.add(result);
        Uncaught.whenComplete(result, (_, _) -> running.remove(result));
        Thread.ofVirtual().name("forwarder").start(() -> {
            try {
                Call call = call(PeerUrl.get(peerUrl), request, headers);
                call.timeout().timeout(timeoutMillis, TimeUnit.MILLISECONDS);
                Uncaught.whenComplete(result, (_, _) -> {
                    if (result.isCancelled()) {
                        call.cancel();
                    }
                });
                result.complete(execute(call));
            } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private Call call(PeerUrl url, PeerRequest request, Map<String, String> headers) {
        String type = request.mediaType();
        boolean hasBody = request.method().equals("POST") || request.method().equals("PUT");
        // The socket decides where the request goes. The receiver checks Host only to reject web pages.
        Request.Builder builder = new Request.Builder().url("http://localhost" + request.target())
                .method(request.method(), hasBody ? RequestBody.create(request.body(), type == null ? null : MediaType.get(type)) : null);
        headers.forEach(builder::header);
        if (request.isGrpc()) {
            builder.header("te", "trailers");
        }
        return clients.computeIfAbsent(new Destination(url, request.isGrpc(), request.isRead()), this::client).newCall(builder.build());
    }

    private OkHttpClient client(Destination to) {
        return new OkHttpClient.Builder()
                .socketFactory(new NoDelaySocketFactory() {
                    @Override
                    public Socket createSocket() {
                        return new ForwardingSocket(dialer, to.url);
                    }
                })
                .dns(_ -> List.of(InetAddress.getLoopbackAddress()))
                .proxy(Proxy.NO_PROXY)
                .protocols(List.of(to.isGrpc ? Protocol.H2_PRIOR_KNOWLEDGE : Protocol.HTTP_1_1))
                .connectionSpecs(List.of(ConnectionSpec.CLEARTEXT))
                .connectionPool(new ConnectionPool(IDLE_CONNECTIONS_MAX, 1, TimeUnit.MINUTES))
                .connectTimeout(dialer.timeouts().connectMillis(), TimeUnit.MILLISECONDS)
                // a peer can die without closing an HTTP/2 connection; OkHttp closes it if a ping is not answered before the next one
                .pingInterval(dialer.timeouts().silenceMillis(), TimeUnit.MILLISECONDS)
                // A restart or a partition leaves dead connections in the pool. Only a read is safe to send again.
                .retryOnConnectionFailure(to.isRead)
                .followRedirects(false)
                .build();
    }

    private PeerResponse execute(Call call) throws IOException {
        long countedBytes = 0;
        try (Response response = call.execute()) {
            BufferedSource source = response.body().source();
            for (; source.request(countedBytes + STEP_BYTES); countedBytes += STEP_BYTES) {
                if (!responseBytes.tryAcquire(STEP_BYTES)) {
                    throw new ResponseTooLargeException();
                }
            }
            byte[] body = source.readByteArray();
            Map<String, String> headers = new HashMap<>();
            for (Headers part : List.of(response.headers(), response.trailers())) {
                part.forEach(header -> headers.put(header.getFirst().toLowerCase(Locale.ROOT), header.getSecond()));
            }
            return new PeerResponse(response.code(), headers, body);
        } finally {
            responseBytes.release(countedBytes);
        }
    }

    @Override
    public void close() {
        running.forEach(result -> result.cancel(false));
        clients.values().forEach(client -> client.connectionPool().evictAll());
    }
}
