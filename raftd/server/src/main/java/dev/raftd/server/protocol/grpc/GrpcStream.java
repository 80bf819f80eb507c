package dev.raftd.server.protocol.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.access.gate.RequestMemory;
import dev.raftd.server.base.memory.ClientMemory;
import dev.raftd.server.base.memory.FairQueue;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.network.net.CertificateUser;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.ReadProgress;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.net.UnreadResponses;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.protocol.http.ServerContext;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One gRPC call on its HTTP/2 stream. Confined to the event loop, except for the methods of [GrpcCall].
final class GrpcStream implements GrpcCall, GrpcRequests.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcStream.class);
    private static final int PREFIX_BYTES = 5;
    /// Approximate memory of an unread message without its payload.
    private static final int MESSAGE_BYTES = 256;

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final CallMetadata metadata;
    private final GrpcServer grpc;
    private final ServerContext server;
    private Caller caller;
    private final String path;
    private final long startNanos = System.nanoTime();
    private final GrpcRequests requests;
    private @Nullable GrpcHandler handler;
    private @Nullable Future<?> deadline;
    /// Null until the method is found.
    private GrpcMetrics.@Nullable MethodMetrics metrics;
    private @Nullable StreamedResponse streamed;
    /// Whether the client has received a part of a streamed response, which may end in the middle of a message.
    private boolean partSent;
    private boolean headSent;
    private boolean ended;
    private volatile boolean writable = true;
    /// Null unless the call may stay open for an unlimited time.
    private ClientMemory.@Nullable Holding lasting;

    GrpcStream(GrpcConnection connection, Http2Stream stream, Http2Headers headers, GrpcServer grpc, Caller connected) {
        this.connection = connection;
        this.stream = stream;
        this.grpc = grpc;
        server = grpc.context();
        Function<String, @Nullable String> header = name -> Objects.toString(headers.get(name), null);
        metadata = CallMetadata.of(header);
        caller = connected.forRequest(header, Credential.ofMetadata(header, CertificateUser.of(connection.context().channel())));
        requests = new GrpcRequests(this, connection.intake(), connection.windows().of(stream), server.connectionLimits().bodyBytes(),
                server.config().limits().sizes().bodyBytesMax() + Route.EXTRA_BYTES_MAX);
        path = headers.path() == null ? "" : headers.path().toString();
    }

    /// @param last whether the request ends with its headers
    void open(Http2Headers headers, boolean last) {
        requests.markComplete(last);
        if (!HttpMethod.POST.asciiName().contentEquals(headers.method())) {
            reject("405");
            return;
        }
        try {
            if (GrpcHeaders.usesGzip(headers)) {
                requests.useGzip();
            }
            if (server.draining().get()) {
                throw new GrpcException(GrpcStatus.STOPPED_BEFORE_START);
            }
            GrpcRoute route = grpc.router().find(path, caller);
            scheduleDeadline(headers.get(GrpcHeaders.GRPC_TIMEOUT));
            metrics = caller.listener() == ListenerRole.PEERS ? GrpcMetrics.UNEXPORTED : grpc.metrics().of(path);
            metrics.started();
            Caller admitted = server.gate().admission().tryAdmit(caller, route.access());
            if (admitted != null) {
                caller = admitted;
                open(route.method());
            } else if (!route.refuses().test(this)) {
                awaitAdmission(route);
            }
        } catch (GrpcException e) {
            finish(e.status());
        } catch (RuntimeException e) {
            fault(e);
        }
    }

    private void open(GrpcMethod method) {
        GrpcHandler opened = method.open(this);
        handler = opened;
        // a member of release 0.6.0 forwards a lease renewal as a short call
        if (ended || opened.isUnary() || caller.isForwarded()) {
            return;
        }
        ClientMemory memory = server.connectionLimits().memory();
        lasting = memory.tryHoldStream(caller.client(), caller.connection());
        if (lasting == null) {
            server.gate().workload().refused(caller, ErrorCode.OVERLOADED);
            abort(new GrpcStatus(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED, "raftd: " + memory.refusal()));
        } else {
            connection.addLastingCalls(1);
        }
    }

    /// Holds back the requests until the gate has decided.
    private void awaitAdmission(GrpcRoute route) {
        pauseRequests(true);
        handler = _ -> {};
        // always a later task, because the connection has not finished opening this stream
        server.gate().admission().admit(caller, route.access(), path.substring(1),
                result -> connection.context().executor().execute(() -> connection.execute(() -> admitted(route.method(), result))));
    }

    private void admitted(GrpcMethod method, Result<Caller> result) {
        if (ended) {
            return;
        }
        try {
            switch (result) {
                case Result.Failed<Caller>(Failure refusal) -> finish(AuthStatuses.of(refusal));
                case Result.Ok<Caller>(Caller identified) -> {
                    caller = identified;
                    open(method);
                    pauseRequests(false);
                }
            }
        } catch (RuntimeException e) {
            fault(e);
        }
    }

    private void reject(String status) {
        write(new DefaultHttp2Headers().status(status), true);
        ended = true;
    }

    private void scheduleDeadline(@Nullable CharSequence timeout) throws GrpcException {
        if (timeout != null) {
            deadline = connection.context().executor().schedule(this::expire, GrpcHeaders.nanos(timeout), TimeUnit.NANOSECONDS);
        }
    }

    private void expire() {
        cancel();
        finish(new GrpcStatus(GrpcStatus.GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded"));
        connection.execute(() -> {});
    }

    /// Notifies the handler that the call ended early.
    private void cancel() {
        GrpcHandler h = handler;
        handler = null;
        if (h != null && !ended) {
            try {
                h.cancelled();
            } catch (RuntimeException e) {
                LOG.error("the handler of {} failed when the call ended", path, e);
            }
        }
    }

    private void fault(Exception e) {
        LOG.error("{} failed", path, e);
        cancel();
        finish(GrpcStatus.INTERNAL_ERROR);
    }

    // input

    GrpcRequests requests() {
        return requests;
    }

    @Override
    public @Nullable GrpcHandler handler() {
        return ended ? null : handler;
    }

    @Override
    public void received(int messageBytes) {
        metrics.received(messageBytes);
    }

    @Override
    public void pauseRequests(boolean now) {
        requests.pause(now);
    }

    @Override
    public FairQueue.@Nullable Ticket takeTicket() {
        return requests.takeTicket();
    }

    @Override
    public void failed(Exception cause) {
        switch (cause) {
            case GrpcException e -> {
                countRefusal(e.status());
                abort(e.status());
            }
            case InvalidProtocolBufferException e -> abort(undecodable(e));
            default -> fault(cause);
        }
    }

    @Override
    public void abort(GrpcStatus status) {
        cancel();
        finish(status);
    }

    /// Counts a request that the gate never sees.
    private void countRefusal(GrpcStatus status) {
        ErrorCode code = status.code() != GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED
                ? ErrorCode.INVALID_ARGUMENT
                : status.equals(GrpcStatus.TOO_MANY_REQUESTS) ? ErrorCode.OVERLOADED : ErrorCode.BODY_TOO_LARGE;
        server.gate().workload().refused(caller, code);
    }

    static GrpcStatus undecodable(InvalidProtocolBufferException e) {
        // protobuf has no exception type for its limit of 100 nested messages; each transaction takes two of them
        return String.valueOf(e.getMessage()).contains("too many levels of nesting")
                ? new GrpcStatus(GrpcStatus.GrpcCode.INVALID_ARGUMENT,
                        "raftd: the request is nested too deeply; nest transactions at most 50 levels deep")
                : new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage());
    }

    /// Ends a call that waits for something that may never happen, such as a watch or a lock. Called when the member shuts down.
    void endIfEndless() {
        if (!ended && (streamed == null || lasting != null) && !(handler instanceof GrpcMethod.UnaryHandler)) {
            cancel();
            finish(GrpcStatus.STOPPED);
        }
    }

    void writabilityChanged(boolean now) {
        boolean becameWritable = now && !writable;
        writable = now;
        if (!becameWritable) {
            return;
        }
        requests.invite();
        if (handler != null && !ended) {
            try {
                handler.writable();
            } catch (RuntimeException e) {
                fault(e);
            }
        }
    }

    void streamClosed() {
        if (lasting != null && lasting.release()) {
            connection.addLastingCalls(-1);
        }
        cancel();
        markEnded(GrpcStatus.GrpcCode.CANCELLED);
    }

    // output

    @Override
    public CallMetadata metadata() {
        return metadata;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public UnreadResponses unread() {
        return connection.unreadResponses();
    }

    @Override
    public RequestMemory memory() {
        return server.gate().memory();
    }

    @Override
    public void send(MessageLite message) {
        connection.execute(() -> write(message.getSerializedSize(), encoder(message)));
    }

    @Override
    public void respond(MessageLite message) {
        connection.execute(() -> {
            ResponseBatch batch = connection.responses();
            if (batch != null && requests.isComplete() && !ended && !headSent && batch.add(stream, message)) {
                metrics.sent(message.getSerializedSize());
                handler = null;
                markEnded(GrpcStatus.GrpcCode.OK);
            } else {
                write(message.getSerializedSize(), encoder(message));
                finish(GrpcStatus.OK);
            }
        });
    }

    @Override
    public void sendEncoded(byte[] message) {
        connection.execute(() -> write(message.length, buffer -> buffer.writeBytes(message)));
    }

    @Override
    public boolean reserve(long bytes, Runnable retry) {
        return connection.unreadResponses().addOrWait(bytes, retry);
    }

    @Override
    public void sendReserved(List<? extends MessageLite> messages, long bytes) {
        connection.execute(() -> {
            if (ended || messages.isEmpty()) {
                connection.unreadResponses().remove(bytes);
                return;
            }
            for (int i = 0; i < messages.size(); i++) {
                MessageLite message = messages.get(i);
                writeData(message.getSerializedSize(), encoder(message), i == messages.size() - 1 ? bytes : 0);
            }
        });
    }

    @Override
    public void stream(StreamedResponse.Body body, Consumer<GrpcStatus> done) {
        StreamedResponse response = new StreamedResponse(server.gate().pool(), connection.unreadResponses(), new StreamedResponse.Sink() {
            @Override
            public void execute(Runnable task) {
                connection.execute(task);
            }

            @Override
            public void write(ByteBuf chunk, boolean last, Consumer<Boolean> written) {
                if (ended) {
                    chunk.release();
                    written.accept(false);
                } else {
                    partSent = !last;
                    writeData(chunk).addListener(f -> written.accept(f.isSuccess()));
                }
            }

            @Override
            public void ended(@Nullable Throwable failure) {
                streamed = null;
                done.accept(GrpcStatus.of(failure));
            }
        });
        streamed = response;
        if (ended) {
            response.abort(StreamedResponse.AbortReason.CLIENT_GONE);
        }
        response.start(body);
    }

    @Override
    public MessageOutput messages(StreamedResponse out) {
        return new FramedOutput(out, metrics::sent);
    }

    @Override
    public void end(GrpcStatus status) {
        connection.execute(() -> finish(status));
    }

    @Override
    public boolean isWritable() {
        return writable;
    }

    @Override
    public void execute(Runnable task) {
        connection.execute(task);
    }

    private static Consumer<ByteBuf> encoder(MessageLite message) {
        int size = message.getSerializedSize();
        return buffer -> {
            CodedOutputStream out = CodedOutputStream.newInstance(buffer.nioBuffer(buffer.writerIndex(), size));
            try {
                message.writeTo(out);
                out.flush();
            } catch (IOException e) {
                throw new UncheckedIOException("the message exceeds its computed size", e);
            }
            buffer.writerIndex(buffer.writerIndex() + size);
        };
    }

    private void write(int size, Consumer<ByteBuf> payload) {
        if (ended) {
            return;
        }
        if (!connection.unreadResponses().add(MESSAGE_BYTES + size)) {
            cancel();
            finish(memoryLimitStatus(path));
            return;
        }
        writeData(size, payload, MESSAGE_BYTES + size);
    }

    /// @param countedBytes removed from the unread responses when the message is written or dropped
    private void writeData(int size, Consumer<ByteBuf> payload, long countedBytes) {
        metrics.sent(size);
        ByteBuf buffer = connection.context().alloc().directBuffer(PREFIX_BYTES + size).writeByte(0).writeInt(size);
        try {
            payload.accept(buffer);
        } catch (RuntimeException e) {
            buffer.release();
            connection.unreadResponses().remove(countedBytes);
            throw e;
        }
        writeData(buffer).addListener(f -> connection.unreadResponses().remove(countedBytes));
    }

    private ChannelFuture writeData(ByteBuf data) {
        if (!headSent) {
            headSent = true;
            write(GrpcHeaders.HEAD, false);
            connection.headWritten();
        }
        ChannelHandlerContext ctx = connection.context();
        ReadProgress progress = connection.unreadResponses().progress();
        int bytes = data.readableBytes();
        progress.queued(bytes, System.nanoTime());
        return connection.encoder().writeData(ctx, stream.id(), data, 0, false, ctx.newPromise())
                .addListener(f -> progress.completed(bytes));
    }

    /// The status for a response that exceeds the memory limit. `ResourceExhausted` tells clients that nothing was changed, so only reads
    /// return it.
    static GrpcStatus memoryLimitStatus(String path) {
        return isRange(path) ? GrpcStatus.TOO_MANY_REQUESTS : GrpcStatus.TIMED_OUT;
    }

    private static boolean isRange(String path) {
        return path.endsWith("/Range") || path.endsWith("/RangeStream");
    }

    /// Clients reopen a watch stream after `Unavailable`, but end all of its watches after `ResourceExhausted`.
    static GrpcStatus resumable(String path, GrpcStatus status) {
        return status.equals(GrpcStatus.TOO_MANY_REQUESTS) && path.endsWith("/Watch")
                ? new GrpcStatus(GrpcStatus.GrpcCode.UNAVAILABLE, status.message())
                : status;
    }

    private void finish(GrpcStatus cause) {
        if (ended) {
            return;
        }
        GrpcStatus status = resumable(path, cause);
        if (status.isUnstarted()) {
            // the connection's own announcement may still be queued, and must come first so that the retry goes elsewhere
            Uncaught.watch(connection.announceShutdown());
        }
        boolean isRetried = status.isUnstarted() && !headSent && connection.connection().goAwaySent();
        if (isRetried || partSent) {
            // the reset closes the stream, which must not count as a cancellation
            handler = null;
            markEnded(status.code());
            ChannelHandlerContext ctx = connection.context();
            Http2Error reset = isRetried ? Http2Error.REFUSED_STREAM : resetCode(path, status);
            connection.resetStream(ctx, stream.id(), reset.code(), ctx.newPromise());
            if (!isRetried) {
                LOG.info("reset the incomplete response of {} to {}: {}", path, caller.address(), status.message());
            }
        } else {
            write(GrpcHeaders.trailers(status, headSent), true);
        }
        handler = null;
        markEnded(status.code());
    }

    /// A status cannot follow an incomplete message. REFUSED_STREAM and ENHANCE_YOUR_CALM would tell the client that a write was not
    /// applied, and etcd's Go client repeats even a write after CANCEL, but gives up a watch.
    static Http2Error resetCode(String path, GrpcStatus status) {
        boolean isFault = status.code() == GrpcStatus.GrpcCode.UNKNOWN || status.code() == GrpcStatus.GrpcCode.INTERNAL;
        boolean mayWrite = path.startsWith("/etcdserverpb.KV/") && !isRange(path);
        return isFault || mayWrite || path.endsWith("/Watch") ? Http2Error.INTERNAL_ERROR : Http2Error.CANCEL;
    }

    private void markEnded(GrpcStatus.GrpcCode code) {
        if (ended) {
            return;
        }
        ended = true;
        requests.close();
        if (streamed != null) {
            streamed.abort(StreamedResponse.AbortReason.CLIENT_GONE);
        }
        if (deadline != null) {
            deadline.cancel(false);
        }
        if (metrics != null) {
            long nanos = System.nanoTime() - startNanos;
            metrics.ended(code, nanos);
            grpc.slowRequests().ended(path, caller.address(), code, nanos);
        }
    }

    private void write(Http2Headers part, boolean last) {
        ChannelHandlerContext ctx = connection.context();
        ChannelFuture written = connection.encoder().writeHeaders(ctx, stream.id(), part, 0, last, ctx.newPromise());
        if (last && requests.isComplete()) {
            connection.closeStream(stream, written);
        } else if (last) {
            written.addListener(done -> {
                // the response is complete, so the client need not send the rest of its request
                connection.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise());
                connection.flush(ctx);
            });
        }
    }
}
