package dev.raftd.ctl.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.api.GetResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.ConnectionSpec;
import okhttp3.EventListener;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/// HTTP connections to any number of members, kept alive between requests.
public final class MemberConnections implements AutoCloseable {
    static final int ANSWER_BYTES_MAX = 64 << 20;
    /// Long, because a member may have to write the file before it can send it.
    private static final Duration DOWNLOAD_IDLE_TIMEOUT = Duration.ofSeconds(90);
    /// Members send data on an idle stream every ten seconds.
    private static final Duration STREAM_IDLE_TIMEOUT = Duration.ofSeconds(30);
    private static final int PARTIAL_CONTENT = 206;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final @Nullable MediaType JSON = MediaType.parse("application/json");

    private final Duration downloadIdleTimeout;
    private final Duration streamIdleTimeout;
    private final ObjectMapper mapper = ApiJson.forResponses();
    private final ClientSecurity security;
    private final Authorization authorization;
    private final ConnectionPool pool;
    private final Map<Call, CallTracker> calls;
    private final AtomicBoolean cancelled;
    private final NetworkClock clock;
    /// Shared like the pool, because OkHttp only reuses a connection for a client with the same resolver.
    private final ClockedNetwork network;
    private @Nullable OkHttpClient plainClient;
    private @Nullable SecureClient secureClient;

    private record SecureClient(ClientTls tls, OkHttpClient client) {}

    private static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1L;

