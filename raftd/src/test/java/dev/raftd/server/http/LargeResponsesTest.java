package dev.raftd.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.http.HttpConfig.RequestCounts;
import dev.raftd.server.http.HttpConfig.RequestSizes;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Clients that request large responses and do not read them. The memory limit allows one such response.
class LargeResponsesTest extends ServerTest {
    private static final RequestSizes D = RequestSizes.DEFAULT;

    LargeResponsesTest() {
        super(new RequestSizes(D.head(), 8 << 20, D.valueBytesMax(), D.rangeBytesMax(), 5 << 20), RequestCounts.DEFAULT);
    }

    @Test
    void unreadLargeResponsesShareAMemoryLimit() throws Exception {
        for (int i = 0; i < 4; i++) {
            ask("PUT /v1/kv/" + i, "{\"value\":\"" + "x".repeat(1 << 20) + "\"}");
        }
        try (RawClient slow = new RawClient(port)) {
            // more responses than fit into the socket buffers
            slow.send(RawClient.request("GET /v1/kv", "").repeat(20));
            RawClient.Response answer = ask("GET /v1/kv");
            while (answer.status() == 200) {
                answer = ask("GET /v1/kv");
            }
            assertThat(answer.status()).isEqualTo(503);
            assertThat(answer.header("Retry-After")).isEqualTo("1");
            assertThat(answer.body()).contains("\"code\":\"overloaded\"");
            assertThat(ask("GET /health").status()).as("small responses are still sent").isEqualTo(200);
            requests.entryText = "x".repeat(5 << 20);
            assertThat(List.of(ask("GET /v1/log").status(), ask("GET /v1/ready?last=200").status())).as("long texts are counted")
                    .containsExactly(503, 503);
            for (int i = 0; i < 20; i++) {
                assertThat(slow.response().status()).as("the slow client receives its responses").isIn(200, 503);
            }
        }
        assertThat(ask("GET /v1/kv").status()).isEqualTo(200);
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
        for (int round = 0; round < 3; round++) {
            RawClient.Response refused = ask("PUT /v1/kv/a", "x".repeat(6 << 20));
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.body()).contains("overloaded", "incomplete request bodies already take 5242880 bytes, which is the limit");
            assertThat(ask("PUT /v1/kv/a", "x".repeat(4 << 20)).body()).as("this body fits").contains("malformed_json");
        }
    }

    @Test
    void incompleteBodiesDoNotBlockSmallWritesOfOtherClients() throws Exception {
        server.context.connectionLimits().bodyBytes().drainPermits();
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
    void aTransactionThatWouldReadTooMuchHasNoEffect() throws Exception {
        for (int i = 0; i < 6; i++) {
            ask("PUT /v1/kv/" + i, "{\"value\":\"" + "x".repeat(1 << 20) + "\"}");
        }
        String read = "{\"then\":[{\"put\":\"a\",\"value\":\"1\"},{\"get\":\"%s\",\"prefix\":true}]}";
        RawClient.Response refused = ask("POST /v1/txn", read.replace("%s", ""));
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.body()).contains("exceed 5242880 bytes; read them in pages", "not-applied");
        assertThat(ask("GET /v1/kv/a").status()).isEqualTo(404);
        assertThat(ask("POST /v1/txn", read.replace("%s", "5")).body()).contains("\"succeeded\":true").hasSizeGreaterThan(1 << 20);
    }

    @Test
    void aSingleResponseMayExceedTheLimit() {
        LargeResponses large = new LargeResponses(1 << 20);
        assertThat(large.hasRoom(4 << 20)).isTrue();
        Runnable taken = large.add(4 << 20);
        assertThat(large.hasRoom(1 << 20)).isFalse();
        assertThat(large.hasRoom(1 << 10)).isTrue();
        taken.run();
        assertThat(large.bytes()).isZero();
        Runnable half = large.add(1 << 19);
        assertThat(large.hasRoom(1 << 19)).isTrue();
        assertThat(large.hasRoom(1 << 20)).isFalse();
        half.run();
    }
}
