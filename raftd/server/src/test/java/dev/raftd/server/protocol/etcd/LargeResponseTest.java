package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.protocol.http.FakeRequests;
import dev.raftd.server.testing.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A streamed response must equal the one that is built in memory. Two stores get the same requests. The values of one are long enough
/// to be streamed, and are shortened again for the comparison.
final class LargeResponseTest {
    private static final int KEYS = 12;
    private static final String PADDING = ".".repeat(70_000);

    private final EtcdServices small = new FakeRequests().etcd(1);
    private final FakeRequests largeStore = new FakeRequests();
    private final EtcdServices large = largeStore.etcd(1);
    private final RandomGenerator random = new SplittableRandom(7);
    /// The keys that the current transaction has changed; it may not change them again.
    private int changedKeys;

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("k" + (char) ('a' + number));
    }

    private EtcdApi.RangeRequest.Builder range() {
        return EtcdApi.RangeRequest.newBuilder().setKey(key(random.nextInt(KEYS / 2))).setRangeEnd(key(random.nextInt(KEYS / 2, KEYS + 1)))
                .setLimit(random.nextInt(5)).setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5))
                .setKeysOnly(random.nextInt(6) == 0).setCountOnly(random.nextInt(8) == 0).setMinCreateRevision(random.nextInt(3) * 4L);
    }

    private EtcdApi.RequestOp.Builder operation(int depth) {
        EtcdApi.RequestOp.Builder operation = EtcdApi.RequestOp.newBuilder();
        int kind = random.nextInt(6);
        if (kind == 0 && depth < 2) {
            return operation.setRequestTxn(transaction(depth + 1));
        }
        int first = changedKeys;
        if (kind == 1 || kind == 2) {
            changedKeys++;
            return operation.setRequestPut(put(first).setPrevKv(random.nextBoolean()));
        }
        if (kind == 3) {
            changedKeys += 2;
            return operation.setRequestDeleteRange(EtcdApi.DeleteRangeRequest.newBuilder().setKey(key(first)).setRangeEnd(key(changedKeys))
                    .setPrevKv(random.nextBoolean()));
        }
        return operation.setRequestRange(range());
    }

    private EtcdApi.PutRequest.Builder put(int key) {
        return EtcdApi.PutRequest.newBuilder().setKey(key(key)).setValue(ByteString.copyFromUtf8(random.nextInt(10) + PADDING));
    }

    private EtcdApi.TxnRequest.Builder transaction(int depth) {
        return EtcdApi.TxnRequest.newBuilder()
                .addCompare(EtcdApi.Compare.newBuilder().setKey(key(random.nextInt(KEYS))).setResult(EtcdApi.Compare.CompareResult.GREATER)
                        .setVersion(random.nextInt(3)))
                .addSuccess(operation(depth)).addSuccess(operation(depth)).addSuccess(operation(depth)).addFailure(operation(depth));
    }

    /// The same message without the padding of its values.
    private static Message shortened(Message message) {
        Message.Builder copy = message.toBuilder();
        message.getAllFields().forEach((field, value) -> copy.setField(field, switch (value) {
            case List<?> list -> list.stream().map(element -> shortened((Message) element)).toList();
            case Message nested -> shortened(nested);
            case ByteString bytes when bytes.size() > PADDING.length() -> bytes.substring(0, 1);
            default -> value;
        }));
        return copy.build();
    }

    private <T extends Message> T expected(String method, Message.Builder request, Class<T> type) throws InterruptedException {
        return new TestCall(small.methods().get("/etcdserverpb.KV/" + method)).request(shortened(request.build()).toBuilder()).next(type);
    }

    private interface Protocol {
        Message call(String method, Message.Builder request, Message expected) throws Exception;
    }

    private void assertSame(Protocol protocol, String method, Message.Builder request, Class<? extends Message> type) throws Exception {
        Message expected = expected(method, request, type);
        assertThat(shortened(protocol.call(method, request, expected))).as("%s", shortened(request.build())).isEqualTo(expected);
    }

    private void compare(Protocol protocol, int rounds) throws Exception {
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < 4; i++) {
                assertSame(protocol, "Put", put(random.nextInt(KEYS)).setPrevKv(true), EtcdApi.PutResponse.class);
            }
            assertSame(protocol, "Range", range(), EtcdApi.RangeResponse.class);
            changedKeys = random.nextInt(KEYS / 2);
            assertSame(protocol, "Txn", transaction(0), EtcdApi.TxnResponse.class);
        }
        assertSame(protocol, "DeleteRange", EtcdApi.DeleteRangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS)).setPrevKv(true),
                EtcdApi.DeleteRangeResponse.class);
        Eventually.until(() -> largeStore.openViews() == 0);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void grpc() throws Exception {
        compare((method, request, expected) -> new TestCall(large.methods().get("/etcdserverpb.KV/" + method)).request(request)
                .next(expected.getClass()), 150);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void json() throws Exception {
        try (ClientServer server = largeStore.port(1);
                HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            String url = "http://127.0.0.1:" + FakeRequests.start(server) + "/v3/kv/";
            compare((method, request, expected) -> {
                Message.Builder response = expected.newBuilderForType();
                JsonFormat.parser().merge(client.send(HttpRequest.newBuilder(URI.create(url + method.toLowerCase(Locale.ROOT)))
                        .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request))).build(),
                        HttpResponse.BodyHandlers.ofString()).body(), response);
                return response.build();
            }, 40);
        }
    }
}
