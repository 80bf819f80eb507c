package dev.raftd.server.protocol.grpc;

import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.RequestIntake;
import dev.raftd.server.network.net.UnreadResponses;
import dev.raftd.server.protocol.http.ServerContext;
import dev.raftd.server.replica.host.WakeUpBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.StreamByteDistributor;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One HTTP/2 connection that carries gRPC calls and other HTTP requests. Confined to its event loop, except for [#execute].
///
/// Responses from other threads are batched: one task per turn of the event loop writes all of them and flushes once.
final class GrpcConnection extends Http2ConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcConnection.class);
    private static final int HEADERS_BYTES_MAX = 16 << 10;
    /// Only frames without flow control can pile up like this, if a client sends requests but does not read.
    private static final int UNSENT_BYTES_MAX = 4 << 20;
    private static final int CONTROL_FRAMES_QUEUED_MAX = 10_000;
    /// Interval between checks of the timeouts, in ticks of [HttpConfig.Times].
    private static final int TICKS_PER_CHECK = 10;

    private final GrpcServer grpc;
    private final ServerContext server;
    private final Caller caller;
    private final Http2Connection.PropertyKey callKey;
    private final Http2Connection.PropertyKey httpKey;
    private final @Nullable String limitError;
    private final Consumer<Channel> serveHttp;
    private final UnreadResponses unreadResponses;
    private @Nullable ChannelHandlerContext ctx;
    private @Nullable Future<?> tickTask;
    /// Whether a flush is already due at the end of the current read or batch of tasks.
    private boolean flushPending;
    private final ReceiveWindows windows;
    private @Nullable KeepalivePings pings;
    private @Nullable RequestIntake intake;
    private @Nullable GoAway goAway;
    /// The calls that have received data, but not their end, since the last [#controlFlow].
    private final List<GrpcRequests> unfinished = new ArrayList<>();
    private int lastingCalls;
    private long streamsMax;
    /// Null except while [#runTasks] runs.
    private @Nullable ResponseBatch responses;
    /// Whether the next headers must confirm a new size of HPACK's table, which only Netty's encoder does.
    private boolean isTableResized;

    /// [#lock] guards `tasks`, `tasksScheduled` and `waker`.
    private List<Runnable> tasks = new ArrayList<>();
    private boolean tasksScheduled;
    /// The last thread that will schedule the tasks at the end of its batch. Other threads do not rely on it, because it may wait for the disk.
    private @Nullable Thread waker;
    private final Object lock = new Object();

    private GrpcConnection(GrpcServer grpc, Caller caller, @Nullable String limitError, Consumer<Channel> serveHttp,
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder, Http2Settings settings) {
        super(decoder, encoder, settings);
        this.grpc = grpc;
        server = grpc.context();
        this.caller = caller;
        this.limitError = limitError;
        this.serveHttp = serveHttp;
        unreadResponses = new UnreadResponses(server.largeResponses(), () -> context().executor().execute(this::abort));
        windows = (ReceiveWindows) decoder.flowController();
        streamsMax = server.config().streamsMax();
        callKey = encoder.connection().newKey();
        httpKey = encoder.connection().newKey();
        encoder.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                GrpcStream call = stream.getProperty(callKey);
                if (call != null) {
                    server.connectionLimits().memory().removeCall();
                    call.streamClosed();
                }
                HttpStream http = stream.getProperty(httpKey);
                if (http != null) {
                    http.streamClosed();
                }
            }
        });
        encoder.flowController().listener(stream -> {
            GrpcStream call = stream.getProperty(callKey);
            if (call != null) {
                call.writabilityChanged(encoder().flowController().isWritable(stream));
            }
        });
    }

    /// @param limitError the error message if a connection limit is exceeded, otherwise null
    /// @param serveHttp  serves the streams that are no gRPC calls
    static GrpcConnection create(GrpcServer grpc, Caller caller, @Nullable String limitError, Consumer<Channel> serveHttp) {
        return new ConnectionBuilder(grpc, caller, limitError, serveHttp).build();
    }

    private static final class ConnectionBuilder extends AbstractHttp2ConnectionHandlerBuilder<GrpcConnection, ConnectionBuilder> {
        private final GrpcServer grpc;
        private final Caller caller;
        private final @Nullable String limitError;
        private final Consumer<Channel> serveHttp;
        private @Nullable UnreadResponses unreadResponses;

        private ConnectionBuilder(GrpcServer grpc, Caller caller, @Nullable String limitError, Consumer<Channel> serveHttp) {
            this.grpc = grpc;
            this.caller = caller;
            ServerContext server = grpc.context();
            this.limitError = limitError;
            this.serveHttp = serveHttp;
            connection(fairConnection());
            initialSettings(Http2Settings.defaultSettings()
                    .maxConcurrentStreams(server.config().streamsMax())
                    .initialWindowSize(ReceiveWindows.BASE_BYTES)
                    .maxHeaderListSize(HEADERS_BYTES_MAX));
            // Clients end every short watch and renewal with a reset. A cancelled request keeps its memory until it is answered, so
            // resets cannot pile up work.
            decoderEnforceMaxRstFramesPerWindow(0, 0);
            encoderEnforceMaxRstFramesPerWindow(0, 0);
            // keep error messages out of the HPACK dynamic table: the client chooses its size and could fill it with its own input
            headerSensitivityDetector((name, value) -> GrpcHeaders.GRPC_MESSAGE.contentEquals(name));
            encoderEnforceMaxQueuedControlFrames(CONTROL_FRAMES_QUEUED_MAX);
            gracefulShutdownTimeoutMillis(server.config().limits().times().drainMillis());
        }

        /// Calls share the connection equally. Netty's default keeps a tree of priorities, which gRPC clients do not use.
        private Http2Connection fairConnection() {
            Http2Connection connection = new RefusingConnection();
            WindowLoan loan = new WindowLoan(grpc.context().connectionLimits().windowBytes(), System.nanoTime());
            connection.local().flowController(new ReceiveWindows(loan));
            StreamByteDistributor fair = new UniformStreamByteDistributor(connection);
            connection.remote().flowController(new DefaultHttp2RemoteFlowController(connection, new CountingDistributor(fair, bytes -> {
                if (unreadResponses != null) {
                    unreadResponses.progress().sent(bytes, System.nanoTime());
                }
            })));
            return connection;
        }

        @Override
        protected GrpcConnection build() {
            return super.build();
        }

        @Override
        protected GrpcConnection build(Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
            GrpcConnection connection = new GrpcConnection(grpc, caller, limitError, serveHttp, decoder, encoder, settings);
            unreadResponses = connection.unreadResponses;
            frameListener(connection.new Frames());
            return connection;
        }
    }

    /// Reports the bytes that flow control allows to be sent, which shows whether a client is reading a large response.
    private record CountingDistributor(StreamByteDistributor delegate, IntConsumer sent) implements StreamByteDistributor {
        @Override
        public void updateStreamableBytes(StreamState state) {
            delegate.updateStreamableBytes(state);
        }

        @Override
        public void updateDependencyTree(int child, int parent, short weight, boolean exclusive) {
            delegate.updateDependencyTree(child, parent, weight, exclusive);
        }

        @Override
        public boolean distribute(int bytesMax, Writer writer) throws Http2Exception {
            return delegate.distribute(bytesMax, (stream, bytes) -> {
                sent.accept(bytes);
                writer.write(stream, bytes);
            });
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        ctx = added;
        super.handlerAdded(added);
        pings = new KeepalivePings(server.config().limits().connections().keepalive(), added, encoder());
        intake = new RequestIntake(server.connectionLimits(), server.gate().memory().queue(), added.executor(), this::executeLater);
        added.channel().attr(RequestIntake.SHARED).set(intake);
        int tickMillis = TICKS_PER_CHECK * server.config().limits().times().tickMillis();
        tickTask = added.executor().scheduleAtFixedRate(this::tick, tickMillis, tickMillis, TimeUnit.MILLISECONDS);
        if (limitError != null) {
            goAway(added, 0, Http2Error.ENHANCE_YOUR_CALM.code(), ByteBufUtil.writeUtf8(added.alloc(), limitError), added.newPromise());
            added.channel().close();
        } else if (added.channel().isActive()) {
            windows.loan().offer();
            controlFlow();
        }
    }

    ChannelHandlerContext context() {
        ChannelHandlerContext c = ctx;
        if (c == null) {
            throw new IllegalStateException("the connection is not in a pipeline yet");
        }
        return c;
    }

    @Override
    public void channelInactive(ChannelHandlerContext c) throws Exception {
        if (tickTask != null) {
            tickTask.cancel(false);
            tickTask = null;
        }
        Objects.requireNonNull(pings).stop();
        windows.loan().close();
        if (goAway != null) {
            goAway.finish();
        }
        super.channelInactive(c);
    }

    UnreadResponses unreadResponses() {
        return unreadResponses;
    }

    private void tick() {
        HttpConfig.ClientTimeouts times = server.config().limits().times().client();
        if (server.largeResponses().isMemoryLow() && unreadResponses.isStalled(times.responseMillis())) {
            abort();
            return;
        }
        windows.loan().review();
        enforceMessageTimeouts(TimeUnit.MILLISECONDS.toNanos(times.bodyMillis()));
    }

    /// Closes the socket and frees its memory without waiting for running calls.
    private void abort() {
        context().close();
    }

    private void enforceMessageTimeouts(long nanosMax) {
        calls().forEach(call -> call.requests().enforceTimeout(nanosMax));
        controlFlow();
        flush(context());
    }

    private List<GrpcStream> calls() {
        List<GrpcStream> calls = new ArrayList<>();
        try {
            connection().forEachActiveStream(stream -> {
                GrpcStream call = stream.getProperty(callKey);
                return call == null || calls.add(call);
            });
        } catch (Http2Exception e) {
            throw new IllegalStateException(e);
        }
        return calls;
    }

    RequestIntake intake() {
        return Objects.requireNonNull(intake);
    }

    ReceiveWindows windows() {
        return windows;
    }

    /// Counts the calls that stay open for an unlimited time. A client's short calls would wait behind them forever, so the default limit
    /// grows with them.
    void addLastingCalls(int change) {
        lastingCalls += change;
        if (server.config().streamsMax() == HttpConfig.STREAMS_DEFAULT && lastingCalls + HttpConfig.STREAMS_DEFAULT / 2 > streamsMax) {
            streamsMax = lastingCalls + HttpConfig.STREAMS_DEFAULT;
            send(new Http2Settings().maxConcurrentStreams(streamsMax));
        }
    }

    private void send(Http2Settings settings) {
        encoder().writeSettings(context(), settings, context().newPromise());
    }

    /// Tells the client what it may send next. Runs after a batch of input, by when most requests are complete.
    private void controlFlow() {
        Channel channel = context().channel();
        if (!channel.isActive()) {
            // a late task of a closed connection must not take a loan
            return;
        }
        for (int i = 0; i < unfinished.size(); i++) {
            unfinished.get(i).invite();
        }
        unfinished.clear();
        Http2Settings changed = windows.adaptTo(intake());
        if (changed != null) {
            send(changed);
        }
        windows.refillConnection();
        if (goAway != null) {
            goAway.check();
        }
        // a response may need the client's window updates
        boolean waits = intake().shouldPause() && !unreadResponses.progress().hasBacklog();
        boolean reads = !waits && channel.bytesBeforeWritable() <= UNSENT_BYTES_MAX;
        if (reads != channel.config().isAutoRead()) {
            channel.config().setAutoRead(reads);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext c) throws Exception {
        super.channelWritabilityChanged(c);
        if (!c.channel().config().isAutoRead()) {
            executeLater(() -> {});
        }
    }

    /// Sends the client away, once. The result is that of [GoAway#finished].
    CompletableFuture<Void> announceShutdown() {
        // a member that forwards a call has nowhere else to send it, and needs the reason
        if (caller.listener() == ListenerRole.PEERS) {
            return CompletableFuture.completedFuture(null);
        }
        if (goAway == null) {
            goAway = new GoAway(this, () -> calls().stream().anyMatch(call -> call.requests().isArriving()));
            goAway.announce(server.config().limits().times().warningMillis());
        }
        return goAway.finished();
    }

    /// Ends the calls that would run forever, waits a limited time for the others, then closes the connection.
    void drain() {
        Uncaught.watch(announceShutdown());
        if (goAway != null) {
            goAway.finish();
        }
        calls().forEach(GrpcStream::endIfEndless);
        // the close passes through this handler, which waits for the streams
        context().channel().close();
    }

    // batching

    /// Runs a task on the event loop. Tasks that arrive from other threads at the same time share one flush. Thread-safe.
    void execute(Runnable task) {
        if (context().executor().inEventLoop()) {
            task.run();
            if (flushPending) {
                return;
            }
            // the response is written; an empty task flushes it
            task = () -> {};
        }
        executeLater(task);
    }

    private void executeLater(Runnable task) {
        synchronized (lock) {
            tasks.add(task);
            if (tasksScheduled || Thread.currentThread().equals(waker)) {
                return;
            }
            waker = Thread.currentThread();
        }
        WakeUpBatch.atEnd(this::scheduleTasks);
    }

    private void scheduleTasks() {
        synchronized (lock) {
            waker = null;
            if (tasksScheduled || tasks.isEmpty()) {
                return;
            }
            tasksScheduled = true;
        }
        try {
            context().executor().execute(this::runTasks);
        } catch (RejectedExecutionException e) {
            LOG.debug("dropped a gRPC response because the client port is closed");
        }
    }

    private void runTasks() {
        List<Runnable> batch;
        synchronized (lock) {
            batch = tasks;
            tasks = new ArrayList<>();
            tasksScheduled = false;
        }
        flushPending = true;
        ResponseBatch small = new ResponseBatch(this);
        responses = small;
        try {
            batch.forEach(GrpcConnection::runTask);
        } finally {
            responses = null;
            small.write();
        }
        controlFlow();
        flushPending = false;
        flush(context());
    }

    private static void runTask(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("cannot send a gRPC response", e);
        }
    }

    /// The batch that can take the whole response of a call; null if there is none now.
    @Nullable
    ResponseBatch responses() {
        ResponseBatch batch = responses;
        while (batch != null && batch.isFull()) {
            batch.write();
            context().flush();
        }
        return isTableResized ? null : batch;
    }

    /// Netty's encoder has written the first headers of a response, which never wait for flow control.
    void headWritten() {
        isTableResized = false;
    }

    @Override
    public void channelRead(ChannelHandlerContext c, Object message) throws Exception {
        flushPending = true;
        Objects.requireNonNull(pings).received();
        super.channelRead(c, message);
        if (intake().isCrowded()) {
            controlFlow();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext c) throws Exception {
        controlFlow();
        flushPending = false;
        if (c.channel().config().isAutoRead()) {
            super.channelReadComplete(c);
        } else {
            // the base class would continue to read
            discardSomeReadBytes();
            flush(c);
        }
    }

    @Override
    protected void onStreamError(ChannelHandlerContext c, boolean outbound, Throwable cause, Http2Exception.StreamException error) {
        if (error.error() == Http2Error.REFUSED_STREAM) {
            ((RefusingConnection) connection()).refused(error.streamId());
        }
        super.onStreamError(c, outbound, cause, error);
    }

    /// Netty handles HTTP/2 errors. Connection resets need no log line; anything else is a bug.
    @Override
    public void exceptionCaught(ChannelHandlerContext c, Throwable cause) throws Exception {
        Uncaught.haltIfBroken(cause);
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null) {
            super.exceptionCaught(c, cause);
            return;
        }
        if (!(cause instanceof IOException)) {
            LOG.error("a gRPC connection failed", cause);
        }
        c.close();
    }

    /// Handles the client's frames.
    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext c, Http2Settings settings) {
            isTableResized |= settings.headerTableSize() != null;
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext c, long data) {
            if (goAway != null) {
                goAway.pingAnswered(data);
            }
        }

        @Override
        public void onHeadersRead(ChannelHandlerContext c, int id, Http2Headers headers, int dependency, short weight, boolean exclusive,
                int padding, boolean last) {
            onHeadersRead(c, id, headers, padding, last);
        }

        @Override
        public void onHeadersRead(ChannelHandlerContext c, int id, Http2Headers headers, int padding, boolean last) {
            Http2Stream stream = connection().stream(id);
            GrpcStream call = stream.getProperty(callKey);
            if (call == null && (stream.getProperty(httpKey) != null || !GrpcHeaders.isGrpc(headers))) {
                onHttpHeaders(stream, headers, last);
                return;
            }
            if (call == null) {
                if (!server.connectionLimits().memory().tryAddCall(connection().numActiveStreams() - lastingCalls)) {
                    resetStream(c, id, Http2Error.REFUSED_STREAM.code(), c.newPromise());
                    return;
                }
                call = new GrpcStream(GrpcConnection.this, stream, headers, grpc, caller);
                stream.setProperty(callKey, call);
                call.open(headers, last);
            }
            if (last) {
                call.requests().halfClosed();
            }
        }

        private void onHttpHeaders(Http2Stream stream, Http2Headers headers, boolean last) {
            HttpStream http = stream.getProperty(httpKey);
            if (http == null) {
                http = new HttpStream(GrpcConnection.this, stream);
                stream.setProperty(httpKey, http);
                http.open(headers, last, serveHttp);
            } else {
                // trailers
                http.data(Unpooled.EMPTY_BUFFER, 0, last);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext c, int id, ByteBuf data, int padding, boolean last) {
            int bytes = data.readableBytes() + padding;
            GrpcStream call = connection().stream(id).getProperty(callKey);
            if (call == null) {
                // null if the stream was refused
                HttpStream http = connection().stream(id).getProperty(httpKey);
                if (http != null) {
                    http.data(data, padding, last);
                }
                return bytes;
            }
            call.requests().data(data, padding, last);
            if (last) {
                call.requests().halfClosed();
            } else {
                unfinished.add(call.requests());
            }
            return bytes;
        }
    }
}
