package dev.raftd.server.http;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import dev.raftd.server.reply.Result;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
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
final class Exchange {
    static final AsciiString REQUEST_ID = AsciiString.cached("Request-Id");
    static final AsciiString CONTENT_TYPE_OPTIONS = AsciiString.cached("X-Content-Type-Options");
    static final AsciiString NOSNIFF = AsciiString.cached("nosniff");
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    /// Errors that usually clear up within a second. Their responses contain Retry-After.
    private static final Set<ErrorCode> TEMPORARY = EnumSet.of(ErrorCode.OVERLOADED, ErrorCode.NO_LEADER, ErrorCode.LEADER_URL_UNKNOWN,
            ErrorCode.LEADER_CHANGED, ErrorCode.SNAPSHOT_REPLACED);
    private static final ObjectWriter PROBLEMS = JsonBodies.writer(Problem.class);

    private final ClientConnection connection;
    private final String requestId;
    private final long startNanos = System.nanoTime();
    private String route = HttpMetrics.NO_ROUTE;
    private boolean isWrite;
    private boolean answered;
    private HttpHeaders headers = EmptyHttpHeaders.INSTANCE;
    private @Nullable Runnable disconnectTask;
    private @Nullable Runnable releaseBody;
    private @Nullable Runnable releaseResult;

    Exchange(ClientConnection connection, String requestId) {
        this.connection = connection;
        this.requestId = requestId;
    }

    void routed(Route to) {
        route = to.name();
        isWrite = !to.method().equals(HttpMethod.GET);
    }

    RequestMemory requestMemory() {
        return connection.requestMemory();
    }

    /// Counts the request's path and body towards the limit of [RequestMemory] until the request is answered.
    void holdBody(int bytes) throws BadRequestException {
        if (!RequestMemory.isCounted(bytes)) {
            return;
        }
        releaseBody = requestMemory().hold(bytes);
        if (releaseBody == null) {
            throw new BadRequestException(ErrorCode.OVERLOADED,
                    "pending requests already take " + requestMemory().pendingBytesMax() + " bytes, which is the limit");
        }
    }

    /// Runs a write once there is memory for its result. The memory stays reserved until the response is written.
    void reserveResult(long bytes, Runnable write) {
        if (!RequestMemory.isLargeResult(bytes)) {
            write.run();
            return;
        }
        AsyncSemaphore.Claim claim = requestMemory().resultBytes().claim(bytes, () -> problemLater(ErrorCode.OVERLOADED,
                "the request timed out while it was waiting for memory for its result", Outcome.NOT_APPLIED));
        releaseWhenWritten(claim::release);
        onDisconnect(() -> {
            if (claim.cancel()) {
                problem(ErrorCode.OVERLOADED, "the client closed the connection while the request was waiting for memory");
            }
        });
        claim.acquire(() -> later(write));
    }

    /// Sets the task that frees the memory for a write's result.
    void releaseWhenWritten(Runnable release) {
        releaseResult = release;
    }

    /// The response was written to the socket, or dropped.
    void responseWritten() {
        if (releaseResult != null) {
            releaseResult.run();
        }
    }

    private void markAnswered() {
        answered = true;
        if (releaseBody != null) {
            releaseBody.run();
            releaseBody = null;
        }
    }

    /// Adds a header to the response.
    void header(CharSequence name, String value) {
        if (headers.isEmpty()) {
            headers = new DefaultHttpHeaders();
        }
        headers.add(name, value);
    }

    HttpHeaders headers() {
        return headers;
    }

    /// Allows a web page of this origin to read the response, even if it is an error.
    void allowOrigin(@Nullable String origin) {
        if (origin != null) {
            header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
            header(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN.toString());
        }
    }

    /// Sets a task that runs if the client disconnects before it has received the response.
    void onDisconnect(Runnable task) {
        disconnectTask = task;
    }

