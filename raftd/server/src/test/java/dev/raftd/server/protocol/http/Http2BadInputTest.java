package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.ACK;
import static dev.raftd.server.protocol.http.RawHttp2Client.CONTINUATION;
import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.GOAWAY;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.PADDED;
import static dev.raftd.server.protocol.http.RawHttp2Client.PING;
import static dev.raftd.server.protocol.http.RawHttp2Client.PUSH_PROMISE;
import static dev.raftd.server.protocol.http.RawHttp2Client.RST_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.SETTINGS;
import static dev.raftd.server.protocol.http.RawHttp2Client.WINDOW_UPDATE;
import static dev.raftd.server.protocol.http.RawHttp2Client.block;
import static dev.raftd.server.protocol.http.RawHttp2Client.call;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static dev.raftd.server.protocol.http.RawHttp2Client.join;
import static dev.raftd.server.protocol.http.RawHttp2Client.message;
import static dev.raftd.server.protocol.http.RawHttp2Client.repeat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.HttpConfig.ClientTimeouts;
import dev.raftd.server.network.net.HttpConfig.Connections;
import dev.raftd.server.network.net.HttpConfig.HttpLimits;
import dev.raftd.server.network.net.HttpConfig.RequestCounts;
import dev.raftd.server.network.net.HttpConfig.RequestSizes;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.protocol.etcd.EtcdApi.KeyValue;
import dev.raftd.server.protocol.etcd.EtcdApi.RequestOp;
import dev.raftd.server.protocol.etcd.EtcdApi.TxnRequest;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.http.RawHttp2Client.Frame;
import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Invalid HTTP/2 and gRPC from broken or hostile clients. The port must stay open, limit its memory and serve other clients.
final class Http2BadInputTest {
    private static final String ECHO = "/test.Service/Echo";
    private static final String SILENT = "/test.Service/Silent";
    private static final String LARGE = "/test.Service/Range";
    private static final String TXN = "/test.Service/Txn";
    private static final String CHAT = "/test.Service/Chat";
    private static final String METADATA = "/test.Service/Metadata";
    private static final int LARGE_BYTES = 60_000;
    private static final int FLOODS_MAX = 100;
    private static final int BUFFERED_BYTES_MAX = 4 << 20;

    private final FakeRequests requests = new FakeRequests();
    private ClientServer server;
    private int port;

    @BeforeEach
    void start() throws IOException {
        start(ServerTest.LONG_TIMEOUTS);
    }

