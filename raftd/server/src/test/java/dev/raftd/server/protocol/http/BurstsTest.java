package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.network.net.HttpConfig.ClientTimeouts;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.testing.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests that exceed the memory of the smallest member wait for it.
@Timeout(120)
final class BurstsTest extends ServerTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final List<TestChannel> channels = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    BurstsTest() {
        requests.plan = MemoryPlan.of(MemoryPlan.HEAP_BYTES_MIN);
    }

    @AfterEach
    void disconnect() {
        channels.forEach(TestChannel::close);
        threads.shutdownNow();
    }

    private TestChannel connect() {
        channels.add(new TestChannel(port));
        return channels.getLast();
    }

    private static EtcdApi.PutRequest put(int bytes) {
        return EtcdApi.PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[bytes])).build();
    }

    /// Lets the member answer only once some requests wait, and expects that all succeed.
    private <T> List<T> serveLate(String budget, Callable<List<Future<T>>> burst) throws Exception {
        requests.delaysResponses = true;
        List<Future<T>> calls = burst.call();
        Eventually.until(() -> budget(budget).refusals() > 0);
        requests.delaysResponses = false;
        Eventually.until(() -> {
            for (Runnable answer = requests.delayed.poll(); answer != null; answer = requests.delayed.poll()) {
                answer.run();
            }
            return calls.stream().allMatch(Future::isDone);
        });
        List<T> results = new ArrayList<>();
        for (Future<T> call : calls) {
            results.add(call.get());
        }
        Eventually.until(() -> Stream.of("requests", "arriving_requests", "incomplete_requests").allMatch(b -> budget(b).used() == 0));
        return results;
    }

    @ParameterizedTest
    @CsvSource({"32,1000000,1", "400,100000,1", "400,100000,20"})
    void grpcPutsWait(int count, int bytes, int connections) throws Exception {
        List<TestChannel> clients = Stream.generate(this::connect).limit(connections).toList();
        EtcdApi.PutRequest put = put(bytes);
        List<EtcdApi.PutResponse> done = serveLate("requests",
                () -> IntStream.range(0, count).mapToObj(i -> clients.get(i % connections).put(put)).toList());
        assertThat(done).extracting(response -> response.getHeader().getRevision()).hasSize(count).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT /v1/kv/k", "POST /v3/kv/put"})
    void jsonPutsWait(String target) throws Exception {
        String body = "{" + (target.contains("v3") ? "\"key\":\"aw==\"," : "") + "\"value\":\"" + "eHh4".repeat(250_000) + "\"}";
        assertThat(serveLate("requests", () -> Stream.generate(() -> threads.submit(() -> ask(target, body).status())).limit(32).toList()))
                .containsOnly(200);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void moreSmallCallsThanTheReplicaTakesWait() throws Exception {
        List<TestChannel> clients = Stream.generate(this::connect).limit(4).toList();
        serveLate("requests", () -> {
            List<Future<EtcdApi.PutResponse>> calls = IntStream.range(0, 12_000).mapToObj(i -> clients.get(i % 4).put(put(1))).toList();
            Eventually.until(() -> budget("calls").used() == 12_000);
            assertThat(requests.delayed).hasSizeLessThan(8_000);
            return calls;
        });
    }

    @Test
    void locksWaitForTheirTurnToJoinTheQueue() throws Exception {
        TestChannel client = connect();
        serveLate("joining_locks", () -> {
            List<Future<EtcdApi.LockResponse>> locks = IntStream.range(0, 600).mapToObj(i -> client.call("v3lockpb.Lock/Lock",
                    EtcdApi.LockRequest.newBuilder().setName(ByteString.copyFromUtf8("l" + i)).build(),
                    EtcdApi.LockResponse.getDefaultInstance())).toList();
            Eventually.until(() -> budget("joining_locks").refusals() == 600 - budget("joining_locks").max());
            assertThat(requests.delayed).hasSizeLessThan(600);
            return locks;
        });
        assertThat(budget("joining_locks").used()).isZero();
    }

    @Test
    void smallResultsWaitForTheClient() throws Exception {
        requests.write(Write.put(Bytes.utf8("k"), Bytes.of(new byte[50_000])), null, _ -> {});
        Runnable release = holdResponseBytes((int) budget("responses").max());
        budget("response_reserve").acquireAnyway(budget("response_reserve").max());
        TestChannel client = connect();
        EtcdApi.RangeRequest get = EtcdApi.RangeRequest.newBuilder().setKey(KEY).build();
        List<Future<EtcdApi.RangeResponse>> gets = Stream
                .generate(() -> client.call("etcdserverpb.KV/Range", get, EtcdApi.RangeResponse.getDefaultInstance())).limit(300).toList();
        Eventually.until(() -> budget("responses").refusals() > 0);
        release.run();
        for (Future<EtcdApi.RangeResponse> response : gets) {
            assertThat(response.get().getKvs(0).getValue().size()).isEqualTo(50_000);
        }
    }

    @Test
    void aBurstLeavesRoomForOtherConnections() throws Exception {
        TestChannel flood = connect();
        serveLate("requests", () -> {
            List<Future<EtcdApi.PutResponse>> calls = Stream.generate(() -> flood.put(put(500_000))).limit(60).toList();
            Eventually.until(() -> budget("requests").refusals() > 0);
            var _ = connect().call("etcdserverpb.KV/Range",
                    EtcdApi.RangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[100_000])).build(),
                    EtcdApi.RangeResponse.getDefaultInstance());
            Eventually.until(() -> requests.calls.contains("read false"));
            return calls;
        });
    }

    @Test
    void aRequestThatHasWaitedTooLongIsRefused() throws IOException {
        int wait = RawClient.WAIT_MILLIS;
        serve(new Times(new ClientTimeouts(wait, 1_000, wait, wait), wait, wait, 1));
        budget("requests").acquireAnyway(budget("requests").max());
        Future<EtcdApi.PutResponse> grpc = connect().put(put(2_000));
        Future<RawClient.Response> own = threads.submit(() -> ask("DELETE /v1/kv/" + "k".repeat(2_000)));
        assertThat(ask("POST /v3/kv/range", "{\"key\":\"" + "x".repeat(2_000) + "\"}").body()).contains("etcdserver: too many requests");
        assertThatThrownBy(grpc::get).hasMessageContaining("RESOURCE_EXHAUSTED: etcdserver: too many requests");
        Eventually.until(own::isDone);
        assertThat(own.resultNow().body()).contains("overloaded", "has waited 1000 ms");
        assertThat(ask("POST /v3/kv/range", "{\"key\":\"aw==\"}").status()).as("small requests are served").isEqualTo(200);
        assertThat(requests.calls).containsExactly("read false");
    }
}
