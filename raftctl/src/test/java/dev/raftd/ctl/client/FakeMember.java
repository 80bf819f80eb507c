package dev.raftd.ctl.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.TestPorts;
import dev.raftd.api.ApiJson;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembershipProof;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.api.SessionResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import okhttp3.Protocol;
import org.jspecify.annotations.Nullable;

/// An HTTP server with prepared responses. Each `METHOD target` has a list of responses, of which the last one repeats. A target without a
/// query also matches requests with a query that has no responses of its own.
///
/// Probes for a hang and requests that open sessions are answered by default and are not part of [#requests].
public final class FakeMember implements AutoCloseable {
    private static final ObjectMapper JSON = ApiJson.strict();

    private final String scheme;
    private final MockWebServer server = new MockWebServer();
    private final Map<String, List<MockResponse>> answers = new HashMap<>();
    private final Map<String, Runnable> actions = new ConcurrentHashMap<>();
    private final List<RecordedRequest> requests = new CopyOnWriteArrayList<>();
    private volatile Runnable probeAction = () -> {};

    public FakeMember() {
        this(0);
    }

    public FakeMember(int port) {
        this(port, null);
    }

    /// @param tls null for clear text; otherwise the server requires a client certificate
    public FakeMember(int port, @Nullable SSLContext tls) {
        scheme = tls == null ? "http" : "https";
        if (tls != null) {
            server.useHttps(tls.getSocketFactory());
            server.requireClientAuth();
            server.setProtocols(List.of(Protocol.HTTP_1_1));
        }
        server.setDispatcher(new Dispatcher() {
            @Override
            public MockResponse dispatch(RecordedRequest request) {
                if (request.getTarget().equals(Paths.VERSION) && request.getHeaders().get(MembershipProof.CHALLENGE_HEADER) == null) {
                    probeAction.run();
                    return new MockResponse.Builder().code(200).build();
                }
                return answer(request);
            }
        });
        try {
            server.start(InetAddress.getLoopbackAddress(), port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized MockResponse answer(RecordedRequest request) {
        List<MockResponse> opened = answers.get("POST " + Paths.SESSIONS);
        if (opened == null && request.getTarget().equals(Paths.SESSIONS)) {
            return response(new SessionResponse(7)).build();
        }
        requests.add(request);
        actions.getOrDefault(request.getTarget(), () -> {}).run();
        List<MockResponse> list = answers.get(request.getMethod() + " " + request.getTarget());
        if (list == null) {
            list = answers.get(request.getMethod() + " " + request.getTarget().replaceFirst("\\?.*", ""));
        }
        if (list == null) {
            return problem(Problem.of(ErrorCode.NOT_FOUND, "nothing at " + request.getTarget(), null, "r-0"));
        }
        return list.size() == 1 ? list.getFirst() : list.removeFirst();
    }

    public synchronized FakeMember on(String request, MockResponse answer) {
        answers.computeIfAbsent(request, _ -> new ArrayList<>()).add(answer);
        return this;
    }

    public FakeMember on(String request, Record answer) {
        return on(request, response(answer).build());
    }

    private static MockResponse.Builder response(Record answer) {
        return new MockResponse.Builder().code(200).setHeader("Content-Type", "application/json").body(json(answer));
    }

    public FakeMember refuse(String request, ErrorCode code, @Nullable Outcome outcome) {
        return on(request, problem(Problem.of(code, "test rejection", outcome, "r-1")));
    }

    /// Rejects the request after a delay.
    public FakeMember refuseAfter(String request, Duration delay, ErrorCode code) {
        MockResponse rejection = problem(Problem.of(code, "test rejection", null, "r-1"));
        return on(request, rejection.newBuilder().headersDelay(delay.toMillis(), TimeUnit.MILLISECONDS).build());
    }

    /// Closes the connection instead of responding.
    public FakeMember hangUp(String request) {
        return on(request, new MockResponse.Builder().onResponseStart(SocketEffect.ShutdownConnection.INSTANCE).build());
    }

    /// Never responds.
    public FakeMember stall(String request) {
        return on(request, new MockResponse.Builder().headersDelay(1, TimeUnit.HOURS).build());
    }

    /// Responds after a delay.
    public FakeMember slow(String request, Duration delay, Record answer) {
        return on(request, response(answer).headersDelay(delay.toMillis(), TimeUnit.MILLISECONDS).build());
    }

    public FakeMember text(String request, int status, String type, String body) {
        return on(request, new MockResponse.Builder().code(status).setHeader("Content-Type", type).body(body).build());
    }

    private static MockResponse problem(Problem problem) {
        return new MockResponse.Builder().code(problem.status()).setHeader("Content-Type", Problem.MEDIA_TYPE).body(json(problem)).build();
    }

    public static String json(Object value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Runs the action when a request for the target arrives, before responding.
    public void when(String target, Runnable action) {
        actions.put(target, action);
    }

    /// Runs the action when a client probes whether this member hangs, before responding.
    public void onProbe(Runnable action) {
        probeAction = action;
    }

    public String url() {
        return scheme + "://127.0.0.1:" + server.getPort();
    }

    public Endpoint endpoint() {
        return new Endpoint(url());
    }

    public int port() {
        return server.getPort();
    }

    public List<RecordedRequest> requests() {
        return requests;
    }

    /// A URL whose port is closed.
    public static String closedUrl() {
        return TestPorts.reserveUrl();
    }

    @Override
    public void close() {
        server.close();
    }
}
