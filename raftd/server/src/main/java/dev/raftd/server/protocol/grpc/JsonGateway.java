package dev.raftd.server.protocol.grpc;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.util.JsonFormat;
import dev.raftd.api.Paths;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Admission;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.RequestMemory;
import dev.raftd.server.base.memory.FairQueue;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.net.UnreadResponses;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.HttpMetrics;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.protocol.http.StreamOutput;
import dev.raftd.server.protocol.http.Streaming;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves gRPC methods as JSON over HTTP/1.1, like etcd's gateway: in protobuf's JSON format, with the field names of the .proto file.
/// Immutable.
final class JsonGateway {
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final JsonFactory JSON = new JsonFactory();
    /// The requests of a body are all started at once, without flow control.
    private static final int STREAM_REQUESTS_MAX = 1_000;

    private static final String CERTIFICATE_IGNORED = "CommonName of client sending a request against gateway will be ignored and not used as expected\n";

    private final GrpcRouter router;
    private final GrpcMetrics grpcMetrics;
    private final RequestMemory memory;
    private final Admission admission;

    JsonGateway(GrpcRouter router, GrpcMetrics grpcMetrics, Gate gate) {
        this.router = router;
        this.grpcMetrics = grpcMetrics;
        memory = gate.memory();
        admission = gate.admission();
    }

    /// @param methods the methods to serve, by request path
    List<Route> routes(Map<String, JsonMethod> methods) {
        List<Route> routes = new ArrayList<>();
        methods.forEach((path, method) -> routes.add(new Route(HttpMethod.POST, path, method.grpcPath().substring(1),
                Objects.requireNonNull(router.access(method.grpcPath()), method.grpcPath()), Route.BodyKind.UNLABELLED_JSON,
                path.startsWith(Paths.ETCD)
                        ? (request, exchange) -> serve(method, request, exchange, true)
                        : withoutCertificateUser((request, exchange) -> serve(method, request, exchange, false)))));
        for (HttpMethod method : List.of(HttpMethod.GET, HttpMethod.PUT, HttpMethod.POST, HttpMethod.DELETE)) {
            routes.add(notFound(method, "/v3/{key}"));
            routes.add(notFound(method, "/v3beta/{key}"));
        }
        return routes;
    }

    /// As in etcd, the gateway never acts as the user of a certificate, and says so instead of ignoring it.
    private Route.Handler withoutCertificateUser(Route.Handler handler) {
        return (request, exchange) -> {
            if (exchange.certificateUser() != null && admission.isAuthEnabled()) {
                exchange.respondLater(400, "text/plain; charset=utf-8", CERTIFICATE_IGNORED.getBytes(StandardCharsets.UTF_8));
            } else {
                handler.handle(request, exchange);
            }
        };
    }

    /// @param isOwnApi whether the caller is identified and refused as on the other routes of `/v1`
    private void serve(JsonMethod method, ClientRequest request, Exchange exchange, boolean isOwnApi) {
        JsonCall call = method.streaming() ? new StreamCall(method, request, exchange) : new UnaryCall(method, request, exchange);
        if (isOwnApi) {
            call.caller = exchange.caller();
            call.metrics = GrpcMetrics.UNEXPORTED;
        }
        try {
            if (exchange.isOverdue()) {
                throw new GrpcException(GrpcStatus.TOO_MANY_REQUESTS);
            }
            GrpcRoute route = router.find(method.grpcPath(), call.caller);
            Access access = isOwnApi && route.access() == Access.KEYS ? Access.IDENTITY : route.access();
            Caller admitted = admission.mayLackUsers(route.access()) ? null : admission.tryAdmit(call.caller, access);
            if (admitted == null) {
                awaitAdmission(route.method(), access, call, request.body(), isOwnApi);
            } else {
                open(route.method(), call, admitted, request.body());
            }
        } catch (GrpcException e) {
            call.end(e.status());
        }
    }