        TooLargeException() {
            super("the answer is larger than " + ANSWER_BYTES_MAX + " bytes");
        }
    }

    /// Tracks whether any byte of a request was written. If none was, the request certainly had no effect.
    private static final class CallTracker extends EventListener {
        private volatile boolean openedConnection;
        private volatile boolean connected;
        private volatile boolean sent;
        private volatile boolean answered;
        private volatile boolean cancelled;

        @Override
        public void connectStart(Call call, InetSocketAddress address, Proxy proxy) {
            openedConnection = true;
        }

        @Override
        public void secureConnectStart(Call call) {
            connected = true;
        }

        @Override
        public void requestHeadersStart(Call call) {
            connected = true;
            sent = true;
        }

        @Override
        public void responseHeadersEnd(Call call, Response response) {
            answered = true;
        }

        void cancel(Call call) {
            cancelled = true;
            call.cancel();
        }

        /// The member may close an idle connection just before it is reused. That is not a failure of the member.
        boolean mayHaveUsedStaleConnection() {
            return sent && !openedConnection && !answered;
        }
    }

    public MemberConnections() {
        this(ClientSecurity.NONE);
    }

    public MemberConnections(ClientSecurity security) {
        this(security, System::nanoTime);
    }

    /// @param nanos the time source of the [NetworkClock]
    public MemberConnections(ClientSecurity security, LongSupplier nanos) {
        this(security, DOWNLOAD_IDLE_TIMEOUT, STREAM_IDLE_TIMEOUT, new NetworkClock(nanos), null);
    }

    /// @param downloadIdleTimeout time without data after which a download counts as broken
    /// @param streamIdleTimeout   time without data after which a stream of records counts as broken
    MemberConnections(Duration downloadIdleTimeout, Duration streamIdleTimeout) {
        this(ClientSecurity.NONE, downloadIdleTimeout, streamIdleTimeout, new NetworkClock(System::nanoTime), null);
    }

    private MemberConnections(ClientSecurity security, Duration downloadIdleTimeout, Duration streamIdleTimeout, NetworkClock clock,
            @Nullable MemberConnections parent) {
        this.security = security;
        authorization = new Authorization(mapper, security);
        this.downloadIdleTimeout = downloadIdleTimeout;
        this.streamIdleTimeout = streamIdleTimeout;
        pool = parent == null ? new ConnectionPool() : parent.pool;
        calls = parent == null ? new ConcurrentHashMap<>() : parent.calls;
        cancelled = parent == null ? new AtomicBoolean() : parent.cancelled;
        this.clock = clock;
        network = parent == null ? new ClockedNetwork(clock) : parent.network;
    }

    /// Lets Jackson and OkHttp initialize their classes, which a second processor can do while picocli parses the command line.
    public static void initializeLibraries() {
        try {
            ApiJson.forResponses().readValue("null", GetResponse.class);
            var _ = new OkHttpClient.Builder();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Connections with another identity. They are cancelled and closed together with these.
    public MemberConnections with(ClientSecurity other) {
        return other == security ? this : new MemberConnections(other, downloadIdleTimeout, streamIdleTimeout, clock, this);
    }

    ClientSecurity security() {
        return security;
    }

    NetworkClock clock() {
        return clock;
    }

    Duration downloadIdleTimeout() {
        return downloadIdleTimeout;
    }

    public <T> Attempt<T> attempt(Endpoint endpoint, ApiRequest<T> request, Duration timeout) {
        clock.requestStarted();
        try {
            return exchangeOnLiveConnection(endpoint, request, timeout);
        } finally {
            clock.requestEnded();
        }
    }

    private <T> Attempt<T> exchangeOnLiveConnection(Endpoint endpoint, ApiRequest<T> request, Duration timeout) {
        if (request.safety() == ApiRequest.Safety.WRITE) {
            pool.evictAll(); // forces a new connection: a failure on a stale one would leave the outcome unknown
        }
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        CallTracker tracker = new CallTracker();
        Attempt<T> attempt = exchange(endpoint, request, timeout, tracker);
        long leftNanos = deadlineNanos - System.nanoTime();
        boolean shouldRetry = attempt instanceof Attempt.Lost && tracker.mayHaveUsedStaleConnection()
                && request.safety() != ApiRequest.Safety.WRITE
                && leftNanos > 0;
        if (!shouldRetry) {
            return attempt;
        }
        Attempt<T> second = exchange(endpoint, request, Duration.ofNanos(leftNanos), new CallTracker());
        return request.safety() == ApiRequest.Safety.READ ? second : afterLostWrite(attempt, second);
    }

    /// A member that crashed after it received the write also closes the connection. So a failed retry leaves the outcome unknown.
    private static <T> Attempt<T> afterLostWrite(Attempt<T> lost, Attempt<T> retry) {
        return switch (retry) {
            case Attempt.Answered<T> _ -> retry;
            case Attempt.Lost<T> _ -> retry;
            case Attempt.NotSent<T> _,Attempt.TlsFailed<T> _ -> lost;
            case Attempt.Cancelled<T> _ -> new Attempt.Cancelled<>(true);
            case Attempt.RefusedRequest<T>(Problem problem) -> Attempt.RefusedRequest.settlesEarlierAttempts(problem)
                    ? retry
                    : new Attempt.Lost<>("the connection was closed, and the retry failed with " + problem.code());
        };
    }

    private <T> Attempt<T> exchange(Endpoint endpoint, ApiRequest<T> request, Duration timeout, CallTracker tracker) {
        Call call;
        try {
            call = call(endpoint, request, tracker);
        } catch (TlsException e) {
            return new Attempt.TlsFailed<>(e.reason(), e.next());
        }
        // Other requests keep to real time, because a lease or a caller's retry may depend on it.
        ReadTimeout readTimeout = request.method().equals("GET") ? new ReadTimeout(clock, timeout, call::cancel) : null;
        if (readTimeout == null) {
            call.timeout().timeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        register(call, tracker);
        boolean staysOpen = false;
        try (readTimeout) {
            Response response = call.execute();
            try {
                if (request.answer() == JsonAnswer.class && response.isSuccessful() && isJson(response)) {
                    Attempt<T> opened = new Attempt.Answered<>(request.answer().cast(openAnswer(call, response)));
                    staysOpen = true;
                    // the end of a hedged request may still interrupt this thread, which must not cancel the answer that it has chosen
                    RequestThread.onInterrupt(() -> {});
                    return opened;
                }
                boolean isAnswer = response.isSuccessful() || request.answer() == HealthBody.class;
                return isAnswer ? answer(response, request.answer()) : refusal(endpoint, response, request.safety());
            } finally {
                if (!staysOpen) {
                    response.close();
                }
            }
        } catch (Authorization.UnprovenException e) {
            return new Attempt.NotSent<>(MemberVerifier.NOT_ASKED, Attempt.Fault.UNPROVEN);
        } catch (IOException failure) {
            IOException e = readTimeout != null && readTimeout.isExpired() ? new InterruptedIOException("timeout") : failure;
            if (tracker.cancelled || Thread.currentThread().isInterrupted()) {
                return new Attempt.Cancelled<>(tracker.sent, tracker.connected);
            }
            TlsException tls = tlsFailure(endpoint, e, tracker, request.safety());
            if (tls != null) {
                return new Attempt.TlsFailed<>(tls.reason(), tls.next());
            }
            String reason = FailureReasons.of(e, timeout);
            Attempt.Fault fault = switch (e) {
                case ConnectException _ -> Attempt.Fault.REFUSED;
                case InterruptedIOException _ when tracker.connected -> Attempt.Fault.NO_ANSWER;
                case TooLargeException _ -> Attempt.Fault.TOO_LARGE;
                default -> Attempt.Fault.OTHER;
            };
            return tracker.sent
                    ? new Attempt.Lost<>(reason, fault)
                    : new Attempt.NotSent<>(fault == Attempt.Fault.NO_ANSWER ? reason + " in the TLS handshake" : reason, fault);
        } finally {
            if (!staysOpen) {
                calls.remove(call);
            }
        }
    }

    private static boolean isJson(Response response) {
        return String.valueOf(response.header("Content-Type")).startsWith("application/json");
    }

    private JsonAnswer openAnswer(Call call, Response response) throws IOException {
        BufferedSource source = response.body().source();
        if (!source.request(JsonAnswer.BUFFERED_BYTES)) {
            // holds nothing, because a hedged request drops all answers but the first
            byte[] body = source.readByteArray();
            response.close();
            calls.remove(call);
            return new JsonAnswer(mapper, mapper.createParser(body), () -> false, () -> {});
        }
        call.timeout().cancel();
        source.timeout().timeout(streamIdleTimeout.toNanos(), TimeUnit.NANOSECONDS);
        return new JsonAnswer(mapper, mapper.createParser(source.inputStream()), call::isCanceled, () -> {
            response.close();
            calls.remove(call);
        });
    }

    /// Null if the request failed for another reason, or if it is a write that may have arrived.
    private @Nullable TlsException tlsFailure(Endpoint endpoint, IOException e, CallTracker tracker, ApiRequest.Safety safety) {
        if (!tracker.openedConnection || !tracker.connected || tracker.answered || e instanceof InterruptedIOException) {
            return null;
        }
        TlsException failure = endpoint.isSecure() ? security.explain(endpoint, e) : null;
        if (failure == null && (!tracker.sent || safety == ApiRequest.Safety.READ)) {
            failure = security.probe(endpoint);
        }
        if (failure != null) {
            security.tls().reload();
        }
        return failure;
    }

    private Call call(Endpoint endpoint, ApiRequest<?> request, CallTracker tracker) throws TlsException {
        okhttp3.Request.Builder builder = new okhttp3.Request.Builder().url(endpoint.url() + request.target())
                .method(request.method(), body(request)).tag(CallTracker.class, tracker)
                .tag(Authorization.Delivery.class, new Authorization.Delivery(endpoint))
                // No compression: the size limit then applies to the real size, and local connections are fast.
                .header("Accept-Encoding", "identity").header("User-Agent", "raftctl");
        IdempotencyHeader id = request.id();
        if (id != null) {
            builder.header(id.header(), id.value());
        }
        return client(endpoint).newCall(builder.build());
    }

    private static @Nullable RequestBody body(ApiRequest<?> request) {
        if (request.body() != null) {
            return RequestBody.create(request.body(), JSON);
        }
        return request.method().equals("GET") ? null : RequestBody.EMPTY;
    }

    private <T> Attempt<T> answer(Response response, Class<T> type) throws IOException {
        byte[] body = readBody(response);
        if (type == JsonAnswer.class) {
            return new Attempt.Lost<>(unexpectedFormat(response));
        }
        if (type == Void.class) {
            return new Attempt.Answered<>(voidAnswer());
        }
        try {
            T answer = mapper.readValue(body, type);
            String missing = answer == null ? "null" : RequiredFields.firstMissing(answer);
            return missing == null
                    ? new Attempt.Answered<>(answer)
                    : new Attempt.Lost<>(unexpectedFormat(response) + " (" + missing + " is missing)");
        } catch (JsonProcessingException e) {
            return new Attempt.Lost<>(unexpectedFormat(response));
        }
    }

    @SuppressWarnings({"NullAway", "unchecked"}) // null is the only value of type Void
    private static <T> T voidAnswer() {
        return (T) null;
    }

    private <T> Attempt<T> refusal(Endpoint endpoint, Response response, ApiRequest.Safety safety) throws IOException {
        if (Authorization.lacksLogin(response)) {
            return security.isDowngrade(endpoint)
                    ? new Attempt.TlsFailed<>("the password was not sent, because this URL does not use TLS",
                            "let the member advertise an https URL, or add this URL to -e")
                    : new Attempt.NotSent<>(MemberVerifier.NOT_ASKED, Attempt.Fault.UNPROVEN);
        }
        try {
            byte[] body = readBody(response);
            String path = response.request().url().encodedPath();
            Problem ofGateway = path.startsWith(ApiRequest.GATEWAY_PATH) || path.startsWith(Paths.ETCD)
                    ? GatewayErrors.problem(response.code(), mapper.readTree(body), safety != ApiRequest.Safety.READ)
                    : null;
            Problem problem = ofGateway != null ? ofGateway : mapper.readValue(body, Problem.class);
            return problem == null || RequiredFields.firstMissing(problem) != null
                    ? new Attempt.Lost<>(unexpectedFormat(response))
                    : new Attempt.RefusedRequest<>(problem);
        } catch (JsonProcessingException e) {
            return new Attempt.Lost<>(unexpectedFormat(response));
        }
    }

    private static byte[] readBody(Response response) throws IOException {
        BufferedSource source = response.body().source();
        if (source.request(ANSWER_BYTES_MAX + 1L)) {
            throw new TooLargeException();
        }
        return source.readByteArray();
    }

    private static String unexpectedFormat(Response response) {
        return "its answer (HTTP " + response.code() + ", " + response.header("Content-Type", "no type") + ") is not a raftd API response";
    }

    /// Opens a stream, which lasts as long as data keeps arriving. The timeout only applies until the first byte of the answer.
    <T> JsonLines<T> stream(Endpoint endpoint, String target, Class<T> type, Duration timeout) throws IOException, RequestException {
        CallTracker tracker = new CallTracker();
        Call call = call(endpoint, ApiRequest.read(target, Void.class), tracker);
        call.timeout().timeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        Response response = open(endpoint, call, tracker);
        response.body().source().timeout().timeout(streamIdleTimeout.toNanos(), TimeUnit.NANOSECONDS);
        return new JsonLines<>(mapper, type, response, () -> calls.remove(call), call);
    }

    /// Opens a download, which continues as long as data keeps arriving.
    ///
    /// @param part    part received so far, null for none
    /// @param timeout time limit for the response to start
    Download download(Endpoint endpoint, String target, Download.@Nullable DownloadedPart part, Duration timeout)
            throws IOException, RequestException {
        CallTracker tracker = new CallTracker();
        OkHttpClient downloadClient = client(endpoint).newBuilder().readTimeout(Duration.ZERO).build();
        okhttp3.Request.Builder request = call(endpoint, ApiRequest.read(target, Void.class), tracker).request().newBuilder();
        if (part != null) {
            request.header("Range", "bytes=" + part.bytes() + "-").header("If-Range", part.tag());
        }
        Call call = downloadClient.newCall(request.build());
        call.timeout().timeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        Response response = open(endpoint, call, tracker);
        response.body().source().timeout().timeout(downloadIdleTimeout.toNanos(), TimeUnit.NANOSECONDS);
        long fromBytes = part != null && response.code() == PARTIAL_CONTENT ? part.bytes() : 0;
        long sizeBytes = fromBytes + response.body().contentLength();
        Download download = new Download(endpoint, response, fromBytes, sizeBytes, downloadIdleTimeout, () -> calls.remove(call), call);
        if (sizeBytes >= fromBytes && startsAt(fromBytes, response)) {
            return download;
        }
        download.close();
        throw new IOException(unexpectedFormat(response));
    }

    private static boolean startsAt(long fromBytes, Response response) {
        return fromBytes == 0
                ? response.code() != PARTIAL_CONTENT
                : response.header("Content-Range", "").startsWith("bytes " + fromBytes + "-");
    }

    /// Limits the time until the answer starts, but not the time to read it.
    private Response open(Endpoint endpoint, Call call, CallTracker tracker) throws IOException, RequestException {
        register(call, tracker);
        try {
            Response response = call.execute();
            if (response.isSuccessful()) {
                call.timeout().cancel(); // clearTimeout() would have no effect here, because the deadline is set when the call starts
                return response;
            }
            Attempt<Void> refusal = refusal(endpoint, response, ApiRequest.Safety.READ);
            response.close();
            if (refusal instanceof Attempt.RefusedRequest<Void>(Problem problem)) {
                throw RequestException.refused(problem);
            }
            throw new IOException(refusal instanceof Attempt.NotSent<Void> unsent ? unsent.reason() : unexpectedFormat(response));
        } catch (IOException | RequestException e) {
            calls.remove(call);
            if (tracker.cancelled) {
                throw RequestException.interrupted(false);
            }
            TlsException tls = e instanceof IOException broken ? tlsFailure(endpoint, broken, tracker, ApiRequest.Safety.READ) : null;
            if (tls != null) {
                throw tls;
            }
            throw e;
        }
    }

    byte[] json(Object value) {
        try {
            return ApiJson.requestWriter(mapper).writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize the request body to JSON", e);
        }
    }

    private void register(Call call, CallTracker tracker) {
        calls.put(call, tracker);
        RequestThread.onInterrupt(() -> tracker.cancel(call));
        if (cancelled.get()) {
            tracker.cancel(call);
        }
    }

    /// Cancels running requests, and all new ones until [#resume] is called.
    public void cancelAll() {
        cancelled.set(true);
        calls.forEach((call, tracker) -> tracker.cancel(call));
    }

    public void resume() {
        cancelled.set(false);
    }

    private synchronized OkHttpClient client(Endpoint endpoint) throws TlsException {
        if (endpoint.isSecure()) {
            ClientTls tls = security.tls().load();
            if (secureClient == null || secureClient.tls != tls) {
                secureClient = new SecureClient(tls, tls.secure(builder()));
            }
            return secureClient.client;
        }
        // A client that only allows cleartext starts faster, because OkHttp does not load the trusted certificates.
        return plainClient = plainClient != null ? plainClient : builder().connectionSpecs(List.of(ConnectionSpec.CLEARTEXT)).build();
    }

    private OkHttpClient.Builder builder() {
        return new OkHttpClient.Builder().connectionPool(pool).addInterceptor(authorization).addNetworkInterceptor(authorization::guard)
                .socketFactory(network).dns(network).proxy(Proxy.NO_PROXY)
                .protocols(List.of(Protocol.HTTP_1_1)).followRedirects(false).retryOnConnectionFailure(false)
                .connectTimeout(CONNECT_TIMEOUT).readTimeout(Duration.ZERO).writeTimeout(Duration.ZERO)
                .eventListenerFactory(call -> {
                    CallTracker tracker = call.request().tag(CallTracker.class);
                    return tracker != null ? tracker : EventListener.NONE;
                });
    }

    /// Closes idle connections, which would otherwise delay the end of the process.
    @Override
    public void close() {
        cancelAll();
        pool.evictAll();
    }
}
