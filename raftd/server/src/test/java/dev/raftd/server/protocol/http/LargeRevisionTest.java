package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.http.TestChannel.WatchCall;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.testing.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A deletion whose events exceed one message is streamed to each kind of watch. Revision 2 puts the keys, 3 deletes them, 4 puts one.
@Timeout(120)
final class LargeRevisionTest extends ServerTest {
    private static final int KEYS = 2_000;
    private static final String VALUE = "x".repeat(2_500);
    private static final ObjectMapper JSON = new ObjectMapper();

    @BeforeEach
    void fill() {
        requests.write(new Write(List.of(), IntStream.range(0, KEYS)
                .<Operation>mapToObj(i -> new Operation.Put(Bytes.utf8("k" + i), Bytes.utf8(VALUE))).toList(), List.of()), null, _ -> {});
    }

    @AfterEach
    void theViewsAreClosed() {
        Eventually.until(() -> requests.openViews() == 0);
    }

    private void deleteAndPut() {
        requests.write(Write.of(new Operation.Delete(KeyRange.prefix(Bytes.utf8("k")), false)), null, _ -> {});
        requests.write(Write.put(Bytes.utf8("k"), Bytes.utf8("last")), null, _ -> {});
    }

    @ParameterizedTest
    @CsvSource({"true,false", "false,false", "true,true"})
    void aGrpcWatchReceivesItInOrder(boolean isLive, boolean inFragments) throws InterruptedException {
        if (!isLive) {
            deleteAndPut();
        }
        try (TestChannel client = new TestChannel(port)) {
            WatchCall watch = client.watch(EtcdApi.WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k"))
                    .setRangeEnd(ByteString.copyFromUtf8("l")).setPrevKv(true).setStartRevision(3).setFragment(inFragments));
            assertThat(watch.responses.take().getCreated()).isTrue();
            if (isLive) {
                deleteAndPut();
            }
            List<EtcdApi.WatchResponse> parts = new ArrayList<>();
            do {
                parts.add(watch.responses.take());
            } while (parts.getLast().getFragment());
            assertThat(parts.size() > 1).isEqualTo(inFragments);
            assertThat(parts).allMatch(part -> part.getHeader().getRevision() == 3)
                    .allMatch(part -> !inFragments || part.getSerializedSize() < 1 << 20);
            assertThat(parts.stream().flatMap(part -> part.getEventsList().stream())).hasSize(KEYS)
                    .allMatch(event -> event.getPrevKv().getValue().toStringUtf8().equals(VALUE));
            assertThat(watch.responses.take().getEvents(0).getKv().getModRevision()).isEqualTo(4);
        }
    }

    /// Reads the lines of a stream that are not empty.
    private static final class Lines {
        private final RawClient client;
        private final StringBuilder text = new StringBuilder();

        Lines(RawClient client) throws IOException {
            this.client = client;
            assertThat(client.response().status()).isEqualTo(200);
        }

        String next() throws IOException {
            while (text.indexOf("\n") < 0) {
                text.append(client.chunk());
            }
            String line = text.substring(0, text.indexOf("\n"));
            text.delete(0, line.length() + 1);
            return line.isEmpty() ? next() : line;
        }
    }

    @Test
    void theGatewaySendsItAsOneLine() throws IOException {
        try (RawClient client = new RawClient(port)) {
            Lines lines = new Lines(client.send(
                    RawClient.request("POST /v3/watch",
                            "{\"create_request\":{\"key\":\"aw==\",\"range_end\":\"bA==\",\"prev_kv\":true}}")));
            assertThat(lines.next()).contains("\"created\":true");
            deleteAndPut();
            JsonNode result = JSON.readTree(lines.next()).get("result");
            assertThat(result.at("/header/revision").asText()).isEqualTo("3");
            assertThat(result.get("events")).hasSize(KEYS)
                    .allMatch(event -> event.get("type").asText().equals("DELETE") && event.at("/prev_kv/value").asText().length() > 3_000);
            assertThat(JSON.readTree(lines.next()).at("/result/events/0/kv/mod_revision").asText()).isEqualTo("4");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOwnApiSendsItAsOneFrame(boolean asSse) throws IOException {
        deleteAndPut();
        try (RawClient client = new RawClient(port)) {
            Lines lines = new Lines(client.send("GET /v1/watch?prefix=k&previous=true&after=2 HTTP/1.1\r\nHost: localhost\r\n"
                    + (asSse ? "Accept: text/event-stream\r\n" : "") + "\r\n"));
            List<JsonNode> frames = new ArrayList<>();
            while (frames.size() < 2) {
                String line = lines.next();
                if (line.contains("\"changes\":[{")) {
                    assertThat(line.startsWith("data: ")).isEqualTo(asSse);
                    frames.add(JSON.readTree(line.substring(line.indexOf('{'))));
                }
            }
            assertThat(frames).extracting(frame -> frame.get("revision").asInt()).containsExactly(3, 4);
            assertThat(frames.getFirst().get("changes")).hasSize(KEYS).allMatch(change -> change.toString().contains(VALUE));
        }
    }

    @Test
    void aClientThatLeavesHalfwayFreesItsMemory() throws IOException {
        deleteAndPut();
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            byte[] create = EtcdApi.WatchRequest.newBuilder().setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l")).setStartRevision(2)).build()
                    .toByteArray();
            client.send(RawHttp2Client.frame(RawHttp2Client.HEADERS, RawHttp2Client.END_HEADERS, 1,
                    RawHttp2Client.call("/etcdserverpb.Watch/Watch")))
                    .send(RawHttp2Client.frame(RawHttp2Client.DATA, 0, 1, RawHttp2Client.message(0, create.length, create)));
            assertThat(client.await(frame -> frame.payload().length > 10_000)).isNotNull();
            assertThat(budget("responses").used()).as("only a part is encoded").isBetween(1L, 1L << 20);
        }
        Eventually.until(() -> budget("responses").used() == 0 && requests.watches.count() == 0);
    }
}