    private void awaitAdmission(GrpcMethod method, Access access, JsonCall call, byte[] body, boolean isOwnApi) {
        // the body stays in memory until the decision, even if the client disconnects
        FairQueue.Ticket ticket = call.takeTicket();
        call.handler = _ -> {};
        call.exchange.onDisconnect(call::disconnected);
        admission.admit(call.caller, access, call.method.grpcPath().substring(1), Reply.on(call::execute, result -> {
            call.exchange.hold(ticket);
            if (call.ended) {
                call.exchange.releaseTicket();
                return;
            }
            switch (result) {
                case Result.Ok<Caller>(Caller admitted) -> open(method, call, admitted, body);
                case Result.Failed<Caller>(Failure refusal) when isOwnApi -> {
                    call.ended = true;
                    call.handler = null;
                    call.exchange.failed(refusal);
                }
                case Result.Failed<Caller>(Failure refusal) -> call.end(AuthStatuses.of(refusal));
            }
        }));
    }

    private static void open(GrpcMethod method, JsonCall call, Caller admitted, byte[] body) {
        try {
            requireFewElements(body);
            List<byte[]> messages = messages(call.method, new String(body, StandardCharsets.UTF_8));
            call.countStart();
            call.caller = admitted;
            GrpcHandler handler = method.open(call);
            call.handler = handler;
            call.exchange.onDisconnect(call::disconnected);
            for (byte[] message : messages) {
                call.metrics.received(message.length);
                handler.message(message);
            }
            handler.halfClosed();
            if (!handler.isUnary()) {
                call.exchange.releaseTicket();
            }
        } catch (InvalidProtocolBufferException e) {
            if (!call.isStartCounted) {
                // etcd's gateway makes no call for invalid JSON
                call.metrics = GrpcMetrics.UNEXPORTED;
            }
            call.end(new GrpcStatus(GrpcStatus.GrpcCode.INVALID_ARGUMENT, e.getMessage()));
        } catch (GrpcException e) {
            call.end(e.status());
        } catch (RuntimeException e) {
            call.countEnd(GrpcStatus.INTERNAL_ERROR);
            throw e;
        }
    }

    private static List<byte[]> messages(JsonMethod method, String body) throws InvalidProtocolBufferException {
        List<byte[]> messages = new ArrayList<>();
        for (String json : body.isBlank() ? List.of("{}") : method.streaming() ? split(body) : List.of(body)) {
            Message.Builder message = method.request().get().newBuilderForType();
            PARSER.merge(json, message);
            messages.add(message.build().toByteArray());
        }
        return messages;
    }

