package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.ThreadMXBean;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.network.net.HttpConfig.RequestCounts;
import dev.raftd.server.network.net.HttpConfig.RequestSizes;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.network.net.UnreadResponses;
import dev.raftd.server.testing.Eventually;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Clients that request large responses and do not read them. The memory limit allows one such response.
class LargeResponsesTest extends ServerTest {
    private static final RequestSizes D = RequestSizes.DEFAULT;

    LargeResponsesTest() {
        super(new RequestSizes(D.head(), 8 << 20, D.rangeBytesMax(), 5 << 20), RequestCounts.DEFAULT);
    }

    @Test
    void unreadLargeResponsesShareAMemoryLimit() throws Exception {
        for (int i = 0; i < 4; i++) {
            ask("PUT /v1/kv/" + i, "{\"value\":\"" + "x".repeat(1 << 20) + "\"}");
        }
        Runnable release = holdResponseBytes(5 << 20);
        assertThat(ask("GET /health").status()).as("small responses are still sent").isEqualTo(200);
        assertThat(ask("GET /v1/kv").body()).as("a page is sent in small parts").hasSizeGreaterThan(3 << 20);
        requests.entryText = "x".repeat(5 << 20);
        try (RawClient slow = new RawClient(port); RawClient waiting = new RawClient(port)) {
            slow.send(RawClient.request("GET /v1/log", "")).until("\r\n\r\n");
            long refusals = budget("responses").refusals();
            waiting.send(RawClient.request("GET /v1/kv", ""));
            Eventually.until(() -> budget("responses").refusals() > refusals);
            release.run();
            slow.socket.close();
            assertThat(waiting.wholeResponse().body()).hasSizeGreaterThan(3 << 20);
        }
    }

    /// Measures memory allocated by the event loop instead of time, so that the load of the machine does not matter.
    @Test
    void largeResponsesAreNotEncodedOnTheEventLoop() throws Exception {
        for (int i = 0; i < 4; i++) {
            ask("PUT /v1/kv/" + i, "{\"value\":\"" + "x".repeat(1 << 20) + "\"}");
        }
        long before = eventLoopAllocatedBytes();
        List<RawClient> slow = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                slow.add(new RawClient(port).send(RawClient.request("GET /v1/kv", "").repeat(20)));
            }
            assertThat(ask("GET /health").status()).isEqualTo(200);
            assertThat(ask("PUT /v1/kv/other", "{\"value\":\"1\"}").status()).isEqualTo(200);
            assertThat(eventLoopAllocatedBytes() - before).as("less than copying and encoding each page would allocate")
                    .isLessThan(2_000L * 50_000);
        } finally {
            for (RawClient client : slow) {
                client.close();
            }
        }
    }

    private static long eventLoopAllocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(t -> t != null && t.getThreadName().startsWith("client-port"))
                .mapToLong(t -> threads.getThreadAllocatedBytes(t.getThreadId()))
                .sum();
    }

    @Test
    void incompleteRequestBodiesShareAMemoryLimit() throws Exception {
        budget("incomplete_requests").acquireAnyway(5 << 20);
        for (int round = 0; round < 3; round++) {
            RawClient.Response refused = ask("PUT /v1/kv/a", "x".repeat(6 << 20));
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.body()).contains("overloaded", "incomplete request bodies already take 10485760 bytes, which is the limit");
            assertThat(ask("PUT /v1/kv/a", "x".repeat(4 << 20)).body()).as("this body fits").contains("malformed_json");
        }
    }

    @Test
    void incompleteBodiesDoNotBlockSmallWritesOfOtherClients() throws Exception {
        budget("incomplete_requests").acquireAnyway(10 << 20);
        assertThat(ask("PUT /v1/kv/b", "x".repeat(1 << 20)).status()).isEqualTo(503);
        assertThat(ask("PUT /v1/kv/b", "{\"value\":\"1\"}").status()).isEqualTo(200);
    }

    @Test
    void theHistoryOfAKeyFitsIntoAPage() throws Exception {
        for (int i = 0; i < 6; i++) {
            ask("PUT /v1/kv/a", "{\"value\":\"" + i + "x".repeat((1 << 20) - 1) + "\"}");
        }
        String history = ask("GET /v1/history?key=a").body();
        assertThat(history).contains("\"revision\":7").hasSizeBetween(3 << 20, 5 << 20);
        assertThat(history.indexOf("\"5x")).as("the newest ones").isPositive();
    }

    @Test
    void aTransactionMayReadMoreThanTheLimit() throws Exception {
        for (int i = 0; i < 6; i++) {
            ask("PUT /v1/kv/" + i, "{\"value\":\"" + "x".repeat(1 << 20) + "\"}");
        }
        RawClient.Response all = ask("POST /v1/txn", "{\"then\":[{\"put\":\"a\",\"value\":\"1\"},{\"get\":\"\",\"prefix\":true}]}");
        assertThat(new ObjectMapper().readTree(all.body()).findValuesAsText("key")).containsSubsequence("0", "1", "2", "3", "4", "5", "a");
        assertThat(ask("GET /v1/kv/a").status()).isEqualTo(200);
    }

    @Test
    void aSingleResponseMayExceedTheLimit() {
        Budgets budgets = new Budgets(requests.plan);
        LargeResponses large = new LargeResponses(budgets, 1 << 20);
        UnreadResponses first = new UnreadResponses(large, () -> {});
        UnreadResponses second = new UnreadResponses(large, () -> {});
        assertThat(first.add(4 << 20)).isTrue();
        assertThat(second.add(1 << 20)).isFalse();
        assertThat(second.add(1 << 10)).isTrue();
        first.remove(4 << 20);
        assertThat(budgets.named("responses").used()).isZero();
        assertThat(first.add(1 << 19)).isTrue();
        assertThat(second.add(1 << 20)).isFalse();
        assertThat(second.add(1 << 19)).isTrue();
    }
}
