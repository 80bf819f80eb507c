package dev.raftd.server.protocol.http;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.Listeners;
import dev.raftd.server.protocol.etcd.EtcdApi.KeyValue;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcHandler;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// gRPC on the client port, with grpc-java as the client.
final class GrpcServerTest {
    private static final MethodDescriptor<KeyValue, KeyValue> ECHO = method(MethodType.UNARY, "Echo");
    private static final MethodDescriptor<KeyValue, KeyValue> SILENT = method(MethodType.UNARY, "Silent");
    private static final MethodDescriptor<KeyValue, KeyValue> FAIL = method(MethodType.UNARY, "Fail");
    private static final MethodDescriptor<KeyValue, KeyValue> BUG = method(MethodType.UNARY, "Bug");
    private static final MethodDescriptor<KeyValue, KeyValue> MISSING = method(MethodType.UNARY, "Missing");
    private static final MethodDescriptor<KeyValue, KeyValue> CHAT = method(MethodType.BIDI_STREAMING, "Chat");
    private static final MethodDescriptor<KeyValue, KeyValue> ONCE = method(MethodType.BIDI_STREAMING, "Once");
    private static final MethodDescriptor<KeyValue, KeyValue> HELD = method(MethodType.UNARY, "Held");
    private static final MethodDescriptor<KeyValue, KeyValue> FLOOD = method(MethodType.SERVER_STREAMING, "Flood");
    private static final int FLOOD_MESSAGE_BYTES = 64 << 10;

    private final CountDownLatch cancelled = new CountDownLatch(1);
    /// Calls that the test answers.
    private final BlockingQueue<GrpcCall> held = new LinkedBlockingQueue<>();
    private final Semaphore flooded = new Semaphore(0);
    private final AtomicInteger asked = new AtomicInteger();
    private final FakeRequests requests = new FakeRequests();
    private ClientServer server;
    private ManagedChannel channel;
    private int port;

    private static MethodDescriptor<KeyValue, KeyValue> method(MethodType type, String name) {
        return MethodDescriptor.<KeyValue, KeyValue>newBuilder()
                .setType(type)
                .setFullMethodName("test.Service/" + name)
                .setRequestMarshaller(ProtoUtils.marshaller(KeyValue.getDefaultInstance()))
                .setResponseMarshaller(ProtoUtils.marshaller(KeyValue.getDefaultInstance()))
                .build();
    }

    @BeforeEach
    void start() throws IOException {
        Map<String, GrpcMethod> methods = Map.of(
                "/test.Service/Echo", GrpcMethod.unary(KeyValue.parser(), (request, call) -> {
                    boolean requiresLeader = call.metadata().requiresLeader();
                    // respond from another thread, like the raft loop
                    Thread.ofVirtual().start(() -> call.respond(requiresLeader ? request.toBuilder().setVersion(7).build() : request));
                }),
                "/test.Service/Silent", call -> new GrpcHandler() {
                    @Override
                    public void message(byte[] message) {}

                    @Override
                    public void cancelled() {
                        cancelled.countDown();
                    }
                },
                "/test.Service/Once", GrpcMethod.oneRequest(call -> new GrpcHandler() {
                    @Override
                    public void message(byte[] message) {
                        asked.incrementAndGet();
                    }

                    @Override
                    public void cancelled() {
                        cancelled.countDown();
                    }
                }),
                "/test.Service/Fail", GrpcMethod.unary(KeyValue.parser(),
                        (request, call) -> call.end(new GrpcStatus(GrpcStatus.GrpcCode.NOT_FOUND, "100 % lost: Ä"))),
                "/test.Service/Bug", GrpcMethod.unary(KeyValue.parser(), (request, call) -> {
                    throw new IllegalStateException("a bug");
                }),
                "/test.Service/Chat", Echoing::new,
                "/test.Service/Held", GrpcMethod.unary(KeyValue.parser(), (request, call) -> held.add(call)),
                "/test.Service/Flood", Flood::new);
        server = requests.port(new HttpConfig(1, "127.0.0.1", Set.of()), methods);
        port = FakeRequests.start(server);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().maxInboundMessageSize(8 << 20).build();
    }

