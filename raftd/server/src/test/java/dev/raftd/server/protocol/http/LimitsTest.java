package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.condition.Conditions;
import dev.raftd.server.network.net.HttpConfig.ClientTimeouts;
import dev.raftd.server.network.net.HttpConfig.Connections;
import dev.raftd.server.network.net.HttpConfig.ItemCounts;
import dev.raftd.server.network.net.HttpConfig.RequestCounts;
import dev.raftd.server.network.net.HttpConfig.RequestSizes;
import dev.raftd.server.network.net.HttpConfig.StreamCounts;
import dev.raftd.server.network.net.HttpConfig.Times;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Timeouts and full queues, with small limits.
class LimitsTest extends ServerTest {
    private static final int WAIT = RawClient.WAIT_MILLIS;
    private static final int SHORT = 200;
    private static final RequestCounts FEW = new RequestCounts(64, new ItemCounts(1_000, 1_000, 1_000), new StreamCounts(2, 10), 2, 16, 1);

    private final List<Runnable> answers = new ArrayList<>();

    LimitsTest() {
        super(new Connections(50, 10), RequestSizes.DEFAULT, FEW);
    }

    private static Times headMillis(int millis) {
        return new Times(new ClientTimeouts(millis, WAIT, WAIT, WAIT), WAIT, WAIT, WAIT);
    }

    private static Times responseMillis(int millis) {
        return new Times(new ClientTimeouts(WAIT, WAIT, millis, WAIT), WAIT, WAIT, WAIT);
    }

    private interface Step {
        void run() throws Exception;
    }

    /// Blocks the port's event loop during the step, so that it handles everything the step sends at once, even if this thread is slow.
    private void whilePortIsBlocked(Step step) throws Exception {
        try (RawClient client = new RawClient(port)) {
            requests.loopGate.lock();
            try {
                client.send(RawClient.request("GET /v1/members", ""));
                assertThat(requests.calls.poll(WAIT, TimeUnit.MILLISECONDS)).isEqualTo("members");
                step.run();
            } finally {
                requests.loopGate.unlock();
            }
        }
    }

    @Test
    void anIncompleteRequestLineTimesOut() throws Exception {
        serve(headMillis(SHORT));
        try (RawClient client = new RawClient(port)) {
            RawClient.Response response = client.send("GET /v1/st").response();
            assertThat(response.status()).isEqualTo(408);
            assertThat(client.isClosed()).isTrue();
        }
    }

    @Test
    void slowlySentHeadersTimeOut() throws Exception {
        serve(headMillis(SHORT));
        try (RawClient client = new RawClient(port)) {
            client.send("GET /v1/status HTTP/1.1\r\nX: ");
            client.socket.setSoTimeout(20);
            Integer first = null;
            while (first == null) {
                try {
                    first = client.send("x").socket.getInputStream().read();
                } catch (SocketTimeoutException e) {
                    // the server has not responded yet
                }
            }
            client.socket.setSoTimeout(WAIT);
            assertThat(first).isEqualTo('H');
            assertThat(client.rest()).startsWith("TTP/1.1 408 ");
        }
    }

    @Test
    void aMissingBodyTimesOut() throws Exception {
        serve(new Times(new ClientTimeouts(WAIT, SHORT, WAIT, WAIT), WAIT, WAIT, WAIT));
        String head = "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 5\r\n";
        try (RawClient client = new RawClient(port)) {
            assertThat(client.send(head + "\r\n{").response().status()).isEqualTo(408);
        }
        try (RawClient client = new RawClient(port)) {
            client.send(head + "Expect: 100-continue\r\n\r\n");
            assertThat(client.response().status()).isEqualTo(100);
            assertThat(client.response().status()).isEqualTo(408);
        }
    }

