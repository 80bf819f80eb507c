package dev.raftd.server.protocol.http;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Credential;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.memory.FairQueue;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.network.net.BodyBuffer;
import dev.raftd.server.network.net.CertificateUser;
import dev.raftd.server.network.net.ConnectionLimits;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.RequestIntake;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.net.UnreadResponses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client's connection, which serves one request at a time. Confined to its event loop.
///
///     HEAD ── valid head ──> BODY ── complete ──> BUSY ── answered ──> HEAD
///       └── invalid head ┐    └── too large, late ──┐   └── stream ──> STREAM ──┐
///                        └─────────> CLOSING <──────┴──────────────────────────┘
///
/// While a request is being served, at most one more read is buffered; after that, reading from the socket pauses.
public final class ClientConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
    private enum ClientConnectionState {
        HEAD,
        BODY,
        BUSY,
        STREAM,
        CLOSING
    }

    private final ServerContext server;
    private final ClientServer.Routing routing;
    private final Caller caller;
    /// Null for a stream of HTTP/2.
    private final @Nullable RequestDecoder decoder;
    private final Queue<Object> bufferedInput = new ArrayDeque<>();
    private final BodyBuffer body;
    /// Null before the first request.
    private @Nullable RequestIntake intake;
    private RequestIntake.@Nullable Upload upload;
    private final UnreadResponses unread;
    /// The large response that is being sent.
    private @Nullable StreamedResponse streamed;
    private @Nullable ResponseOutput output;
    private ConnectionLimits.@Nullable ConnectionSlot slot;
    private @Nullable Future<?> tickTask;
    private @Nullable HttpRequest request;
    private @Nullable Route route;
    private @Nullable Exchange exchange;
    private @Nullable Streaming streaming;
    private ClientConnectionState state = ClientConnectionState.HEAD;
    private boolean keepAlive;
    private boolean inputEnded;
    private boolean processing;
    private long stateStartNanos = System.nanoTime();

    ClientConnection(ServerContext server, ClientServer.Routing routing, Caller caller, @Nullable RequestDecoder decoder) {
        this.server = server;
        this.routing = routing;
        this.caller = caller;
        this.decoder = decoder;
        body = new BodyBuffer(server.connectionLimits().bodyBytes());
        unread = new UnreadResponses(server.largeResponses(), () -> channel().eventLoop().execute(this::close));
    }

    ResponseOutput out() {
        if (output == null) {
            throw new IllegalStateException("the connection is not open");
        }
        return output;
    }

    Channel channel() {
        return out().channel();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        output = new ResponseOutput(ctx, unread.progress());
        ConnectionLimits.ConnectionSlot heldSlot = server.connectionLimits().enter(this::evict, ctx.channel(), caller.client(),
                caller.connection());
        slot = heldSlot;
        server.metrics().connections(1);
        if (heldSlot.limitError() != null) {
            server.metrics().connectionExceeded();
        }
        int tick = server.config().limits().times().tickMillis();
        tickTask = ctx.executor().scheduleAtFixedRate(this::tick, tick, tick, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        enterClosing();
        detach().run();
    }

    /// Detaches this handler from the connection, because the connection is closed or the client uses HTTP/2.
    ///
    /// @return a task that frees the connection's slot in [ConnectionLimits]; the caller runs it when the connection is closed
    Runnable detach() {
        if (tickTask != null) {
            tickTask.cancel(false);
        }
        ConnectionLimits.ConnectionSlot heldSlot = slot;
        slot = null;
        // the task must not keep this handler in memory
        HttpMetrics metrics = server.metrics();
        return () -> {
            if (heldSlot != null) {
                heldSlot.release().run();
                metrics.connections(-1);
            }
        };
    }

    /// The error message if a connection limit is exceeded, otherwise null.
    @Nullable
    String limitError() {
        return slot == null ? null : slot.limitError();
    }

    /// Closes this connection to make room for a newer one, because there are too many. Thread-safe.
    private void evict() {
        execute(() -> {
            if (state == ClientConnectionState.HEAD) {
                refuseOverLimit();
            }
            close();
        });
    }

    private void refuseOverLimit() {
        refuse(new BadRequestException(ErrorCode.TOO_MANY_CONNECTIONS, String.valueOf(limitError())));
    }

    private void enterClosing() {
        state = ClientConnectionState.CLOSING;
        stateStartNanos = System.nanoTime();
        body.clear();
        resetUpload();
        for (Object o = bufferedInput.poll(); o != null; o = bufferedInput.poll()) {
            ReferenceCountUtil.release(o);
        }
        Streaming ended = streaming;
        streaming = null;
        if (ended != null) {
            ended.closed();
        }
        if (streamed != null) {
            streamed.abort(StreamedResponse.AbortReason.CLIENT_GONE);
        }
        if (exchange != null) {
            exchange.disconnected();
        }
        // unread input would turn the close into a reset, which can destroy the last response
        channel().config().setAutoRead(true);
    }

    private void enter(ClientConnectionState next) {
        state = next;
        stateStartNanos = System.nanoTime();
    }

    // reading

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        out().readStarted();
        if (state == ClientConnectionState.CLOSING || state == ClientConnectionState.STREAM) {
            ReferenceCountUtil.release(message);
        } else if (!mayProcess() || !bufferedInput.isEmpty()) {
            bufferedInput.add(message);
            ctx.channel().config().setAutoRead(false);
        } else {
            process(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        out().readEnded();
    }

    /// Whether the next request may be processed: not while another one is being served, and not while the client has unread responses,
    /// because those are buffered in memory.
    private boolean mayProcess() {
        return state == ClientConnectionState.BODY || state == ClientConnectionState.HEAD && channel().isWritable();
    }

    private void process(Object message) {
        processing = true;
        try {
            if (message instanceof HttpObject o && o.decoderResult().isFailure()) {
                refuseMalformed(o, o.decoderResult().cause());
            } else if (message instanceof HttpRequest head) {
                begin(head);
            }
            if (message instanceof HttpContent content && state == ClientConnectionState.BODY && route != null) {
                content(content, route);
            }
        } finally {
            processing = false;
            ReferenceCountUtil.release(message);
        }
    }

    /// Processes buffered input, unless a caller further up the stack is already doing so.
    private void processBufferedInput() {
        if (processing) {
            return;
        }
        while (mayProcess() && !bufferedInput.isEmpty()) {
            process(bufferedInput.remove());
        }
        if (mayProcess()) {
            closeOrResumeReading();
        }
    }

    private void closeOrResumeReading() {
        if (inputEnded) {
            closeWhenWritten();
        } else {
            channel().config().setAutoRead(!isWaiting());
        }
    }

    private void refuseMalformed(HttpObject message, Throwable cause) {
        HttpConfig.HeadSizes sizes = server.config().limits().sizes().head();
        if (cause instanceof BadRequestException e) {
            refuse(e);
        } else if (cause instanceof TooLongHttpLineException && state == ClientConnectionState.HEAD) {
            refuse(new BadRequestException(ErrorCode.URI_TOO_LONG,
                    "the request line is longer than " + sizes.requestLineBytesMax() + " bytes"));
        } else if (cause instanceof TooLongHttpHeaderException && state == ClientConnectionState.HEAD) {
            refuse(new BadRequestException(ErrorCode.HEADERS_TOO_LARGE,
                    "the headers are longer than " + sizes.headersBytesMax() + " bytes"));
        } else {
            refuse(routing.check().explainMalformed(message));
        }
    }

    /// Responds with an error and closes the connection, because the following data cannot be parsed reliably.
    private void refuse(BadRequestException e) {
        Exchange current = exchange == null ? new Exchange(this, caller, routing.ids().next()) : exchange;
        exchange = current;
        current.refuse(e, true);
    }

    private void begin(HttpRequest head) {
        Credential offered = Credential.ofAuthorization(head.headers().get(HttpHeaderNames.AUTHORIZATION), certificateUser());
        Exchange current = new Exchange(this, caller.forRequest(head.headers()::get, offered), routing.ids().next());
        exchange = current;
        request = head;
        keepAlive = HttpUtil.isKeepAlive(head) && !HeadCheck.isHttp10(head) && limitError() == null;
        try {
            // only the members' own pages may read /v1
            current.allowOrigin(routing.check().check(head, channel(), caller.listener()), head.uri().startsWith("/v1/"));
            Route found = routing.router().route(head);
            current.routed(found);
            if (server.draining().get()) {
                throw new BadRequestException(ErrorCode.SHUTTING_DOWN, "this member is shutting down");
            }
            if (limitError() != null && !Router.isDiagnostic(found)) {
                throw new BadRequestException(ErrorCode.TOO_MANY_CONNECTIONS, String.valueOf(limitError()));
            }
            route = found;
            BodyCheck.check(found, head, bodyBytesMax(found));
            enter(ClientConnectionState.BODY);
            if (found.takesBody() && HttpUtil.is100ContinueExpected(head)) {
                out().write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
            }
        } catch (BadRequestException e) {
            refuse(e);
        }
    }

    private int bodyBytesMax(Route to) {
        return to.bodyBytesMax(server.config().limits().sizes().bodyBytesMax());
    }

    private void content(HttpContent content, Route to) {
        int max = bodyBytesMax(to);
        if (body.size() + content.content().readableBytes() > max) {
            refuse(new BadRequestException(ErrorCode.BODY_TOO_LARGE, "the body is larger than " + max + " bytes"));
            return;
        }
        HttpRequest head = Objects.requireNonNull(request);
        ByteBuf part = content.content();
        int partBytes = part.readableBytes();
        int requestBytes = head.uri().length() + body.size() + partBytes;
        boolean isComplete = content instanceof LastHttpContent;
        // a body that arrives in one piece bypasses the buffer limit, so clients with incomplete bodies cannot block other writes
        if (isComplete && body.size() == 0 && tryStart(to, requestBytes)) {
            serve(ByteBufUtil.getBytes(part));
        } else if (!body.append(part)) {
            refuse(new BadRequestException(ErrorCode.OVERLOADED, "incomplete request bodies already take "
                    + server.connectionLimits().bodyBytes().max() + " bytes, which is the limit"));
        } else if (isComplete && tryStart(to, requestBytes)) {
            serve(body.take());
        } else if (isComplete) {
            enter(ClientConnectionState.BUSY);
            upload().awaitStart(requestBytes);
        } else if (body.size() >= RequestIntake.FREE_BYTES) {
            upload().received(partBytes);
            channel().config().setAutoRead(upload().mayArrive(HttpUtil.getContentLength(head, max)));
        }
    }

    // waiting for memory

    private RequestIntake intake() {
        if (intake == null) {
            EventLoop loop = channel().eventLoop();
            intake = decoder == null
                    ? channel().parent().attr(RequestIntake.SHARED).get()
                    : new RequestIntake(server.connectionLimits(), gate().memory().queue(), loop, loop);
        }
        return intake;
    }

    private boolean tryStart(Route to, int bytes) {
        if (Router.isDiagnostic(to)) {
            return true;
        }
        FairQueue.Ticket ticket = intake().tryStart(bytes);
        if (ticket != null) {
            Objects.requireNonNull(exchange).hold(ticket);
        }
        return ticket != null;
    }

    private boolean isWaiting() {
        return upload != null && upload.isWaiting();
    }

    private void resetUpload() {
        if (upload != null) {
            upload.reset();
            upload = null;
            channel().config().setAutoRead(bufferedInput.isEmpty());
        }
    }

    private RequestIntake.Upload upload() {
        if (upload == null) {
            upload = intake().upload(new WaitingRequest());
        }
        return upload;
    }

    private final class WaitingRequest implements RequestIntake.Listener {
        @Override
        public void mayArrive() {
            // restarts the body's timeout
            enter(ClientConnectionState.BODY);
            channel().config().setAutoRead(true);
        }

        @Override
        public void mayStart(FairQueue.Ticket ticket) {
            Objects.requireNonNull(exchange).hold(ticket);
            serve(body.take());
        }

        @Override
        public void waitedTooLong(String budget) {
            if (Objects.requireNonNull(route).body() == Route.BodyKind.UNLABELLED_JSON) {
                // the gateway has its own format for errors
                Objects.requireNonNull(exchange).markOverdue();
                keepAlive = false;
                body.clear();
                serve(new byte[0]);
            } else {
                refuse(new BadRequestException(ErrorCode.OVERLOADED,
                        "the request has waited " + server.config().limits().times().client().queueTimeout().toMillis()
                                + " ms for memory, because other requests fill the budget " + budget));
            }
        }
    }

    private void serve(byte[] received) {
        HttpRequest head = request;
        Route to = route;
        Exchange current = exchange;
        if (head == null || to == null || current == null) {
            throw new IllegalStateException("received a request body before its headers");
        }
        enter(ClientConnectionState.BUSY);
        resetUpload();
        try {
            ClientRequest complete = new ClientRequest(head.method(), head.uri(), head.headers(), received);
            // the gateway's requests are counted and admitted as gRPC calls
            if (to.body() == Route.BodyKind.UNLABELLED_JSON) {
                to.handler().handle(complete, current);
            } else {
                current.admit(to, complete);
            }
        } catch (BadRequestException e) {
            current.refuse(e, false);
        } catch (RuntimeException e) {
            current.fault(e);
        }
    }

    // responding

    /// Runs a task on the event loop, or drops it if the loop has ended.
    void execute(Runnable task) {
        if (channel().eventLoop().inEventLoop()) {
            task.run();
            return;
        }
        try {
            channel().eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("dropped a response because the client port is closed");
        }
    }

    @Nullable
    String certificateUser() {
        return CertificateUser.of(channel());
    }

    UnreadResponses unread() {
        return unread;
    }

    Gate gate() {
        return server.gate();
    }

    /// @param last whether to close the connection afterwards
    /// @return completes when the response is written or dropped
    ChannelFuture answer(Exchange answered, FullHttpResponse response, boolean last) {
        boolean head = request != null && HttpMethod.HEAD.equals(request.method());
        boolean closes = startResponse(answered, response, last || head);
        if (head) {
            FullHttpResponse withoutBody = response.replace(Unpooled.EMPTY_BUFFER);
            response.release();
            return endResponse(withoutBody, closes);
        }
        return endResponse(response, closes);
    }

    /// @return whether the connection is closed after the response
    private boolean startResponse(Exchange answered, HttpResponse response, boolean last) {
        server.metrics().answered(answered.route(), response.status().code(), System.nanoTime() - answered.startNanos());
        keepAlive &= !last && !server.draining().get() && !server.departure().isActive();
        if (!keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        return !keepAlive;
    }

    private ChannelFuture endResponse(LastHttpContent last, boolean closes) {
        exchange = null;
        request = null;
        streamed = null;
        if (isClosing()) {
            last.release();
            return channel().newFailedFuture(new ClosedChannelException());
        }
        ChannelFuture future = out().write(last);
        if (closes) {
            enterClosing();
            future.addListener(f -> out().linger());
        } else if (!isClosing()) {
            enter(ClientConnectionState.HEAD);
            processBufferedInput();
        }
        return future;
    }

    private boolean isClosing() {
        return !channel().isActive() || state == ClientConnectionState.CLOSING;
    }

    // large responses

    /// Aborts the response if the connection is closed before its end.
    void track(StreamedResponse response) {
        streamed = response;
        if (isClosing()) {
            response.abort(StreamedResponse.AbortReason.CLIENT_GONE);
        }
    }

    void untrack() {
        streamed = null;
    }

    boolean isTracking() {
        return streamed != null;
    }

    /// Sends the head of a response whose length is unknown.
    void beginChunks(Exchange answered, HttpResponse head) {
        // HTTP/1.0 has no chunks: the response ends with the connection
        HttpUtil.setTransferEncodingChunked(head, supportsChunks());
        startResponse(answered, head, false);
        out().writeWithoutFlush(head);
    }

    ChannelFuture writeChunk(ByteBuf chunk, boolean last) {
        return last ? endResponse(new DefaultLastHttpContent(chunk), !keepAlive) : out().write(new DefaultHttpContent(chunk));
    }

    /// Closes immediately, even if responses are unsent.
    void close() {
        enterClosing();
        channel().close();
    }

    private void closeWhenWritten() {
        enterClosing();
        out().closeWhenWritten();
    }

    // streaming

    /// @return false if the connection is closing
    boolean enterStream(Exchange answered, HttpResponseStatus status, Streaming stream) {
        if (isClosing()) {
            return false;
        }
        server.metrics().answered(answered.route(), status.code(), System.nanoTime() - answered.startNanos());
        streaming = stream;
        enter(ClientConnectionState.STREAM);
        return true;
    }

    boolean isStreaming() {
        return state == ClientConnectionState.STREAM;
    }

    boolean supportsChunks() {
        return request == null || !HeadCheck.isHttp10(request);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (!ctx.channel().isWritable()) {
            return;
        }
        if (streaming != null) {
            streaming.writable();
        } else {
            processBufferedInput();
        }
    }

    // timeouts and shutdown

    private void tick() {
        HttpConfig.ClientTimeouts times = server.config().limits().times().client();
        long now = System.nanoTime();
        if (out().isStuck(now, times.responseMillis())) {
            close();
            return;
        }
        switch (state) {
            case HEAD -> {
                boolean isReadingHead = decoder != null && decoder.isReadingHead();
                long start = decoder != null && isReadingHead
                        ? Math.max(decoder.headStartNanos() - stateStartNanos, 0) + stateStartNanos
                        : stateStartNanos;
                if (isReadingHead && ResponseOutput.hasElapsed(start, now, times.headMillis())) {
                    refuse(new BadRequestException(ErrorCode.REQUEST_TIMEOUT,
                            "the headers did not arrive within " + times.headMillis() + " ms"));
                } else if (limitError() != null && ResponseOutput.hasElapsed(start, now, times.headMillis())) {
                    refuseOverLimit();
                } else if (!isReadingHead && ResponseOutput.hasElapsed(start, now, times.idleMillis())) {
                    close();
                }
            }
            case BODY -> {
                if (!isWaiting() && ResponseOutput.hasElapsed(stateStartNanos, now, times.bodyMillis())) {
                    refuse(new BadRequestException(ErrorCode.REQUEST_TIMEOUT,
                            "the body did not arrive within " + times.bodyMillis() + " ms"));
                }
            }
            case STREAM -> {
                if (exchange != null && exchange.hasLostRoot()) {
                    close();
                } else if (streaming != null) {
                    streaming.ticked();
                }
            }
            case BUSY, CLOSING -> {
                // the request timeout or the linger timeout applies instead
            }
        }
    }

    /// The client has closed its sending side, but may still read.
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) {
            return;
        }
        inputEnded = true;
        out().inputEnded();
        switch (state) {
            case HEAD -> processBufferedInput();
            case BODY, STREAM -> close();
            case BUSY -> {
                keepAlive &= !bufferedInput.isEmpty();
                if (exchange != null) {
                    exchange.disconnected();
                }
            }
            case CLOSING -> {
                if (!out().hasUnreadOutput()) {
                    ctx.close();
                }
            }
        }
    }

    /// Closes the connection as soon as all responses are sent.
    void drain() {
        switch (state) {
            case HEAD -> closeWhenWritten();
            case STREAM -> endStream();
            case BODY, BUSY, CLOSING -> keepAlive = false;
        }
    }

    void endStream() {
        if (isTracking()) {
            // the client must not take the beginning of a large part for all of it
            close();
            return;
        }
        enterClosing();
        out().write(LastHttpContent.EMPTY_LAST_CONTENT).addListener(f -> out().linger());
    }

    /// Connection resets need no log line; anything else is a bug.
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Uncaught.haltIfBroken(cause);
        if (!(cause instanceof IOException)) {
            LOG.error("a client connection failed", cause);
        }
        enterClosing();
        ctx.close();
    }
}
