package dev.raftd.ctl.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.api.SessionResponse;
import dev.raftd.ctl.client.ApiRequest.Safety;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends requests to a cluster; [Failover] chooses the endpoint. The clients of the services build the requests, and share this sender.
/// It holds all their state, so they are cheap to create. Thread-safe.
public final class Cluster {
    private final MemberConnections transport;
    private final Failover failover;
    private final Duration timeout;
    /// Whether evidence and incidents must not name keys or prefixes.
    private final boolean hidesKeys;
    private final WriteSession session;

    private static final class WriteSession {
        final AtomicLong sequence = new AtomicLong();
        /// 0 before the first write.
        volatile long id;
    }

    public Cluster(MemberConnections transport, List<Endpoint> endpoints, Duration timeout) {
        this(transport, new Failover(transport, endpoints), timeout, false, new WriteSession());
    }

    private Cluster(MemberConnections transport, Failover failover, Duration timeout, boolean hidesKeys, WriteSession session) {
        this.session = session;
        this.transport = transport;
        this.failover = failover;
        this.timeout = timeout;
        this.hidesKeys = hidesKeys;
    }

    /// A client that shares the connections but uses other endpoints or another timeout.
    public Cluster with(List<Endpoint> others, Duration otherTimeout) {
        return new Cluster(transport, new Failover(transport, others), otherTimeout, hidesKeys, new WriteSession());
    }

    /// The same client with another timeout.
    public Cluster within(Duration otherTimeout) {
        return new Cluster(transport, failover, otherTimeout, hidesKeys, session);
    }

    /// A client that tries this endpoint before the others.
    public Cluster startingAt(Endpoint first) {
        List<Endpoint> all = Stream.concat(Stream.of(first), endpoints().stream()).distinct().toList();
        return new Cluster(transport, new Failover(transport, all), timeout, hidesKeys, session);
    }

    /// A client that asks the members to leave keys and prefixes out of their evidence and incidents.
    public Cluster hidingKeys() {
        return new Cluster(transport, failover, timeout, true, session);
    }

    /// A client for reads that tries all endpoints within the window, but accepts an answer until the timeout. The endpoint that answers
    /// also gets this client's next request.
    public Cluster hedgingWithin(Duration window) {
        return new Cluster(transport, failover.hedgingWithin(window), timeout, hidesKeys, session);
    }

    /// The clock for deadlines that are shorter than the timeout.
    public NetworkClock clock() {
        return transport.clock();
    }

    public ClientSecurity security() {
        return transport.security();
    }

    public Duration timeout() {
        return timeout;
    }

    public List<Endpoint> endpoints() {
        return failover.endpoints();
    }

    /// The endpoint that gets the next request.
    public Endpoint connected() {
        return failover.connected();
    }

    public boolean hidesKeys() {
        return hidesKeys;
    }

    public byte[] json(Object body) {
        return transport.json(body);
    }

    public <T> ApiRequest<T> unrepeatableWrite(String method, String target, @Nullable Object body, Class<T> answer) {
        return new ApiRequest<>(method, target, body == null ? null : transport.json(body), answer, Safety.WRITE, null);
    }

    public <T> T send(ApiRequest<T> request) throws RequestException {
        return failover.send(request, timeout);
    }

    /// Sends a write within a session. Opens a session before the first write, and a new one if the session has expired.
    public <T> T writeInSession(String method, String target, byte @Nullable [] body, Class<T> answer) throws RequestException {
        boolean isNewSession = session.id == 0;
        if (isNewSession) {
            session.id = send(new ApiRequest<>("POST", Paths.SESSIONS, null, SessionResponse.class, Safety.READ, null)).session();
            session.sequence.set(0);
        }
        try {
            IdempotencyHeader id = IdempotencyHeader.inSession(session.id, session.sequence.incrementAndGet());
            return send(new ApiRequest<>(method, target, body, answer, Safety.REPEATABLE_WRITE, id));
        } catch (RequestException e) {
            if (isNewSession || !isSessionExpired(e.problem()) || e.kind() != RequestException.RequestFailure.REFUSED) {
                throw e;
            }
            session.id = 0;
            return writeInSession(method, target, body, answer);
        }
    }

    private static boolean isSessionExpired(Problem problem) {
        return problem.code().equals(ErrorCode.SESSION_EXPIRED.toString());
    }

    /// Calls a method that takes and returns protobuf's JSON format. A write is sent only once.
    public ObjectNode post(String path, ObjectNode request, boolean write) throws RequestException {
        return send(new ApiRequest<>("POST", path, transport.json(request), ObjectNode.class, write ? Safety.WRITE : Safety.READ, null));
    }

    /// Sends a request to one endpoint, without failover. Returns a failure as a value.
    public <T> Attempt<T> attempt(Endpoint endpoint, ApiRequest<T> request) {
        return attempt(endpoint, request, timeout);
    }

    public <T> Attempt<T> attempt(Endpoint endpoint, ApiRequest<T> request, Duration timeLimit) {
        return transport.attempt(endpoint, request, timeLimit);
    }

    /// Opens a response that has one JSON value per line.
    public <T> JsonLines<T> stream(String target, Class<T> line) throws RequestException {
        return failover.open(endpoint -> transport.stream(endpoint, target, line, timeout), timeout);
    }

    public Download download(String target) throws RequestException {
        return download(target, null, _ -> timeout);
    }

    /// @param part        the part received so far, null for none
    /// @param idleTimeout how long each endpoint may send nothing
    public Download download(String target, Download.@Nullable DownloadedPart part, Function<Endpoint, Duration> idleTimeout)
            throws RequestException {
        return failover.open(endpoint -> transport.download(endpoint, target, part, idleTimeout.apply(endpoint)), timeout);
    }

    public Duration downloadIdleTimeout() {
        return transport.downloadIdleTimeout();
    }

    public byte[] downloadBytes(String path) throws RequestException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] buffer = new byte[8 << 10];
        try (Download download = download(path)) {
            for (int count = download.read(buffer); count >= 0; count = download.read(buffer)) {
                all.write(buffer, 0, count);
            }
        }
        return all.toByteArray();
    }

    /// Cancels running requests, and all new ones until [#resume] is called. This also ends a command that sends several requests.
    public void cancel() {
        transport.cancelAll();
    }

    public void resume() {
        transport.resume();
    }
}