    @Test
    void clientsCanConnectToAUnixDomainSocket(@TempDir Path dir) throws IOException {
        Path socket = dir.resolve("left-behind");
        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket)).close();
        server.port(ListenerRole.CLIENTS).bind(socket.toString(), Listeners.UNIX_PORT, null);
        server.accept();
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ManagedChannel client = NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket)).usePlaintext()
                .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class).eventLoopGroup(loop).build();
        try {
            KeyValue request = KeyValue.newBuilder().setVersion(5).build();
            assertThat(ClientCalls.blockingUnaryCall(client, ECHO, CallOptions.DEFAULT, request)).isEqualTo(request);
        } finally {
            client.shutdownNow();
            loop.shutdownGracefully();
        }
    }

    @Test
    void aUnixDomainSocketReplacesNeitherAServerNorAFile(@TempDir Path dir) throws IOException {
        Path socket = dir.resolve("socket");
        server.port(ListenerRole.CLIENTS).bind(socket.toString(), Listeners.UNIX_PORT, null);
        assertThatThrownBy(() -> server.port(ListenerRole.CLIENTS).bind(socket.toString(), Listeners.UNIX_PORT, null))
                .hasMessage("another process serves this socket");
        assertThat(socket).exists();
        Path file = Files.createFile(dir.resolve("empty"));
        assertThatThrownBy(() -> server.port(ListenerRole.CLIENTS).bind(file.toString(), Listeners.UNIX_PORT, null))
                .hasMessageContaining("not a socket");
        assertThat(file).exists();
    }

    @Test
    void slowRequestsForKeysAreLogged() throws IOException {
        long startNanos = System.nanoTime();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("dev.raftd.server.protocol.grpc.SlowRequestLog");
        logger.addAppender(log);
        GrpcMethod echo = GrpcMethod.unary(KeyValue.parser(), (request, call) -> call.respond(request));
        HttpConfig.HttpLimits d = HttpConfig.HttpLimits.DEFAULT;
        HttpConfig config = new HttpConfig(2, "127.0.0.1", Set.of(),
                new HttpConfig.HttpLimits(d.connections(), d.sizes(), d.times().withSlowRequest(Duration.ofNanos(1_000)), d.counts()));
        try (ClientServer slow = requests.port(config, Map.of("/etcdserverpb.KV/Put", echo, "/test.Service/Echo", echo))) {
            ManagedChannel client = NettyChannelBuilder.forAddress("127.0.0.1", FakeRequests.start(slow)).usePlaintext().build();
            ClientCalls.blockingUnaryCall(client, ECHO, CallOptions.DEFAULT, KeyValue.getDefaultInstance());
            MethodDescriptor<KeyValue, KeyValue> put = ECHO.toBuilder().setFullMethodName("etcdserverpb.KV/Put").build();
            for (int i = 0; i < 200; i++) {
                ClientCalls.blockingUnaryCall(client, put, CallOptions.DEFAULT, KeyValue.getDefaultInstance());
            }
            client.shutdownNow();
        } finally {
            logger.detachAppender(log);
        }
        int seconds = (int) Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + 1;
        assertThat(log.list).hasSizeBetween(1, 10 * seconds)
                .allSatisfy(line -> assertThat(line.getFormattedMessage()).startsWith("request stats: slow Put"));
    }

    @Test
    void clientsWaitUntilTheServerAcceptsThem() throws Exception {
        try (ClientServer waiting = requests.port(2);
                Socket early = new Socket("127.0.0.1", waiting.port(ListenerRole.CLIENTS).bind("127.0.0.1", 0, null))) {
            early.getOutputStream().write("GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            early.setSoTimeout(50);
            assertThatThrownBy(() -> early.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
            early.setSoTimeout(0);
            waiting.accept();
            assertThat(early.getInputStream().read()).isEqualTo('H');
        }
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    /// Echoes each message and ends the call after the client has.
    private record Echoing(GrpcCall call) implements GrpcHandler {
        @Override
        public void message(byte[] message) throws com.google.protobuf.InvalidProtocolBufferException {
            call.send(KeyValue.parseFrom(message));
        }

        @Override
        public void halfClosed() {
            call.end(GrpcStatus.OK);
        }
    }

    /// Sends as much as the client reads.
    private final class Flood implements GrpcHandler {
        private final GrpcCall call;

        private Flood(GrpcCall call) {
            this.call = call;
        }

        @Override
        public void message(byte[] message) {
            writable();
        }

        @Override
        public void writable() {
            while (call.isWritable()) {
                flooded.release();
                call.send(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[FLOOD_MESSAGE_BYTES])).build());
            }
        }
    }

    private static KeyValue message(int size) {
        return KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("key")).setValue(ByteString.copyFrom(new byte[size])).build();
    }

    private KeyValue call(MethodDescriptor<KeyValue, KeyValue> method, KeyValue request) {
        return ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT.withDeadlineAfter(30, SECONDS), request);
    }

    @Test
    void unaryCallsReceiveAResponse() {
        assertThat(call(ECHO, message(0))).isEqualTo(message(0));
        assertThat(call(ECHO, message(1 << 20))).isEqualTo(message(1 << 20));
    }

    @Test
    void callsAreCountedAsInEtcd() throws IOException {
        int bytes = message(100).getSerializedSize();
        call(ECHO, message(100));
        try (InputStream metrics = URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines()).contains(
                    "grpc_server_started_total{grpc_method=\"Echo\",grpc_service=\"test.Service\",grpc_type=\"unary\"} 1.0",
                    "etcd_network_client_grpc_received_bytes_total " + bytes + ".0",
                    "etcd_network_client_grpc_sent_bytes_total " + bytes + ".0");
        }
    }

    @Test
    void manyCallsShareAConnection() {
        CompletableFuture<?>[] all = new CompletableFuture<?>[2_000];
        for (int i = 0; i < all.length; i++) {
            CompletableFuture<KeyValue> answer = new CompletableFuture<>();
            KeyValue request = KeyValue.newBuilder().setVersion(i).build();
            all[i] = answer.thenAccept(response -> assertThat(response).isEqualTo(request));
            ClientCalls.asyncUnaryCall(channel.newCall(ECHO, CallOptions.DEFAULT), request, new ResponseObserver(answer));
        }
        assertThat(CompletableFuture.allOf(all)).succeedsWithin(60, SECONDS);
    }

    private record ResponseObserver(CompletableFuture<KeyValue> future) implements StreamObserver<KeyValue> {
        @Override
        public void onNext(KeyValue value) {
            future.complete(value);
        }

        @Override
        public void onError(Throwable t) {
            future.completeExceptionally(t);
        }

        @Override
        public void onCompleted() {}
    }

    @Test
    void metadataReachesTheMethod() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        KeyValue response = ClientCalls.blockingUnaryCall(
                io.grpc.ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)), ECHO,
                CallOptions.DEFAULT,
                message(0));
        assertThat(response.getVersion()).isEqualTo(7);
    }

    private void assertFails(MethodDescriptor<KeyValue, KeyValue> method, KeyValue request, Status.Code code, String text) {
        assertThatThrownBy(() -> call(method, request)).isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
            assertThat(e.getStatus().getCode()).isEqualTo(code);
            assertThat(e.getStatus().getDescription()).contains(text);
        });
    }

    @Test
    void errorsContainCodeAndText() {
        assertFails(FAIL, message(0), Status.Code.NOT_FOUND, "100 % lost: Ä");
        assertFails(MISSING, message(0), Status.Code.UNIMPLEMENTED, "unknown method Missing for service test.Service");
        assertFails(BUG, message(0), Status.Code.UNKNOWN, "see the member's log");
        assertFails(ECHO, message(3 << 20), Status.Code.RESOURCE_EXHAUSTED, "larger than max");
        assertThat(call(ECHO, message(1))).as("the connection still works").isEqualTo(message(1));
    }

    @Test
    @Timeout(120)
    void aDeadlineCancelsTheCallOnTheServer() throws InterruptedException {
        // repeated, because on a loaded machine the deadline may pass before the call reaches the server
        do {
            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(channel, SILENT,
                    CallOptions.DEFAULT.withDeadlineAfter(200, MILLISECONDS), message(0))).hasMessageContaining("DEADLINE_EXCEEDED");
        } while (!cancelled.await(1, SECONDS));
    }

    /// Otherwise, the handler would lose track of what it started for the first request, such as a watch.
    @Test
    void aSecondRequestEndsACallThatAcceptsOnlyOne() throws InterruptedException {
        CompletableFuture<KeyValue> answer = new CompletableFuture<>();
        StreamObserver<KeyValue> out = ClientCalls.asyncBidiStreamingCall(channel.newCall(ONCE, CallOptions.DEFAULT),
                new ResponseObserver(answer));
        out.onNext(message(0));
        out.onNext(message(0));
        assertThat(answer).failsWithin(30, SECONDS).withThrowableOfType(ExecutionException.class)
                .withMessageContaining("takes one request");
        assertThat(cancelled.await(30, SECONDS)).isTrue();
        assertThat(asked).hasValue(1);
    }

    @Test
    void bothSidesCanStream() throws InterruptedException {
        BlockingQueue<KeyValue> response = new ArrayBlockingQueue<>(10);
        CountDownLatch completed = new CountDownLatch(1);
        StreamObserver<KeyValue> out = ClientCalls.asyncBidiStreamingCall(channel.newCall(CHAT, CallOptions.DEFAULT),
                new StreamObserver<>() {
                    @Override
                    public void onNext(KeyValue value) {
                        response.add(value);
                    }

                    @Override
                    public void onError(Throwable t) {}

                    @Override
                    public void onCompleted() {
                        completed.countDown();
                    }
                });
        for (int i = 0; i < 3; i++) {
            out.onNext(message(i));
            assertThat(response.poll(30, SECONDS)).isEqualTo(message(i));
        }
        out.onCompleted();
        assertThat(completed.await(30, SECONDS)).isTrue();
    }

    @Test
    void sendingStopsWhileTheClientDoesNotRead() throws InterruptedException {
        ClientCall<KeyValue, KeyValue> call = channel.newCall(FLOOD, CallOptions.DEFAULT);
        BlockingQueue<KeyValue> response = new ArrayBlockingQueue<>(1_000);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(KeyValue message) {
                response.add(message);
            }
        }, new Metadata());
        call.sendMessage(message(0));
        call.halfClose();
        call.request(1);
        assertThat(response.poll(30, SECONDS)).isNotNull();
        int sent = flooded.drainPermits() + 1;
        assertThat(sent * (long) FLOOD_MESSAGE_BYTES).isLessThan(16L << 20);
        call.request(500);
        for (int i = 0; i < 500; i++) {
            assertThat(response.poll(30, SECONDS)).isNotNull();
        }
        call.cancel("enough", null);
    }

    /// Each flush is a system call.
    @Test
    void responsesThatAreReadyAtTheSameTimeShareAFlush() throws Exception {
        int calls = 100;
        CountDownLatch answered = new CountDownLatch(calls);
        for (int i = 0; i < calls; i++) {
            CompletableFuture<KeyValue> answer = new CompletableFuture<>();
            answer.thenRun(answered::countDown);
            ClientCalls.asyncUnaryCall(channel.newCall(HELD, CallOptions.DEFAULT), message(0), new ResponseObserver(answer));
        }
        List<GrpcCall> waiting = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            waiting.add(held.take());
        }
        Channel connection = server.channels.iterator().next();
        AtomicInteger flushes = new AtomicInteger();
        // blocks the event loop until all responses are ready
        ReentrantLock gate = new ReentrantLock();
        gate.lock();
        connection.eventLoop().execute(() -> {
            connection.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext ctx) {
                    flushes.incrementAndGet();
                    ctx.flush();
                }
            });
            gate.lock();
            gate.unlock();
        });
        waiting.forEach(call -> call.respond(message(0)));
        gate.unlock();
        assertThat(answered.await(60, SECONDS)).isTrue();
        assertThat(flushes.get()).as("periodic checks may flush, too").isBetween(1, calls / 10);
    }

    @Test
    void theServerAnnouncesItsShutdown() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            assertThat(client.await(RawHttp2Client.SETTINGS)).isNotNull();
            server.close();
            assertThat(client.await(RawHttp2Client.GOAWAY)).isNotNull();
        }
    }

    @Test
    void onlyPostIsAccepted() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            byte[] head = RawHttp2Client.block(":method", "GET", ":scheme", "http", ":path", "/test.Service/Echo", ":authority", "host",
                    "content-type", "application/grpc");
            client.send(RawHttp2Client.frame(RawHttp2Client.HEADERS, RawHttp2Client.END_HEADERS | RawHttp2Client.END_STREAM, 1, head));
            RawHttp2Client.Frame end = client.end(1);
            assertThat(end).isNotNull();
            assertThat(end.headers().status()).hasToString("405");
        }
    }

    @Test
    void http1IsServedOnTheSamePort() throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port)) {
            OutputStream out = socket.getOutputStream();
            // both protocols may start with this byte
            out.write('P');
            out.flush();
            out.write("UT /v1/kv/a HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
            out.flush();
            InputStream in = socket.getInputStream();
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8)).startsWith("HTTP/1.1 415 ");
        }
    }
}
