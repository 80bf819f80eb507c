package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.ACK;
import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.GOAWAY;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.PING;
import static dev.raftd.server.protocol.http.RawHttp2Client.RST_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.SETTINGS;
import static dev.raftd.server.protocol.http.RawHttp2Client.WINDOW_UPDATE;
import static dev.raftd.server.protocol.http.RawHttp2Client.call;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static dev.raftd.server.protocol.http.RawHttp2Client.join;
import static dev.raftd.server.protocol.http.RawHttp2Client.message;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.HttpConfig.Connections;
import dev.raftd.server.network.net.HttpConfig.HttpLimits;
import dev.raftd.server.network.net.HttpConfig.RequestCounts;
import dev.raftd.server.network.net.HttpConfig.RequestSizes;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.protocol.etcd.EtcdApi.KeyValue;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.http.RawHttp2Client.Frame;
import dev.raftd.server.replica.host.WakeUpBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Responses that another thread completes together are written past Netty's encoder, and must still follow the rules of HTTP/2.
final class BatchedResponsesTest {
    private static final String ECHO = "/test.Service/Echo";
    private static final int DEFAULT_WINDOW_BYTES = 65_535;
    private static final int DRAIN_MILLIS = 60_000;
    private static final int TABLE_SIZE = 1;
    private static final int INITIAL_WINDOW = 4;

    private final FakeRequests requests = new FakeRequests();
    private final Queue<Runnable> answers = new ConcurrentLinkedQueue<>();
    private ClientServer server;
    private int port;

    @BeforeEach
    void start() throws IOException {
        Times times = new Times(ServerTest.LONG_TIMEOUTS.client(), RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS, DRAIN_MILLIS);
        HttpLimits limits = new HttpLimits(Connections.DEFAULT, RequestSizes.DEFAULT, times, RequestCounts.DEFAULT);
        server = requests.port(new HttpConfig(1, "127.0.0.1", Set.of(), limits),
                Map.of(ECHO, GrpcMethod.unary(KeyValue.parser(), (request, call) -> answers.add(() -> call.respond(request)))));
        port = FakeRequests.start(server);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static byte[] body(int stream, int valueBytes) {
        byte[] bytes = KeyValue.newBuilder().setVersion(stream).setValue(ByteString.copyFrom(new byte[valueBytes])).build().toByteArray();
        return message(0, bytes.length, bytes);
    }

    private static byte[] setting(int id, int value) {
        return ByteBuffer.allocate(6).putShort((short) id).putInt(value).array();
    }

    private static byte[] windowUpdate(int stream, int bytes) {
        return frame(WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(4).putInt(bytes).array());
    }

    /// Opens calls on the streams `first`, `first + 2` and so on, and waits until the server has read them.
    private static void open(RawHttp2Client client, int first, int count, int valueBytes) throws IOException {
        for (int stream = first; stream < first + 2 * count; stream += 2) {
            client.send(join(frame(HEADERS, END_HEADERS, stream, call(ECHO)), frame(DATA, END_STREAM, stream, body(stream, valueBytes))));
        }
        assertThat(framesSoFar(client)).extracting(Frame::type).doesNotContain(RST_STREAM, GOAWAY);
    }

    private void answerAll() {
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            while (!answers.isEmpty()) {
                answers.remove().run();
            }
        }
    }

    /// The event loop alternates between reads and tasks, so the second ping follows all tasks that were due before the first.
    private static List<Frame> framesSoFar(RawHttp2Client client) throws IOException {
        List<Frame> frames = new ArrayList<>();
        for (int ping = 0; ping < 2; ping++) {
            client.send(frame(PING, 0, 0, new byte[8]));
            assertThat(client.await(frame -> frames.add(frame) && frame.type() == PING)).isNotNull();
        }
        return frames;
    }

    private static int dataBytes(List<Frame> frames) {
        return frames.stream().filter(frame -> frame.type() == DATA).mapToInt(frame -> frame.payload().length).sum();
    }