    private void start(Times times) throws IOException {
        Map<String, GrpcMethod> methods = Map.of(
                ECHO, GrpcMethod.unary(KeyValue.parser(), (request, call) -> call.respond(request)),
                TXN, GrpcMethod.unary(TxnRequest.parser(), (request, call) -> call.respond(request)),
                SILENT, call -> message -> {},
                CHAT, call -> call::sendEncoded,
                METADATA, call -> message -> call
                        .end(new GrpcStatus(GrpcStatus.GrpcCode.OK,
                                call.metadata().requiresLeader() + " " + call.metadata().clientVersion())),
                LARGE, GrpcMethod.unary(KeyValue.parser(), (request, call) -> call
                        .respond(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[LARGE_BYTES])).build())));
        RequestSizes d = RequestSizes.DEFAULT;
        RequestSizes sizes = new RequestSizes(d.head(), d.bodyBytesMax(), d.rangeBytesMax(), BUFFERED_BYTES_MAX);
        server = requests.port(
                new HttpConfig(1, "127.0.0.1", Set.of(), new HttpLimits(Connections.DEFAULT, sizes, times, RequestCounts.DEFAULT)),
                methods);
        port = FakeRequests.start(server);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static byte[] echo(int stream) {
        return join(frame(HEADERS, END_HEADERS, stream, call(ECHO)), frame(DATA, END_STREAM, stream, message(0, 0)));
    }

    private void assertOthersAreServed() throws IOException {
        try (RawHttp2Client other = new RawHttp2Client(port)) {
            assertStatus(other.send(echo(1)), 1, 0);
        }
    }

    private static Frame assertStatus(RawHttp2Client client, int stream, int status) throws IOException {
        Frame end = client.end(stream);
        assertThat(end).as("headers that end stream %d", stream).isNotNull();
        assertThat(end.grpcStatus()).isEqualTo(status);
        return end;
    }

    @Test
    void aDeeplyNestedTransactionIsAnInvalidArgument() throws IOException {
        TxnRequest request = TxnRequest.getDefaultInstance();
        for (int i = 0; i < 60; i++) {
            request = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(request)).build();
        }
        byte[] body = join(message(0, request.getSerializedSize()), request.toByteArray());
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(join(frame(HEADERS, END_HEADERS, 1, call(TXN)), frame(DATA, END_STREAM, 1, body)));
            assertStatus(client, 1, GrpcStatus.GrpcCode.INVALID_ARGUMENT.ordinal());
        }
    }

    @Test
    void clientThatStillSendsIsStoppedWithoutAnErrorAfterTheResponse() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(join(frame(HEADERS, END_HEADERS, 1, call(ECHO)), frame(DATA, 0, 1, message(0, 1 << 30))));
            assertStatus(client, 1, GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED.ordinal());
            Frame reset = client.await(RST_STREAM);
            assertThat(reset).isNotNull();
            assertThat(reset.errorCode()).as("NO_ERROR: clients must not discard the response").isZero();
            assertStatus(client.send(echo(3)), 3, 0);
        }
    }

    /// Opens unary calls without a request on the streams 1, 3, 5 and so on.
    private static void openCalls(RawHttp2Client client, int count) throws IOException {
        client.send(frame(SETTINGS, ACK, 0, new byte[0]));
        client.send(join(IntStream.range(0, count).mapToObj(i -> frame(HEADERS, END_HEADERS, 2 * i + 1, call(ECHO)))
                .toArray(byte[][]::new)));
        assertThat(client.send(frame(PING, 0, 0, new byte[8])).await(f -> f.type() == PING || f.type() == RST_STREAM))
                .extracting(Frame::type).isEqualTo(PING);
    }

    private static void assertRefused(RawHttp2Client client, int stream) throws IOException {
        Frame reset = client.send(frame(HEADERS, END_HEADERS, stream, call(SILENT))).await(RST_STREAM);
        assertThat(reset).isNotNull();
        assertThat(reset.stream()).isEqualTo(stream);
        assertThat((long) reset.errorCode()).isEqualTo(Http2Error.REFUSED_STREAM.code());
    }

    @Test
    void callsAboveTheLimitOfAConnectionAreRefusedUntilOneEnds() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            openCalls(client, 10_000);
            assertRefused(client, 20_001);
            assertOthersAreServed();
            assertStatus(client.send(frame(RST_STREAM, 0, 1, new byte[4])).send(echo(20_003)), 20_003, 0);
        }
    }

    @Test
    void aBusyConnectionIsRefusedBeforeTheMemberIsFull() throws IOException {
        Budget clients = server.context.gate().budgets().named("clients");
        long usedBytes = clients.max() / 100 * 95;
        try (RawHttp2Client busy = new RawHttp2Client(port)) {
            openCalls(busy, 100);
            clients.acquireAnyway(usedBytes);
            assertRefused(busy, 201);
            assertOthersAreServed();
            clients.release(usedBytes);
            assertStatus(busy.send(echo(203)), 203, 0);
        }
    }

    // frames

    private static Arguments frames(String name, byte[]... frames) {
        return Arguments.of(name, join(frames));
    }

    static Stream<Arguments> brokenFrames() {
        byte[] open = frame(HEADERS, END_HEADERS, 1, call(SILENT));
        return Stream.of(
                frames("a frame of 16 MB", frame((1 << 24) - 1, DATA, 0, 1, new byte[0])),
                frames("data outside of a stream", frame(DATA, 0, 0, new byte[1])),
                frames("data on a stream that was not opened", frame(DATA, 0, 5, new byte[1])),
                frames("headers on a server stream", frame(HEADERS, END_HEADERS, 2, call(ECHO))),
                frames("headers that are interrupted", frame(HEADERS, 0, 1, call(ECHO)), frame(PING, 0, 0, new byte[8])),
                frames("continuation without headers", frame(CONTINUATION, END_HEADERS, 1, call(ECHO))),
                frames("headers that cannot be decoded", frame(HEADERS, END_HEADERS, 1, new byte[]{(byte) 0xFF, (byte) 0xFF, (byte) 0xFF})),
                frames("padding longer than the frame", open, frame(DATA, PADDED, 1, new byte[]{9, 0})),
                frames("settings of 5 bytes", frame(SETTINGS, 0, 0, new byte[5])),
                frames("settings on a stream", open, frame(SETTINGS, 0, 1, new byte[0])),
                frames("settings acknowledged with settings", frame(SETTINGS, ACK, 0, new byte[6])),
                frames("a window above 2^31", frame(SETTINGS, 0, 0, new byte[]{0, 4, -1, -1, -1, -1})),
                frames("frames of one byte", frame(SETTINGS, 0, 0, new byte[]{0, 5, 0, 0, 0, 1})),
                frames("a ping of 7 bytes", frame(PING, 0, 0, new byte[7])),
                frames("a window that grows by 0", frame(WINDOW_UPDATE, 0, 0, new byte[4])),
                frames("a window that grows beyond 2^31", frame(WINDOW_UPDATE, 0, 0, new byte[]{127, -1, -1, -1})),
                frames("reset of a stream that was not opened", frame(RST_STREAM, 0, 7, new byte[4])),
                frames("a push", open, frame(PUSH_PROMISE, END_HEADERS, 1, new byte[]{0, 0, 0, 2})));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("brokenFrames")
    void brokenFramesEndTheConnection(String name, byte[] frames) throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(frames);
            Frame end = client.await(GOAWAY);
            assertThat(end).isNotNull();
            assertThat(end.errorCode()).isNotZero();
            assertClosed(client);
        }
        assertOthersAreServed();
    }

    /// Reads until the server closes the connection.
    private static void assertClosed(RawHttp2Client client) throws IOException {
        assertThat(client.await(frame -> false)).isNull();
    }

    @Test
    void anIncompleteFrameDelaysOnlyItsClient() throws IOException {
        byte[] call = echo(1);
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            for (byte part : call) {
                client.send(new byte[]{part});
            }
            assertStatus(client, 1, 0);
            client.send(Arrays.copyOf(echo(3), 20));
            assertOthersAreServed();
        }
    }

    // floods

    /// Sends until the server closes the connection. Other clients must be served meanwhile.
    private void assertFloodEnds(byte[] before, byte[] flood, int errorCode) throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(before);
            for (int i = 0; i < FLOODS_MAX && !client.isReset(); i++) {
                client.send(flood);
                assertOthersAreServed();
            }
            Frame end = client.await(GOAWAY);
            // the last frame may be lost if the server closes while data arrives
            assertThat(end == null ? errorCode : end.errorCode()).isEqualTo(errorCode);
            assertClosed(client);
        }
        assertOthersAreServed();
    }

    @Test
    void continuationsWithoutEndCloseTheConnection() throws IOException {
        assertFloodEnds(frame(HEADERS, 0, 1, call(ECHO)), repeat(frame(CONTINUATION, 0, 1, new byte[0]), 1_000), 11);
    }

    @Test
    void emptyDataWithoutEndClosesTheConnection() throws IOException {
        assertFloodEnds(frame(HEADERS, END_HEADERS, 1, call(SILENT)), repeat(frame(DATA, 0, 1, new byte[0]), 1_000), 11);
    }

    /// etcd's Go client ends each short watch and each single renewal with a reset.
    @Test
    void aClientCanCancelAnyNumberOfCalls() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            byte[][] calls = new byte[50_000][];
            for (int i = 0; i < calls.length; i++) {
                int stream = 2 * i + 1;
                calls[i] = join(frame(HEADERS, END_HEADERS, stream, call(SILENT)), frame(RST_STREAM, 0, stream, new byte[]{0, 0, 0, 8}));
            }
            assertStatus(client.send(join(calls)).send(echo(2 * calls.length + 1)), 2 * calls.length + 1, 0);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void unreadResponsesToPingsAndSettingsCloseTheConnection() throws IOException {
        for (byte[] frame : new byte[][]{frame(PING, 0, 0, new byte[8]), frame(SETTINGS, 0, 0, new byte[0])}) {
            try (RawHttp2Client client = new RawHttp2Client(port)) {
                byte[] flood = repeat(frame, 50_000);
                // until the server has closed the connection
                for (int i = 0; i < 100 && !client.isReset(); i++) {
                    client.send(flood);
                }
                assertThat(client.isReset()).isTrue();
            }
            assertOthersAreServed();
        }
    }

    // headers

    @Test
    void hugeHeadersEndTheCallOrTheConnection() throws IOException {
        for (int size : new int[]{17_000, 1 << 20}) {
            try (RawHttp2Client client = new RawHttp2Client(port)) {
                byte[] block = call(ECHO, "x", "y".repeat(size));
                client.send(frame(HEADERS, 0, 1, Arrays.copyOf(block, 16_000)));
                for (int at = 16_000; at < block.length; at += 16_000) {
                    int end = Math.min(block.length, at + 16_000);
                    client.send(frame(CONTINUATION, end == block.length ? END_HEADERS : 0, 1, Arrays.copyOfRange(block, at, end)));
                }
                RawHttp2Client.Frame answer = client
                        .await(frame -> frame.type() == GOAWAY || frame.type() == RST_STREAM || frame.type() == HEADERS);
                boolean isAccepted = answer != null && answer.type() == HEADERS && !"431".contentEquals(answer.headers().status());
                assertThat(isAccepted).as("headers of %d bytes were accepted", size).isFalse();
            }
            assertOthersAreServed();
        }
    }

    /// The client chooses the size of the server's compression table.
    @Test
    void headersFromAClientAreNotKeptForCompression() throws IOException {
        byte[] largestTable = {0, 1, 127, -1, -1, -1};
        try (RawHttp2Client client = new RawHttp2Client(port, largestTable)) {
            String path = "/" + "x".repeat(5_000) + "/y";
            for (int stream = 1; stream < 7; stream += 2) {
                client.send(frame(HEADERS, END_HEADERS | END_STREAM, stream, call(path)));
                Frame end = assertStatus(client, stream, 12);
                assertThat(end.payload().length).isGreaterThan(3_000);
            }
        }
    }

    // messages

    static Stream<Arguments> brokenMessages() {
        return Stream.of(
                Arguments.of("compressed", call(ECHO), message(1, 0), 13),
                Arguments.of("an unknown encoding", call(ECHO, "grpc-encoding", "snappy"), message(1, 0), 12),
                Arguments.of("broken gzip", call(ECHO, "grpc-encoding", "gzip"), message(1, 0), 13),
                Arguments.of("longer than allowed", call(ECHO), message(0, 3 << 20), 8),
                Arguments.of("longer than an int", call(ECHO), message(0, -1), 8),
                Arguments.of("shorter than its length", call(ECHO), message(0, 9, new byte[1]), 13),
                Arguments.of("an incomplete length", call(ECHO), new byte[3], 13),
                Arguments.of("two instead of one", call(ECHO), join(message(0, 0), message(0, 0)), 13),
                Arguments.of("none", call(ECHO), new byte[0], 13),
                Arguments.of("not protobuf", call(ECHO), message(0, 2, new byte[]{-1, -1}), 13),
                Arguments.of("an invalid timeout", call(ECHO, "grpc-timeout", "soon"), message(0, 0), 13),
                Arguments.of("a timeout of 0", call(SILENT, "grpc-timeout", "0n"), message(0, 0), 4),
                Arguments.of("an unknown method", call("/test.Service/None"), message(0, 0), 12),
                Arguments.of("a path without a method", call("/"), message(0, 0), 12));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("brokenMessages")
    void brokenMessagesEndOnlyTheirCall(String name, byte[] headers, byte[] data, int status) throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(join(frame(HEADERS, END_HEADERS, 1, headers), frame(DATA, END_STREAM, 1, data)));
            assertStatus(client, 1, status);
            assertStatus(client.send(echo(3)), 3, 0);
        }
    }

    /// 3,000 messages of 2 MiB would not fit into the memory of this test.
    @Test
    void anAnnouncedMessageUsesNoMemory() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            for (int i = 0; i < 3_000; i++) {
                client.send(join(frame(HEADERS, END_HEADERS, 2 * i + 1, call(SILENT)),
                        frame(DATA, 0, 2 * i + 1, message(0, 2 << 20, new byte[1]))));
            }
            assertStatus(client.send(echo(6_001)), 6_001, 0);
        }
    }

    @Test
    void incompleteMessagesShareAMemoryLimit() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            int streams = 2 * BUFFERED_BYTES_MAX / 512_000 + 1;
            for (int s = 0; s < streams; s++) {
                int stream = 2 * s + 1;
                client.send(join(frame(HEADERS, END_HEADERS, stream, call(SILENT)), frame(DATA, 0, stream, message(0, 2 << 20))));
                client.send(repeat(frame(DATA, 0, stream, new byte[16_000]), 32));
            }
            Frame rejected = client.await(frame -> frame.type() == HEADERS);
            assertThat(rejected).isNotNull();
            assertThat(rejected.grpcStatus()).isEqualTo(8);
            assertOthersAreServed();
        }
    }

    @Test
    void unaryRequestsThatTheClientDoesNotEndShareAMemoryLimit() throws IOException {
        byte[] request = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[16_000])).build().toByteArray();
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            for (int i = 0; i < 2 * BUFFERED_BYTES_MAX / 16_000 + 10; i++) {
                client.send(join(frame(HEADERS, END_HEADERS, 2 * i + 1, call(ECHO)),
                        frame(DATA, 0, 2 * i + 1, message(0, request.length, request))));
            }
            assertThat(client.send(echo(9_999)).await(HEADERS)).extracting(Frame::grpcStatus).isEqualTo(8);
            assertOthersAreServed();
        }
    }

    @Test
    void otherHeadersOfAnySizeLeaveACallItsMetadata() throws IOException {
        for (int size = 0; size < 15_000; size += 20 + size / 50) {
            assertThat(metadataAfterOpening("other", "y".repeat(size), "hasleader", "true", "client-api-version", "3.5"))
                    .as("after %d bytes", size).isEqualTo("true 3.5");
        }
    }

    @Test
    void anOpenCallDoesNotKeepALongVersion() throws IOException {
        assertThat(metadataAfterOpening("client-api-version", "9".repeat(15_000))).isEqualTo("false " + "9".repeat(32));
    }

    private String metadataAfterOpening(String... headers) throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(frame(HEADERS, END_HEADERS, 1, call(METADATA, headers)));
            return assertStatus(client.send(frame(DATA, 0, 1, message(0, 0))), 1, 0).headers().get("grpc-message").toString();
        }
    }

    @Test
    void anIncompleteMessageTimesOut() throws IOException {
        server.close();
        Times p = ServerTest.LONG_TIMEOUTS;
        start(new Times(new ClientTimeouts(p.client().headMillis(), 40, p.client().responseMillis(), p.client().idleMillis()),
                p.proxyMillis(), p.journeyMillis(), p.drainMillis()));
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(join(frame(HEADERS, END_HEADERS, 1, call(SILENT)), frame(DATA, 0, 1, message(0, 9, new byte[1]))));
            assertStatus(client, 1, 4);
        }
    }

    // clients that do not read

    @Test
    void unreadResponsesShareAMemoryLimit() throws IOException {
        int calls = 2 * BUFFERED_BYTES_MAX / LARGE_BYTES;
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            for (int i = 0; i < calls; i++) {
                client.send(join(frame(HEADERS, END_HEADERS, 2 * i + 1, call(LARGE)), frame(DATA, END_STREAM, 2 * i + 1, message(0, 0))));
            }
            // the first response uses up the client's window; rejections do not need one
            assertThat(client.await(frame -> frame.grpcStatus() == 8)).isNotNull();
            assertOthersAreServed();
        }
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            byte[] window = {0, 1, 0, 0};
            client.send(frame(WINDOW_UPDATE, 0, 0, window));
            client.send(join(frame(HEADERS, END_HEADERS, 1, call(LARGE)), frame(DATA, END_STREAM, 1, message(0, 0))));
            assertStatus(client, 1, 0);
        }
    }

    @Test
    void emptyResponsesCountTowardsTheMemoryLimit() throws IOException {
        byte[] noWindow = {0, 4, 0, 0, 0, 0};
        try (RawHttp2Client client = new RawHttp2Client(port, noWindow)) {
            client.send(frame(HEADERS, END_HEADERS, 1, call(CHAT))).send(frame(DATA, 0, 1, repeat(message(0, 0), 3_000)));
            assertThat(client.send(frame(PING, 0, 0, new byte[8])).await(PING)).isNotNull();
            assertThat(server.context.gate().budgets().named("responses").used()).isGreaterThan(3_000 * 100);
        }
    }

    @Test
    void aClientThatDoesNotReadIsClosedWhenMemoryIsNeeded() throws IOException {
        server.close();
        Times p = ServerTest.LONG_TIMEOUTS;
        start(new Times(new ClientTimeouts(p.client().headMillis(), p.client().bodyMillis(), 40, p.client().idleMillis()), p.proxyMillis(),
                p.journeyMillis(), p.drainMillis()));
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            for (int i = 0; i < BUFFERED_BYTES_MAX / LARGE_BYTES; i++) {
                client.send(join(frame(HEADERS, END_HEADERS, 2 * i + 1, call(LARGE)), frame(DATA, END_STREAM, 2 * i + 1, message(0, 0))));
            }
            assertClosed(client);
        }
    }

    @Test
    void otherContentTypesAreHttpRequestsWithTheSameChecks() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            int id = 1;
            for (List<String> request : List.of(List.of("/version", "localhost", "200"), List.of("/nothing", "localhost", "404"),
                    List.of("/v1/kv/a b", "localhost", "400"), List.of("/version", "other.example", "421"))) {
                client.send(frame(HEADERS, END_HEADERS | END_STREAM, id,
                        block(":method", "GET", ":scheme", "http", ":path", request.get(0), ":authority", request.get(1))));
                assertThat(client.await(HEADERS).headers().status()).as(request.toString()).hasToString(request.get(2));
                id += 2;
            }
        }
    }
}
