package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.PING;
import static dev.raftd.server.protocol.http.RawHttp2Client.RST_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.call;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static dev.raftd.server.protocol.http.RawHttp2Client.join;
import static dev.raftd.server.protocol.http.RawHttp2Client.message;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.raftd.server.network.net.HttpConfig.RequestCounts;
import dev.raftd.server.network.net.HttpConfig.RequestSizes;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.http.RawHttp2Client.Frame;
import dev.raftd.server.testing.Eventually;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Requests that the member has received but not answered yet. The memory limits are small.
@Timeout(120)
final class RequestMemoryTest extends ServerTest {
    private static final RequestSizes D = RequestSizes.DEFAULT;
    private static final int BUFFERED_BYTES_MAX = 512 << 10;
    private static final int CALLS = 1_000;
    private static final ByteString KEY = ByteString.copyFromUtf8("a");
    private static final EtcdApi.RangeRequest.Builder LARGE_RANGE = EtcdApi.RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[16_000]));

    RequestMemoryTest() {
        super(new RequestSizes(D.head(), D.bodyBytesMax(), D.rangeBytesMax(), BUFFERED_BYTES_MAX),
                RequestCounts.DEFAULT);
    }

    @BeforeEach
    void leaveLittleMemoryForRequests() {
        budget("requests").acquireAnyway(budget("requests").max() / 3 * 2 - BUFFERED_BYTES_MAX);
    }

    private static byte[] request(int stream, String method, MessageLite.Builder request) {
        byte[] bytes = request.build().toByteArray();
        return join(frame(HEADERS, END_HEADERS, stream, call("/etcdserverpb." + method)),
                frame(DATA, END_STREAM, stream, message(0, bytes.length, bytes)));
    }

    private static byte[] cancel(int stream) {
        return frame(RST_STREAM, 0, stream, new byte[4]);
    }

    /// Waits until the server has processed all frames.
    private static void sync(RawHttp2Client client) throws IOException {
        assertThat(client.send(frame(PING, 0, 0, new byte[8])).await(PING)).isNotNull();
    }

    /// Sends and cancels calls, which the member does not answer.
    private void fill(RawHttp2Client client, String method, MessageLite.Builder request) throws IOException {
        requests.delaysResponses = true;
        for (int i = 0; i < CALLS; i++) {
            client.send(join(request(2 * i + 1, method, request), cancel(2 * i + 1)));
        }
        sync(client);
        assertThat(requests.delayed.size()).as("pending requests").isLessThan(CALLS);
    }

    @Test
    void largeRequestsCountUntilTheyAreAnsweredEvenIfTheyAreCancelled() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port); RawClient own = new RawClient(port)) {
            fill(client, "KV/Range", LARGE_RANGE);
            requests.delaysResponses = false;
            long waited = budget("requests").refusals();
            client.send(request(9_001, "KV/Range", LARGE_RANGE));
            own.send(RawClient.request("PUT /v1/kv/a", "{\"value\":\"" + "x".repeat(20_000) + "\"}"));
            Eventually.until(() -> budget("requests").refusals() == waited + 2);
            assertThat(ask("POST /v3/kv/range", "{\"key\":\"aw==\"}").status()).as("small requests are served").isEqualTo(200);
            requests.delayed.forEach(Runnable::run);
            assertThat(client.end(9_001)).extracting(Frame::grpcStatus).isEqualTo(0);
            assertThat(own.response().status()).isEqualTo(200);
        }
    }

    @Test
    void aTransactionThatHasStartedIsNotRefusedForItsOperations() throws IOException {
        byte[] txn = request(1, "KV/Txn", EtcdApi.TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(128, EtcdApi.Compare.newBuilder().setKey(KEY).build())));
        budget("requests").acquireAnyway(budget("requests").max() - budget("requests").used());
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            assertThat(client.send(txn).end(1).grpcStatus()).isZero();
        }
    }

    @Test
    void aShortTransactionWithManyComparisonsCounts() throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            fill(client, "KV/Txn", EtcdApi.TxnRequest.newBuilder()
                    .addAllCompare(Collections.nCopies(128, EtcdApi.Compare.newBuilder().setKey(KEY).build())));
        }
    }

    /// Starts 100 calls and cancels all except the last one, which must be served in the end.
    private void assertCallsWait(String method, MessageLite.Builder request, int concurrentMax) throws IOException {
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            requests.delaysResponses = true;
            for (int stream = 1; stream < 200; stream += 2) {
                client.send(request(stream, method, request));
            }
            for (int stream = 1; stream < 199; stream += 2) {
                client.send(cancel(stream));
            }
            sync(client);
            assertThat(requests.openViews()).isEqualTo(concurrentMax);
            requests.delaysResponses = false;
            List.copyOf(requests.delayed).forEach(Runnable::run);
            assertThat(client.end(199)).extracting(Frame::grpcStatus).isEqualTo(0);
            assertThat(requests.calls).as("cancelled calls do not run").hasSize(concurrentMax + 1);
        }
    }

    @Test
    void hashesWaitWithoutAView() throws IOException {
        assertCallsWait("Maintenance/HashKV", EtcdApi.HashKVRequest.newBuilder(), 1);
    }

    @Test
    void theKeysOfALeaseDoNotBlockItsRenewal() throws IOException {
        ask("POST /v3/lease/grant", "{\"ID\":7,\"TTL\":60}");
        ask("POST /v3/kv/put", "{\"lease\":7,\"key\":\"" + "eHh4".repeat(30_000) + "\"}");
        Runnable release = holdResponseBytes(BUFFERED_BYTES_MAX);
        assertThat(ask("POST /v1/leases/7/keep-alive").body()).contains("\"ttlSeconds\":60").doesNotContain("xxx");
        release.run();
        assertThat(ask("GET /v1/leases/7").body()).contains("x".repeat(90_000));
    }

    @Test
    void jsonWithTooManyElementsIsRejectedBeforeItFillsTheHeap() throws IOException {
        String elements = "[" + "0,".repeat(210_000) + "0]";
        assertThat(ask("POST /v3/kv/range", "{\"key\":\"aw==\",\"x\":" + elements + "}").body()).contains("more than 200000 JSON elements");
        assertThat(ask("PUT /v1/kv/a", "{\"value\":{\"base64\":" + elements + "}}").body()).contains("more than 200000 JSON elements");
        assertThat(ask("PUT /v1/kv/a", "{\"value\":\"" + elements + "\"}").status()).isEqualTo(200);
    }

    /// Stores a value, and returns a write whose result needs more than half of the memory for results.
    private EtcdApi.TxnRequest.Builder writeWithLargeResult() throws IOException {
        ask("PUT /v1/kv/a", "{\"value\":\"" + "x".repeat(BUFFERED_BYTES_MAX / 3) + "\"}");
        return EtcdApi.TxnRequest.newBuilder()
                .addSuccess(EtcdApi.RequestOp.newBuilder().setRequestPut(EtcdApi.PutRequest.newBuilder().setKey(KEY.concat(KEY))))
                .addSuccess(EtcdApi.RequestOp.newBuilder()
                        .setRequestRange(EtcdApi.RangeRequest.newBuilder().setKey(KEY).setRangeEnd(ByteString.copyFromUtf8("b"))));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void unfinishedMembershipCallsCount() throws IOException {
        byte[] add = EtcdApi.MemberAddRequest.newBuilder().addPeerURLs("x".repeat(16_000)).build().toByteArray();
        requests.leader = 1;
        try (RawHttp2Client client = new RawHttp2Client(port)) {
            for (int stream = 1; stream < 200; stream += 2) {
                client.send(join(frame(HEADERS, END_HEADERS, stream, call("/etcdserverpb.Cluster/MemberAdd")),
                        frame(DATA, 0, stream, message(0, add.length, add))));
            }
            assertThat(client.end(199)).extracting(Frame::grpcStatus).isEqualTo(8);
        }
    }

    @Test
    void theResultOfAnAppliedWriteWaitsWhileResponsesFillTheMemory() throws IOException {
        EtcdApi.TxnRequest.Builder txn = writeWithLargeResult();
        Runnable release = holdResponseBytes(BUFFERED_BYTES_MAX);
        String body = "{\"success\":[{\"request_put\":{\"key\":\"eA==\"}},"
                + "{\"request_range\":{\"key\":\"YQ==\",\"range_end\":\"Yg==\"}}]}";
        try (RawHttp2Client grpc = new RawHttp2Client(port); RawClient http = new RawClient(port)) {
            http.send(RawClient.request("POST /v3/kv/txn", body));
            grpc.send(request(1, "KV/Txn", txn));
            Eventually.until(() -> budget("responses").refusals() >= 2);
            release.run();
            assertThat(http.response().status()).isEqualTo(200);
            assertThat(grpc.await(f -> f.type() == DATA || f.grpcStatus() > 0).type()).isEqualTo(DATA);
        }
    }
}
