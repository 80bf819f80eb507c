package dev.raftd.server.protocol.http;

import static dev.raftd.server.protocol.http.RawHttp2Client.DATA;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.END_STREAM;
import static dev.raftd.server.protocol.http.RawHttp2Client.HEADERS;
import static dev.raftd.server.protocol.http.RawHttp2Client.WINDOW_UPDATE;
import static dev.raftd.server.protocol.http.RawHttp2Client.frame;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.raftd.api.Bytes;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.network.net.HttpConfig.RequestCounts;
import dev.raftd.server.network.net.HttpConfig.RequestSizes;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.network.net.UnreadResponses;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.http.RawHttp2Client.Frame;
import dev.raftd.server.store.kv.Write;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Clients compete for the memory of unread responses, which is 4 MiB here.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class UnreadResponsesTest extends ServerTest {
    private static final int BYTES_MAX = 4 << 20;
    private static final int VALUE_BYTES = 1_000_000;
    private static final RequestSizes SIZES = RequestSizes.DEFAULT;

    UnreadResponsesTest() {
        super(new RequestSizes(SIZES.head(), SIZES.bodyBytesMax(), SIZES.rangeBytesMax(), BYTES_MAX),
                RequestCounts.DEFAULT);
    }

    /// A client with flow control windows of 1 GiB.
    private RawHttp2Client reader() throws IOException {
        return new RawHttp2Client(port, new byte[]{0, 4, 64, 0, 0, 0}).send(frame(WINDOW_UPDATE, 0, 0, new byte[]{64, 0, 0, 0}));
    }

    private static void call(RawHttp2Client client, int stream, String path, int flags, MessageLite.Builder request) throws IOException {
        byte[] message = request.build().toByteArray();
        client.send(frame(HEADERS, END_HEADERS, stream, RawHttp2Client.call(path)))
                .send(frame(DATA, flags, stream, RawHttp2Client.message(0, message.length, message)));
    }

    private static void watch(RawHttp2Client client, String key, int streams) throws IOException {
        for (int i = 0; i < streams; i++) {
            call(client, 2 * i + 1, "/etcdserverpb.Watch/Watch", 0, EtcdApi.WatchRequest.newBuilder()
                    .setCreateRequest(EtcdApi.WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))));
            assertThat(client.await(DATA)).isNotNull();
        }
    }

    private void put(String key, int valueBytes) {
        requests.write(Write.put(Bytes.utf8(key), Bytes.utf8("v".repeat(valueBytes))), null, _ -> {});
        CompletableFuture.runAsync(() -> {}, requests.watches::execute).join();
    }

    private static void assertReceives(RawHttp2Client client, long bytes) throws IOException {
        for (long received = 0; received < bytes;) {
            Frame next = client.await(f -> f.type() == DATA || f.grpcStatus() > 0);
            assertThat(next).isNotNull().extracting(Frame::grpcStatus).isEqualTo(-1);
            received += next.payload().length;
        }
    }

    @Test
    void aLargeEventReachesAllWatchStreams() throws IOException {
        try (RawHttp2Client client = reader()) {
            watch(client, "k", 40);
            put("k", VALUE_BYTES);
            assertReceives(client, 40L * VALUE_BYTES);
        }
    }

    @Test
    void aLargeProclamationReachesAllObservers() throws IOException {
        put("e/1", 1);
        try (RawHttp2Client client = reader()) {
            for (int i = 0; i < 40; i++) {
                call(client, 2 * i + 1, "/v3electionpb.Election/Observe", END_STREAM,
                        EtcdApi.LeaderRequest.newBuilder().setName(ByteString.copyFromUtf8("e")));
                assertThat(client.await(DATA)).isNotNull();
            }
            put("e/1", VALUE_BYTES);
            assertReceives(client, 40L * VALUE_BYTES);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void watchersThatDoNotReadDoNotStopOthers() throws IOException {
        try (RawHttp2Client stalled = new RawHttp2Client(port); RawHttp2Client other = reader()) {
            watch(stalled, "a", 10);
            watch(other, "b", 1);
            put("a", VALUE_BYTES);
            put("b", VALUE_BYTES);
            assertReceives(other, VALUE_BYTES);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void jsonWatchersThatDoNotReadCountAndDoNotStopOthers() throws IOException {
        List<RawClient> stalled = new ArrayList<>();
        try (RawHttp2Client other = reader()) {
            for (int i = 0; i < 4; i++) {
                stalled.add(new RawClient(port));
                stalled.getLast().send(i % 2 == 0
                        ? RawClient.request("GET /v1/watch?key=a", "")
                        : RawClient.request("POST /v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}")).until("revision");
            }
            watch(other, "b", 1);
            put("a", VALUE_BYTES);
            assertThat(budget("responses").used()).isBetween(BYTES_MAX / 2L, (long) BYTES_MAX);
            put("b", VALUE_BYTES);
            assertReceives(other, VALUE_BYTES);
        } finally {
            for (RawClient client : stalled) {
                client.close();
            }
        }
    }

    private static void range(RawHttp2Client client, int stream) throws IOException {
        call(client, stream, "/etcdserverpb.KV/Range", END_STREAM, EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")));
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aRangeEvictsAClientThatDoesNotRead() throws IOException {
        budget("response_reserve").acquireAnyway(BYTES_MAX);
        put("k", 3 * VALUE_BYTES);
        try (RawHttp2Client stalled = new RawHttp2Client(port); RawHttp2Client other = reader()) {
            range(stalled, 1);
            assertThat(stalled.await(DATA)).isNotNull();
            // it waits until the first client counts as stalled
            range(other, 1);
            assertThat(other.end(1).grpcStatus()).isZero();
            assertThat(stalled.await(_ -> false)).as("closed").isNull();
        }
    }

    @Test
    void aWatchContinuesWhileALargeResponseIsUnread() throws IOException {
        holdResponseBytes(BYTES_MAX);
        try (RawHttp2Client client = reader()) {
            watch(client, "k", 1);
            for (int i = 0; i < 10; i++) {
                put("k", 100_000);
                assertReceives(client, 100_000);
            }
        }
    }

    @Test
    void connectionsTakeTurnsWithALimitedReserveWhileMemoryIsLow() {
        Budgets budgets = new Budgets(requests.plan);
        LargeResponses all = new LargeResponses(budgets, BYTES_MAX);
        budgets.named("responses").acquireAnyway(BYTES_MAX);
        int size = BYTES_MAX / 16;
        UnreadResponses first = new UnreadResponses(all, null);
        UnreadResponses third = new UnreadResponses(all, null);
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        assertThat(first.addOrWait(size, () -> {})).isTrue();
        assertThat(first.addOrWait(size, () -> {})).as("it has unread events").isFalse();
        assertThat(new UnreadResponses(all, null).addOrWait(size, () -> {})).isTrue();
        assertThat(third.addOrWait(size, () -> resumed.complete(null))).as("the reserve is in use").isFalse();
        first.remove(size);
        all.tick();
        assertThat(resumed).isDone();
        assertThat(third.addOrWait(size, () -> {})).isTrue();
    }

    @Test
    void aStalledConnectionIsNotClosedForItsOwnResponses() {
        Budgets budgets = new Budgets(requests.plan);
        LargeResponses all = new LargeResponses(budgets, BYTES_MAX);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        UnreadResponses stalled = new UnreadResponses(all, () -> closed.complete(true));
        stalled.add(BYTES_MAX);
        stalled.progress().queued(BYTES_MAX, System.nanoTime() - 2_000_000L * LargeResponses.STALL_MILLIS);
        assertThat(stalled.addOrWait(BYTES_MAX, () -> {})).isFalse();
        all.tick();
        assertThat(closed).isNotDone();
        assertThat(new UnreadResponses(all, () -> {}).addOrWait(BYTES_MAX, () -> {})).isFalse();
        all.tick();
        assertThat(closed).isDone();
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aStalledConnectionIsClosedOnlyIfThatMakesRoomForAnother() {
        Budgets budgets = new Budgets(requests.plan);
        LargeResponses all = new LargeResponses(budgets, BYTES_MAX);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        UnreadResponses stalled = new UnreadResponses(all, () -> closed.complete(true));
        stalled.add(1 << 20);
        stalled.progress().queued(1 << 20, System.nanoTime());
        budgets.named("responses").acquireAnyway(2 << 20);
        UnreadResponses other = new UnreadResponses(all, () -> {});
        while (!stalled.isStalled(LargeResponses.STALL_MILLIS)) {
            LockSupport.parkNanos(10_000_000);
        }
        assertThat(other.add(3 << 20)).isFalse();
        assertThat(stalled.add(3 << 19)).isFalse();
        assertThat(closed).isNotDone();
        assertThat(other.add(3 << 19)).isTrue();
        assertThat(closed).isDone();
    }
}