    private static void assertAnswered(List<Frame> frames, int stream, int valueBytes) {
        List<Frame> own = frames.stream().filter(frame -> frame.stream() == stream).toList();
        assertThat(own.getFirst().headers().status()).hasToString("200");
        assertThat(own.getFirst().headers().get("content-type")).hasToString("application/grpc");
        assertThat(join(own.stream().filter(frame -> frame.type() == DATA).map(Frame::payload).toArray(byte[][]::new)))
                .isEqualTo(body(stream, valueBytes));
        assertThat(own.getLast().grpcStatus()).isZero();
        assertThat(own.getLast().flags()).isEqualTo(END_HEADERS | END_STREAM);
    }

    @Test
    void responsesOfSeveralBuffersArriveCompleteAndStopAtTheWindowOfTheConnection() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            open(client, 1, 100, 1_000);
            answerAll();
            List<Frame> frames = framesSoFar(client);
            assertThat(dataBytes(frames)).isEqualTo(DEFAULT_WINDOW_BYTES);
            frames.addAll(framesSoFar(client.send(windowUpdate(0, DEFAULT_WINDOW_BYTES))));
            for (int stream = 1; stream < 200; stream += 2) {
                assertAnswered(frames, stream, 1_000);
            }
        }
    }

    @Test
    void responseStopsAtTheWindowOfItsStream() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port, setting(INITIAL_WINDOW, 10))) {
            open(client, 1, 1, 100);
            answerAll();
            List<Frame> frames = framesSoFar(client);
            assertThat(dataBytes(frames)).isEqualTo(10);
            frames.addAll(framesSoFar(client.send(windowUpdate(1, 1_000))));
            assertAnswered(frames, 1, 100);
        }
    }

    @Test
    void firstHeadersAfterANewTableSizeConfirmIt() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            open(client, 1, 3, 10);
            framesSoFar(client.send(frame(SETTINGS, 0, 0, setting(TABLE_SIZE, 0))));
            answerAll();
            List<Frame> frames = framesSoFar(client);
            Frame first = frames.stream().filter(frame -> frame.type() == HEADERS).findFirst().orElseThrow();
            assertThat(first.payload()).as("a dynamic table size update to 0").startsWith(0x20);
            List.of(1, 3, 5).forEach(stream -> assertAnswered(frames, stream, 10));
        }
    }

    @Test
    void threadThatHangsInItsBatchDoesNotDelayTheResponsesOfOthers() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            open(client, 1, 2, 10);
            try (WakeUpBatch _ = WakeUpBatch.open()) {
                answers.remove().run();
                CompletableFuture.runAsync(answers.remove()).join();
                assertAnswered(framesSoFar(client), 3, 10);
            }
        }
    }

    @Test
    void cancelledCallGetsNoResponse() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            open(client, 1, 2, 10);
            framesSoFar(client.send(frame(RST_STREAM, 0, 1, new byte[]{0, 0, 0, 8})));
            answerAll();
            List<Frame> frames = framesSoFar(client);
            assertThat(frames).extracting(Frame::stream).doesNotContain(1);
            assertAnswered(frames, 3, 10);
        }
    }

    @Test
    void answeredCallsDoNotCountTowardsTheLimitOfTheConnection() throws IOException {
        int count = HttpConfig.STREAMS_DEFAULT / 4 + 1;
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            client.send(join(frame(SETTINGS, ACK, 0, new byte[0]), windowUpdate(0, 1 << 30)));
            for (int round = 1; round <= 4; round++) {
                open(client, 2 * (round - 1) * count + 1, count, 0);
                assertThat(answers).hasSize(count);
                answerAll();
                assertThat(client.end(2 * round * count - 1)).isNotNull();
            }
        }
    }

    @Test
    void connectionThatDrainsClosesAfterItsResponses() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            open(client, 1, 3, 10);
            CompletableFuture<Void> closed = CompletableFuture.runAsync(server::close);
            assertThat(client.await(GOAWAY)).isNotNull();
            answerAll();
            List<Frame> frames = new ArrayList<>();
            assertThat(client.await(frame -> !frames.add(frame))).as("the end of the connection").isNull();
            List.of(1, 3, 5).forEach(stream -> assertAnswered(frames, stream, 10));
            closed.join();
        }
    }
}