    /// Splits a sequence of JSON objects.
    private static List<String> split(String body) throws InvalidProtocolBufferException {
        List<String> objects = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(body.toCharArray())) {
            while (parser.nextToken() == JsonToken.START_OBJECT && objects.size() < STREAM_REQUESTS_MAX) {
                int start = (int) parser.currentTokenLocation().getCharOffset();
                objects.add(body.substring(start, (int) parser.skipChildren().currentLocation().getCharOffset()));
            }
            if (!parser.hasCurrentToken()) {
                return objects;
            }
        } catch (IOException e) {
            throw new InvalidProtocolBufferException("request " + (objects.size() + 1) + " of the body is not valid JSON");
        }
        throw new InvalidProtocolBufferException("the body must be a sequence of at most " + STREAM_REQUESTS_MAX + " JSON objects");
    }

    /// Counts the characters that start an element; the lenient parser also accepts `;`. Keys and values are base64, so they have none.
    static void requireFewElements(byte[] body) throws GrpcException {
        int elements = 0;
        for (byte b : body) {
            if ((b == ',' || b == ';' || b == '{' || b == '[') && ++elements > JsonBodies.ELEMENTS_MAX) {
                throw new GrpcException(GrpcStatus.GrpcCode.INVALID_ARGUMENT, "raftd: " + JsonBodies.TOO_MANY_ELEMENTS);
            }
        }
    }

    /// A route for paths that match no gRPC method. Clients expect the gateway's error format for them.
    private Route notFound(HttpMethod method, String path) {
        return new Route(method, path, HttpMetrics.NO_ROUTE, Access.NONE,
                method.equals(HttpMethod.GET) ? Route.BodyKind.NONE : Route.BodyKind.UNLABELLED_JSON,
                withoutCertificateUser((request, exchange) -> fail(exchange, new GrpcStatus(GrpcStatus.GrpcCode.NOT_FOUND, "Not Found"))));
    }

    private static void fail(Exchange exchange, GrpcStatus status) {
        exchange.respondLater(httpStatus(status.code()), JsonBodies.MEDIA_TYPE, JsonMessages.errorBody(status));
    }

    /// A gRPC call from a client that uses JSON.
    private abstract class JsonCall implements GrpcCall {
        final JsonMethod method;
        private final CallMetadata metadata;
        final Exchange exchange;
        Caller caller;
        @Nullable
        GrpcHandler handler;
        /// Whether the response is complete or has failed.
        boolean ended;
        GrpcMetrics.MethodMetrics metrics;
        private final long startNanos = System.nanoTime();
        private boolean isStartCounted;
        private boolean isEndCounted;

        JsonCall(JsonMethod method, ClientRequest request, Exchange exchange) {
            this.method = method;
            Function<String, @Nullable String> header = name -> header(request.headers(), name);
            metadata = CallMetadata.of(header);
            this.exchange = exchange;
            caller = exchange.caller().with(Credential.ofMetadata(header, null));
            metrics = grpcMetrics.of(method.grpcPath());
        }

        final void countStart() {
            if (!isStartCounted) {
                isStartCounted = true;
                metrics.started();
            }
        }

        final void countEnd(GrpcStatus status) {
            countStart();
            if (!isEndCounted) {
                isEndCounted = true;
                metrics.ended(status.code(), System.nanoTime() - startNanos);
            }
        }

        /// JSON clients send gRPC's `token` metadata in the header `Authorization`, and other metadata with a prefix.
        private static @Nullable String header(HttpHeaders headers, String name) {
            String prefixed = headers.get("Grpc-Metadata-" + name);
            return prefixed != null ? prefixed : headers.get(name.equals("token") ? HttpHeaderNames.AUTHORIZATION : name);
        }

        @Override
        public final CallMetadata metadata() {
            return metadata;
        }

        @Override
        public Caller caller() {
            return caller;
        }

        @Override
        public FairQueue.@Nullable Ticket takeTicket() {
            return exchange.takeTicket();
        }

        @Override
        public UnreadResponses unread() {
            return exchange.unread();
        }

        @Override
        public RequestMemory memory() {
            return memory;
        }

        @Override
        public void stream(StreamedResponse.Body body, Consumer<GrpcStatus> done) {
            if (ended) {
                body.close();
                done.accept(new GrpcStatus(GrpcStatus.GrpcCode.CANCELLED, "context canceled"));
                return;
            }
            // from now on, only a closed connection ends the call early
            handler = null;
            exchange.respond(JsonBodies.MEDIA_TYPE, body, failure -> {
                ended = failure == null;
                if (ended) {
                    countEnd(GrpcStatus.OK);
                }
                done.accept(GrpcStatus.of(failure));
            });
        }

        @Override
        public MessageOutput messages(StreamedResponse out) {
            return JsonMessages.output(out, method.streaming(), metrics::sent);
        }

        @Override
        public void sendEncoded(byte[] message) {
            try {
                send(method.response().get().getParserForType().parseFrom(message));
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException("not a response of " + method.grpcPath(), e);
            }
        }

        @Override
        public void execute(Runnable task) {
            exchange.later(task);
        }

        /// Ends a waiting call, such as a lock request, when its client disconnects. As in etcd, a half-close counts as a disconnect.
        void disconnected() {
            GrpcHandler waiting = handler;
            handler = null;
            if (waiting != null) {
                waiting.cancelled();
                end(new GrpcStatus(GrpcStatus.GrpcCode.CANCELLED, "context canceled"));
            }
        }
    }

    private final class UnaryCall extends JsonCall {
        private @Nullable MessageLite response;

        UnaryCall(JsonMethod method, ClientRequest request, Exchange exchange) {
            super(method, request, exchange);
        }

        @Override
        public void send(MessageLite message) {
            response = message;
        }

        @Override
        public void end(GrpcStatus status) {
            MessageLite message = response;
            execute(() -> {
                if (ended) {
                    return;
                }
                ended = true;
                handler = null;
                countEnd(status);
                if (status.code() == GrpcStatus.GrpcCode.OK && message != null) {
                    metrics.sent(message.getSerializedSize());
                    write(message);
                } else {
                    fail(exchange, status);
                }
            });
        }

        private void write(MessageLite message) {
            exchange.respond(JsonBodies.MEDIA_TYPE, message.getSerializedSize(), () -> JsonMessages.body(message));
        }

        @Override
        public boolean isWritable() {
            return true;
        }
    }

    /// Sends one line of JSON per message. Confined to the event loop, except for the methods of [GrpcCall].
    private final class StreamCall extends JsonCall implements Streaming {
        private @Nullable StreamOutput out;
        private boolean closed;

        StreamCall(JsonMethod method, ClientRequest request, Exchange exchange) {
            super(method, request, exchange);
        }

        @Override
        public void send(MessageLite message) {
            execute(() -> {
                metrics.sent(message.getSerializedSize());
                write(JsonMessages.line(message));
            });
        }

        @Override
        public boolean reserve(long bytes, Runnable retry) {
            return exchange.unread().addOrWait(bytes, retry);
        }

        @Override
        public void sendReserved(List<? extends MessageLite> messages, long bytes) {
            execute(() -> {
                try {
                    messages.forEach(this::send);
                } finally {
                    if (out == null) {
                        exchange.unread().remove(bytes);
                    } else {
                        out.releaseWhenWritten(bytes);
                    }
                }
            });
        }

        @Override
        public void stream(StreamedResponse.Body body, Consumer<GrpcStatus> done) {
            if (out == null) {
                super.stream(body, done);
            } else {
                out.write(body, failure -> done.accept(GrpcStatus.of(failure)));
            }
        }

        private void write(byte[] line) {
            StreamOutput destination = ensureStarted(HttpResponseStatus.OK);
            if (!closed) {
                destination.write(line);
                destination.flush();
            }
        }

        /// Starts the response with this status, unless it has already started.
        private StreamOutput ensureStarted(HttpResponseStatus status) {
            StreamOutput output = out;
            if (output == null) {
                output = exchange.stream();
                out = output;
                output.begin(status, EmptyHttpHeaders.INSTANCE, JsonBodies.MEDIA_TYPE, -1, this);
            }
            return output;
        }

        @Override
        public void end(GrpcStatus status) {
            execute(() -> {
                if (ended) {
                    return;
                }
                ended = true;
                handler = null;
                countEnd(status);
                HttpResponseStatus http = HttpResponseStatus.valueOf(httpStatus(status.code()));
                StreamOutput output = ensureStarted(http);
                if (closed) {
                    return;
                }
                if (status.code() != GrpcStatus.GrpcCode.OK && !output.isInPart()) {
                    write(JsonMessages.errorLine(status, http));
                }
                output.end();
            });
        }

        @Override
        public boolean isWritable() {
            return out == null || out.isWritable();
        }

        @Override
        public void writable() {
            if (handler != null) {
                handler.writable();
            }
        }

        @Override
        public void closed() {
            closed = true;
            disconnected();
        }
    }

    /// Maps gRPC codes to HTTP statuses as etcd's gateway does.
    static int httpStatus(GrpcStatus.GrpcCode code) {
        return switch (code) {
            case OK -> 200;
            case CANCELLED -> 499;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case DEADLINE_EXCEEDED -> 504;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case PERMISSION_DENIED -> 403;
            case UNAUTHENTICATED -> 401;
            case RESOURCE_EXHAUSTED -> 429;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
        };
    }
}