    /// The client has closed the connection, or its sending side.
    void disconnected() {
        Runnable task = disconnectTask;
        disconnectTask = null;
        if (task != null) {
            task.run();
        }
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
    <T> Reply<T> reply(ObjectWriter writer) {
        return reply(value -> json(writer, value));
    }

    /// Creates a reply that passes the value to the event loop, or sends the failure.
    <T> Reply<T> reply(Consumer<T> ok) {
        return Reply.on(this::later, answer -> {
            switch (answer) {
                case Result.Ok<T>(T value) -> ok.accept(value);
                case Result.Failed<T>(Failure failure) -> failed(failure);
            }
        });
    }

    /// Runs a task on the event loop. Thread-safe.
    void later(Runnable task) {
        connection.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                fault(e);
            }
        });
    }

    void json(ObjectWriter writer, Object value) {
        ok(JsonBodies.MEDIA_TYPE, JsonBodies.bytes(writer, value));
    }

    /// Sends the value as JSON; a large one is encoded outside the event loop.
    void json(ObjectWriter writer, Object value, long estimatedBytes) {
        json(writer, estimatedBytes, () -> value);
    }

    /// Creates and encodes the value, outside the event loop if it is large.
    ///
    /// @return false if the memory limit is reached; then the value is not created, and the client receives an error
    boolean json(ObjectWriter writer, long estimatedBytes, Supplier<?> value) {
        return respond(JsonBodies.MEDIA_TYPE, estimatedBytes, () -> JsonBodies.bytes(writer, value.get()));
    }

    /// Creates the body, outside the event loop if it is large.
    ///
    /// @return false if the memory limit is reached
    boolean respond(String mediaType, long estimatedBytes, Supplier<byte[]> body) {
        if (estimatedBytes < LargeResponses.LARGE_BYTES) {
            ok(mediaType, body.get());
            return true;
        }
        return encode(mediaType, estimatedBytes, body);
    }

    /// Whether there is memory for a response of that size.
    boolean hasRoom(long sizeBytes) {
        return connection.largeResponses().hasRoom(sizeBytes);
    }

    /// Creates the body on another thread if the memory limit allows it.
    ///
    /// @return false if the memory limit is reached
    boolean encode(String mediaType, long estimatedBytes, Supplier<byte[]> body) {
        LargeResponses large = connection.largeResponses();
        if (!large.hasRoom(estimatedBytes)) {
            problem(ErrorCode.OVERLOADED, "clients have not read " + large.bytes() + " bytes of large responses yet; the limit is "
                    + large.bytesMax());
            return false;
        }
        encodeAnyway(mediaType, estimatedBytes, body);
        return true;
    }

    /// Sends the result of a change, even beyond the memory limit: a rejection would suggest that the change was not applied.
    void jsonIgnoringLimit(ObjectWriter writer, long estimatedBytes, Object value) {
        jsonIgnoringLimit(estimatedBytes, () -> JsonBodies.bytes(writer, value));
    }

    void jsonIgnoringLimit(long estimatedBytes, Supplier<byte[]> body) {
        if (estimatedBytes < LargeResponses.LARGE_BYTES) {
            ok(JsonBodies.MEDIA_TYPE, body.get());
        } else {
            encodeAnyway(JsonBodies.MEDIA_TYPE, estimatedBytes, body);
        }
    }

    private void encodeAnyway(String mediaType, long estimatedBytes, Supplier<byte[]> body) {
        LargeResponses large = connection.largeResponses();
        Runnable release = large.add(estimatedBytes);
        large.encode(body).whenComplete((bytes, fault) -> later(() -> {
            release.run();
            if (fault != null) {
                throw new IllegalStateException("cannot encode the response", fault);
            }
            ok(mediaType, bytes);
        }));
    }

    void ok(String mediaType, byte[] body) {
        send(response(200, mediaType, body), false);
    }

    /// Sends an error. If the request was a write, it was not applied.
    void problem(ErrorCode code, String detail) {
        problem(code, detail, Outcome.NOT_APPLIED);
    }

    void problemLater(ErrorCode code, String detail, Outcome outcome) {
        connection.execute(() -> problem(code, detail, outcome));
    }

    /// Sends a response with any status, such as one forwarded from another member.
    void respondLater(int status, String mediaType, byte[] body) {
        connection.execute(() -> send(response(status, mediaType, body), false));
    }

    void failed(Failure failure) {
        problem(failure.code(), failure.detail(), failure.outcome());
    }

    private void problem(ErrorCode code, String detail, Outcome outcome) {
        send(problemResponse(code, detail, outcome), false);
    }

    /// Rejects an invalid request.
    ///
    /// @param last whether to close the connection, because the following data cannot be parsed reliably
    void refuse(BadRequestException e, boolean last) {
        FullHttpResponse response = problemResponse(e.code(), e.detail(), Outcome.NOT_APPLIED);
        if (!e.allow().isEmpty()) {
            response.headers().set(HttpHeaderNames.ALLOW, e.allow());
        }
        send(response, last);
    }

    /// Reports an internal error. It is unknown whether a write was applied.
    void fault(RuntimeException e) {
        LOG.error("request {} ({}) failed", requestId, route, e);
        if (!answered) {
            send(problemResponse(ErrorCode.INTERNAL, "an internal error occurred; see the member's log", Outcome.UNKNOWN), true);
        }
    }

    /// The watch events that the client has not read yet. Thread-safe.
    UnreadResponses unreadEvents() {
        return connection.unreadEvents();
    }

    /// Starts a streaming response.
    ClientConnection.StreamOutput stream() {
        markAnswered();
        return connection.streamOutput(this);
    }

    private FullHttpResponse problemResponse(ErrorCode code, String detail, Outcome outcome) {
        Problem problem = Problem.of(code, detail, isWrite ? outcome : null, requestId);
        FullHttpResponse response = response(code.httpStatus(), Problem.MEDIA_TYPE, JsonBodies.bytes(PROBLEMS, problem));
        if (TEMPORARY.contains(code)) {
            response.headers().set(HttpHeaderNames.RETRY_AFTER, "1");
        }
        return response;
    }

    private FullHttpResponse response(int status, String mediaType, byte[] body) {
        ByteBuf content = Unpooled.wrappedBuffer(body);
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), content);
        response.headers()
                .add(headers)
                .set(HttpHeaderNames.CONTENT_TYPE, mediaType)
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(REQUEST_ID, requestId)
                .set(CONTENT_TYPE_OPTIONS, NOSNIFF);
        return response;
    }

    private void send(FullHttpResponse response, boolean last) {
        if (answered) {
            throw new IllegalStateException("request " + requestId + " was answered twice");
        }
        markAnswered();
        connection.answer(this, response, last);
    }
}
