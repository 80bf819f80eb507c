package dev.raftd.server.protocol.http;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Admission;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.base.memory.FairQueue;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.net.UnreadResponses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request and its response, which is sent exactly once. Confined to the event loop, except for [#reply], [#later] and the methods whose
/// names end in `Later`.
public final class Exchange {
    static final AsciiString REQUEST_ID = AsciiString.cached("Request-Id");
    static final AsciiString CONTENT_TYPE_OPTIONS = AsciiString.cached("X-Content-Type-Options");
    static final AsciiString NOSNIFF = AsciiString.cached("nosniff");
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    /// Errors that usually clear up within a second. Their responses contain Retry-After.
    private static final Set<ErrorCode> TEMPORARY = EnumSet.of(ErrorCode.OVERLOADED, ErrorCode.NO_LEADER, ErrorCode.LEADER_URL_UNKNOWN,
            ErrorCode.LEADER_CHANGED, ErrorCode.SNAPSHOT_REPLACED, ErrorCode.RATE_LIMITED);
    private static final int UNCOUNTED_BYTES_MAX = 1 << 10;
    private static final ObjectWriter PROBLEMS = JsonBodies.writer(Problem.class);

    private final ClientConnection connection;
    private Caller caller;
    private final String requestId;
    private final long startNanos = System.nanoTime();
    private String route = HttpMetrics.NO_ROUTE;
    private boolean isWrite;
    private boolean needsRoot;
    private boolean answered;
    private HttpHeaders headers = EmptyHttpHeaders.INSTANCE;
    private @Nullable Runnable disconnectTask;
    private FairQueue.@Nullable Ticket ticket;
    private boolean isOverdue;

    Exchange(ClientConnection connection, Caller caller, String requestId) {
        this.caller = caller;
        this.connection = connection;
        this.requestId = requestId;
    }

    void routed(Route to) {
        route = to.name();
        isWrite = !to.method().equals(HttpMethod.GET);
        if (caller.credential() instanceof Credential.Nameless && to.access() != Access.CREDENTIAL) {
            // status 401 makes the page and other clients of HTTP ask for a password
            caller = caller.with(Credential.ABSENT);
        }
    }

    /// Keeps the request's memory until it is answered.
    public void hold(FairQueue.@Nullable Ticket granted) {
        ticket = granted;
    }

    /// Leaves it to the caller to release the request's memory; null if there is none.
    public FairQueue.@Nullable Ticket takeTicket() {
        FairQueue.Ticket taken = ticket;
        ticket = null;
        return taken;
    }

    public void releaseTicket() {
        FairQueue.Ticket taken = takeTicket();
        if (taken != null) {
            taken.release();
        }
    }

    void markOverdue() {
        isOverdue = true;
    }

    /// Whether a request to the gateway has waited too long for memory. It then has no body, and must be refused.
    public boolean isOverdue() {
        return isOverdue;
    }

    /// Runs the route's handler once the gate has admitted the caller.
    void admit(Route to, ClientRequest request) throws BadRequestException {
        Admission admission = connection.gate().admission();
        // unlike etcd's API, these routes have no way to report a refusal later
        Access access = to.access() == Access.KEYS ? Access.IDENTITY : to.access();
        needsRoot = access == Access.ROOT;
        Caller admitted = admission.mayLackUsers(to.access()) ? null : admission.tryAdmit(caller, access);
        if (admitted != null) {
            caller = admitted;
            serve(to, request);
            return;
        }
        admission.admit(caller, access, route, reply((Caller identified) -> {
            caller = identified;
            try {
                serve(to, request);
            } catch (BadRequestException e) {
                refuse(e, false);
            }
        }));
    }

    private void serve(Route to, ClientRequest request) throws BadRequestException {
        Runnable afterProof = () -> {
            try {
                to.handler().handle(request, this);
            } catch (BadRequestException e) {
                refuse(e, false);
            }
        };
        if (!ProofHeaders.answer(request, this, connection, afterProof)) {
            to.handler().handle(request, this);
        }
    }

    /// Whether a stream that can show any key must end.
    boolean hasLostRoot() {
        return needsRoot && !connection.gate().admission().hasAccess(caller, Access.ROOT);
    }

    /// Like [CertificateUser#of], but never empty.
    public @Nullable String certificateUser() {
        String name = connection.certificateUser();
        return name == null || name.isEmpty() ? null : name;
    }

    private void markAnswered() {
        answered = true;
        releaseTicket();
    }

    /// Adds a header to the response.
    public void header(CharSequence name, String value) {
        if (headers.isEmpty()) {
            headers = new DefaultHttpHeaders();
        }
        headers.add(name, value);
    }

    HttpHeaders headers() {
        return headers;
    }

    /// Allows a web page of this origin to read the response, even if it is an error.
    ///
    /// @param withCertificate whether the browser may present the user's client certificate for that page
    void allowOrigin(@Nullable String origin, boolean withCertificate) {
        if (origin != null) {
            if (withCertificate) {
                header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
            }
            header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
            header(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN.toString());
        }
    }

    /// Sets a task that runs if the client disconnects before it has received the response.
    public void onDisconnect(Runnable task) {
        disconnectTask = task;
    }

    /// The client has closed the connection, or its sending side.
    void disconnected() {
        Runnable task = disconnectTask;
        disconnectTask = null;
        if (task != null) {
            task.run();
            // the task has cancelled the request, which may therefore get no answer
            releaseTicket();
        }
    }

    public Caller caller() {
        return caller;
    }

    String requestId() {
        return requestId;
    }

    String route() {
        return route;
    }

    long startNanos() {
        return startNanos;
    }

    /// Creates a reply that sends the value as JSON, or the failure.
    public <T> Reply<T> reply(ObjectWriter writer) {
        return reply(value -> json(writer, value));
    }

    /// Creates a reply that passes the value to the event loop, or sends the failure.
    public <T> Reply<T> reply(Consumer<T> ok) {
        return Reply.on(this::later, answer -> {
            switch (answer) {
                case Result.Ok<T>(T value) -> ok.accept(value);
                case Result.Failed<T>(Failure failure) -> failed(failure);
            }
        });
    }

    /// Runs a task on the event loop. Thread-safe.
    public void later(Runnable task) {
        connection.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                fault(e);
            }
        });
    }

    public void json(ObjectWriter writer, Object value) {
        ok(JsonBodies.MEDIA_TYPE, JsonBodies.bytes(writer, value));
    }

    /// Creates the body, outside the event loop if it is large. For bodies of at most a few megabytes.
    public void respond(String mediaType, long estimatedBytes, Supplier<byte[]> body) {
        if (estimatedBytes < LargeResponses.LARGE_BYTES) {
            ok(mediaType, body.get());
        } else {
            encode(mediaType, body);
        }
    }

    /// Creates the body outside the event loop, once there is memory for it.
    public void encode(String mediaType, Supplier<byte[]> body) {
        respond(mediaType, out -> {
            out.pace();
            out.write(body.get());
        });
    }

    /// Sends a body of any size.
    public void respond(String mediaType, StreamedResponse.Body body) {
        respond(mediaType, body, failure -> {
            if (failure instanceof StreamedResponse.AbortedException aborted) {
                problem(ErrorCode.OVERLOADED, String.valueOf(aborted.getMessage()), Outcome.UNKNOWN);
            } else if (failure != null) {
                fault(failure);
            }
        });
    }

    /// @param ended receives null or the failure. After a failure, it must send an error; if a part of the body was sent already, the
    ///              connection is closed instead, and that error is dropped.
    public void respond(String mediaType, StreamedResponse.Body body, Consumer<@Nullable Throwable> ended) {
        StreamedResponse response = new StreamedResponse(connection.gate().pool(), unread(), new ChunkSink(mediaType, ended));
        connection.track(response);
        response.start(body);
    }

    /// Sends a body that fits into one chunk like any other response, with its length.
    private final class ChunkSink implements StreamedResponse.Sink {
        private final String mediaType;
        private final Consumer<@Nullable Throwable> ended;
        private boolean started;

        ChunkSink(String mediaType, Consumer<@Nullable Throwable> ended) {
            this.mediaType = mediaType;
            this.ended = ended;
        }

        @Override
        public void execute(Runnable task) {
            later(task);
        }

        @Override
        public void write(ByteBuf chunk, boolean last, Consumer<Boolean> written) {
            if (last) {
                markAnswered();
            } else if (!started) {
                started = true;
                connection.beginChunks(Exchange.this,
                        withHeaders(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK), mediaType));
            }
            ChannelFuture future = started
                    ? connection.writeChunk(chunk, last)
                    : connection.answer(Exchange.this, response(200, mediaType, chunk), false);
            future.addListener(f -> written.accept(f.isSuccess()));
        }

        @Override
        public void ended(@Nullable Throwable failure) {
            if (failure != null && started) {
                connection.close();
            }
            ended.accept(failure);
        }
    }

    public void ok(String mediaType, byte[] body) {
        send(response(200, mediaType, body), false);
    }

    /// Sends an error. If the request was a write, it was not applied.
    public void problem(ErrorCode code, String detail) {
        problem(code, detail, Outcome.NOT_APPLIED);
    }

    /// Sends a response with any status, such as one forwarded from another member.
    public void respondLater(int status, String mediaType, byte[] body) {
        connection.execute(() -> send(response(status, mediaType, body), false));
    }

    public void failed(Failure failure) {
        send(problemResponse(failure), false);
    }

    private void problem(ErrorCode code, String detail, Outcome outcome) {
        failed(new Failure(code, detail, outcome));
    }

    /// Rejects an invalid request.
    ///
    /// @param last whether to close the connection, because the following data cannot be parsed reliably
    void refuse(BadRequestException e, boolean last) {
        connection.gate().workload().refused(caller, e.code());
        FullHttpResponse response = problemResponse(Failure.notApplied(e.code(), e.detail()));
        if (!e.allow().isEmpty()) {
            response.headers().set(HttpHeaderNames.ALLOW, e.allow());
        }
        send(response, last);
    }

    /// Reports an internal error. It is unknown whether a write was applied.
    void fault(Throwable e) {
        LOG.error("request {} ({}) failed", requestId, route, e);
        if (!answered) {
            send(problemResponse(Failure.unknown(ErrorCode.INTERNAL, "an internal error occurred; see the member's log")), true);
        }
    }

    /// What the client has not read yet. Thread-safe.
    public UnreadResponses unread() {
        return connection.unread();
    }

    /// Starts a streaming response.
    public StreamOutput stream() {
        markAnswered();
        return new StreamOutput(connection, this);
    }

    private FullHttpResponse problemResponse(Failure failure) {
        ErrorCode code = failure.code();
        Problem problem = Problem.of(code, failure.detail(), isWrite ? failure.outcome() : null, requestId).withDenial(failure.denial());
        FullHttpResponse response = response(problem.status(), Problem.MEDIA_TYPE, JsonBodies.bytes(PROBLEMS, problem));
        if (code == ErrorCode.UNAUTHENTICATED) {
            // not Basic, for which a browser would open a dialog and then send the password by itself
            response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer realm=\"raftd\"");
        }
        if (TEMPORARY.contains(code) && !problem.mayBeApplied()) {
            response.headers().set(HttpHeaderNames.RETRY_AFTER, "1");
        }
        return response;
    }

    private FullHttpResponse response(int status, String mediaType, byte[] body) {
        return response(status, mediaType, Unpooled.wrappedBuffer(body));
    }

    private FullHttpResponse response(int status, String mediaType, ByteBuf body) {
        FullHttpResponse response = withHeaders(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), body),
                mediaType);
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
        return response;
    }

    private <R extends HttpResponse> R withHeaders(R response, String mediaType) {
        response.headers()
                .add(headers)
                .set(HttpHeaderNames.CONTENT_TYPE, mediaType)
                .set(REQUEST_ID, requestId)
                .set(CONTENT_TYPE_OPTIONS, NOSNIFF);
        return response;
    }

    private void send(FullHttpResponse response, boolean last) {
        if (answered) {
            throw new IllegalStateException("request " + requestId + " was answered twice");
        }
        markAnswered();
        int bytes = response.content().readableBytes();
        boolean isCounted = bytes > UNCOUNTED_BYTES_MAX && unread().addIgnoringLimit(bytes);
        ChannelFuture written = connection.answer(this, response, last);
        if (isCounted) {
            written.addListener(f -> unread().remove(bytes));
        }
    }
}