    @Test
    void onlyIdleConnectionsAreClosed() throws Exception {
        serve(new Times(new ClientTimeouts(WAIT, WAIT, WAIT, SHORT), WAIT, WAIT, WAIT));
        List<RawClient> clients = new ArrayList<>();
        whilePortIsBlocked(() -> {
            clients.add(new RawClient(port));
            clients.add(new RawClient(port).send(RawClient.request("GET /v1/status", "")));
            requests.delaysResponses = true;
        });
        try (RawClient idle = clients.getFirst(); RawClient busy = clients.getLast()) {
            assertThat(idle.isClosed()).isTrue();
            requests.delayed.forEach(Runnable::run);
            assertThat(busy.response().status()).isEqualTo(200);
        }
    }

    @Test
    void aClientThatDoesNotReadIsClosedAndItsRequestsAreNotExecuted() throws Exception {
        serve(responseMillis(SHORT));
        for (int i = 0; i < 4; i++) {
            ask("PUT /v1/kv/" + i, "{\"value\":\"" + "x".repeat(1 << 20) + "\"}");
        }
        requests.calls.clear();
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/kv", "").repeat(1_000));
            // more than fits into the socket buffers, so this returns only when the server resets the connection
            client.send(new byte[64 << 20]);
        }
        assertThat(requests.calls.size()).isBetween(1, 5);
    }

    @Test
    @Timeout(60)
    void anAlarmIsActiveUntilTenSecondsAfterTheLimitWasLastReached() throws Exception {
        serve(new Times(new ClientTimeouts(WAIT, WAIT, WAIT, WAIT), WAIT, WAIT, 1));
        Conditions alarms = new Conditions(1);
        List<RawClient> clients = reachTheLimit();
        try {
            server.reportConnectionLimit(alarms, 0);
            assertThat(alarms.alarms()).singleElement().asString().contains("rejects new clients: 127.0.0.1 already has 10 connections");
        } finally {
            answers.forEach(Runnable::run);
            close(clients);
        }
        // the server notices the closed connections a moment later
        Conditions probe;
        do {
            TimeUnit.MILLISECONDS.sleep(10);
            probe = new Conditions(1);
            server.reportConnectionLimit(probe, 0);
        } while (!probe.alarms().isEmpty());
        server.reportConnectionLimit(alarms, TimeUnit.SECONDS.toNanos(9));
        assertThat(alarms.alarms()).hasSize(1);
        server.reportConnectionLimit(alarms, TimeUnit.SECONDS.toNanos(10));
        assertThat(alarms.alarms()).isEmpty();
    }

    @Test
    @Timeout(60)
    @Tag("full")
    @Tag("soak-deadlines")
    void connectionsBeyondTheLimitAreRejectedWithTheReason() throws Exception {
        // long enough for a request to arrive from a slow machine
        serve(new Times(new ClientTimeouts(5_000, WAIT, WAIT, WAIT), WAIT, WAIT, 1));
        List<RawClient> clients = reachTheLimit();
        try {
            RawClient.Response rejected = ask("PUT /v1/kv/a", "{\"value\":\"1\"}");
            assertThat(rejected.status()).isEqualTo(503);
            assertThat(rejected.header("Connection")).isEqualTo("close");
            assertThat(rejected.body()).contains("\"code\":\"too_many_connections\"", "\"outcome\":\"not-applied\"",
                    "127.0.0.1 already has 10 connections to this member, which is the limit");
            try (RawClient silent = new RawClient(port)) {
                assertThat(silent.response().body()).contains("too_many_connections");
                assertThat(silent.isClosed()).isTrue();
            }
            try (RawClient http2 = new RawClient(port)) {
                // in one write: bytes that arrive after the close would reset the connection
                http2.send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0");
                assertThat(http2.rest()).contains("127.0.0.1 already has 10 connections to this member");
            }
            clients.getFirst().socket.shutdownOutput();
            answers.getFirst().run();
            assertThat(clients.getFirst().response().status()).isEqualTo(200);
            clients.removeFirst().close();
            while (rejected.status() == 503) {
                rejected = ask("PUT /v1/kv/a", "{\"value\":\"1\"}");
            }
            assertThat(rejected.status()).isEqualTo(200);
        } finally {
            close(clients);
        }
    }

    @Test
    void diagnosticRequestsAreServedBeyondTheConnectionLimit() throws Exception {
        List<RawClient> clients = reachTheLimit();
        try {
            for (int i = 0; i < 130; i++) {
                clients.add(new RawClient(port));
            }
            for (String path : List.of("/health", "/metrics", "/v1/status", "/v1/members", "/v1/why", "/v1/incidents?since=0",
                    "/v1/process-log")) {
                RawClient.Response answer = ask("GET " + path);
                assertThat(answer.status()).as(path).isEqualTo(200);
                assertThat(answer.header("Connection")).isEqualTo("close");
            }
        } finally {
            close(clients);
        }
    }

    /// Opens as many connections as one address may have, each with a request that waits for one of the `answers`.
    private List<RawClient> reachTheLimit() throws Exception {
        requests.delaysResponses = true;
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            clients.add(new RawClient(port).send(RawClient.request("GET /v1/status", "")));
            answers.add(requests.delayed.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS));
        }
        requests.delaysResponses = false;
        return clients;
    }

    private static void close(List<RawClient> clients) throws IOException {
        for (RawClient c : clients) {
            c.close();
        }
    }

    @Test
    void theConnectionLimitDependsOnTheLimitOfOpenFiles() {
        Connections wanted = new Connections(8_192, 4_096);
        assertThat(wanted.within(20_000)).isEqualTo(wanted);
        assertThat(wanted.within(4_096)).isEqualTo(new Connections(3_584, 4_096));
        assertThat(wanted.within(256)).isEqualTo(new Connections(128, 4_096));
    }

    @Test
    void readysAreStreamed() throws Exception {
        try (RawClient client = new RawClient(port)) {
            RawClient.Response head = client.send(RawClient.request("GET /v1/ready/stream", "")).response();
            assertThat(head.header("Content-Type")).isEqualTo("application/x-ndjson");
            assertThat(requests.calls.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo("follow");
            Consumer<ReadyTrace> follower = requests.followers.getFirst();
            for (int i = 1; i <= 3; i++) {
                follower.accept(new ReadyTrace(1, i, "t", "Ready\n"));
                assertThat(client.chunk()).isEqualTo("{\"node\":1,\"seq\":" + i + ",\"time\":\"t\",\"text\":\"Ready\\n\"}\n");
            }
        }
        assertThat(requests.calls.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo("unfollow");
    }

    @Test
    void theQueueOfReadysIsLimitedInBytes() throws Exception {
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/ready/stream", "")).response();
            requests.calls.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            Consumer<ReadyTrace> follower = requests.followers.getFirst();
            String large = "x".repeat(600_000);
            whilePortIsBlocked(() -> {
                follower.accept(new ReadyTrace(1, 1, "t", large));
                follower.accept(new ReadyTrace(1, 2, "t", large));
                follower.accept(new ReadyTrace(1, 3, "t", "Ready"));
            });
            assertThat(client.chunk().substring(0, 20)).contains("\"seq\":1");
            assertThat(client.chunk().substring(0, 20)).contains("\"seq\":3");
            follower.accept(new ReadyTrace(1, 4, "t", large));
            assertThat(client.chunk().substring(0, 20)).contains("\"seq\":4");
        }
    }

    @Test
    void anIdleStreamOfReadysReceivesBlankLines() throws Exception {
        serve(responseMillis(SHORT));
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/ready/stream", "")).response();
            assertThat(client.chunk()).isEqualTo("\n");
            assertThat(client.chunk()).isEqualTo("\n");
        }
    }

    @Test
    void streamsAreLimited() throws Exception {
        try (RawClient a = new RawClient(port); RawClient b = new RawClient(port)) {
            assertThat(a.send(RawClient.request("GET /v1/ready/stream", "")).response().status()).isEqualTo(200);
            assertThat(b.send(RawClient.request("GET /v1/ready/stream", "")).response().status()).isEqualTo(200);
            assertThat(ask("GET /v1/ready/stream").status()).isEqualTo(503);
        }
    }

    @Test
    void concurrentReadsOfTheLogAreLimited() throws Exception {
        requests.delaysResponses = true;
        String get = RawClient.request("GET /v1/log", "");
        List<RawClient> readers = new ArrayList<>();
        try (RawClient fifth = new RawClient(port)) {
            for (int i = 0; i < 4; i++) {
                readers.add(new RawClient(port).send(get));
            }
            List<Runnable> answers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                answers.add(requests.delayed.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS));
            }
            assertThat(fifth.send(get).response().body()).contains("overloaded", "4 requests are already reading this member's log");
            requests.delaysResponses = false;
            answers.getFirst().run();
            assertThat(readers.getFirst().response().status()).isEqualTo(200);
            assertThat(fifth.send(get).response().status()).isEqualTo(200);
        } finally {
            for (RawClient reader : readers) {
                reader.close();
            }
        }
    }

    @Test
    void aSlowStreamLosesReadysWithoutDelayingTheNode() throws Exception {
        serve(responseMillis(SHORT));
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/ready/stream", "")).response();
            requests.calls.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            Consumer<ReadyTrace> follower = requests.followers.getFirst();
            ReadyTrace large = new ReadyTrace(1, 1, "t", "x".repeat(100_000));
            whilePortIsBlocked(() -> {
                for (int i = 0; i <= FEW.streams().queueMax(); i++) {
                    follower.accept(large);
                }
            });
            while (requests.calls.isEmpty()) {
                follower.accept(large);
            }
            assertThat(requests.calls.poll()).isEqualTo("unfollow");
            assertThat(ask("GET /metrics").body()).doesNotContain("raftd_http_stream_dropped_total 0.0");
        }
    }

    @Test
    void aClosingServerCompletesRunningRequestsAndEndsStreams() throws Exception {
        serve(new Times(new ClientTimeouts(WAIT, WAIT, WAIT, WAIT), WAIT, WAIT, WAIT));
        requests.delaysResponses = true;
        try (RawClient busy = new RawClient(port); RawClient stream = new RawClient(port); RawClient idle = new RawClient(port)) {
            busy.send(RawClient.request("GET /v1/status", ""));
            Runnable answer = requests.delayed.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            stream.send(RawClient.request("GET /v1/ready/stream", "")).response();
            idle.send(RawClient.request("GET /version", "")).response();
            Thread closing = Thread.ofVirtual().start(server::close);
            assertThat(idle.isClosed()).isTrue();
            assertThat(stream.rest()).isEqualTo("0\r\n\r\n");
            answer.run();
            RawClient.Response last = busy.response();
            assertThat(last.status()).isEqualTo(200);
            assertThat(last.header("Connection")).isEqualTo("close");
            closing.join();
        }
    }

    @Test
    void aDrainingServerCompletesRunningRequestsAndRejectsNewOnes() throws Exception {
        requests.delaysResponses = true;
        try (RawClient busy = new RawClient(port); RawClient idle = new RawClient(port)) {
            busy.send(RawClient.request("PUT /v1/kv/a", "{\"value\":\"1\"}"));
            Runnable answer = requests.delayed.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            server.drain();
            for (RawClient late : new RawClient[]{idle, new RawClient(port)}) {
                RawClient.Response rejected = late.send(RawClient.request("PUT /v1/kv/b", "{\"value\":\"1\"}")).response();
                assertThat(rejected.status()).isEqualTo(503);
                assertThat(rejected.body()).contains("\"code\":\"shutting_down\"", "\"outcome\":\"not-applied\"");
                assertThat(rejected.header("Connection")).isEqualTo("close");
                assertThat(late.isClosed()).isTrue();
                late.close();
            }
            answer.run();
            RawClient.Response last = busy.response();
            assertThat(last.status()).isEqualTo(200);
            assertThat(last.header("Connection")).isEqualTo("close");
        }
    }

    @Test
    void aClosingServerWaitsOnlyForALimitedTime() throws Exception {
        requests.delaysResponses = true;
        try (RawClient busy = new RawClient(port)) {
            busy.send(RawClient.request("GET /v1/status", ""));
            requests.delayed.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            server.close();
            assertThat(busy.isClosed()).isTrue();
        }
    }
}
