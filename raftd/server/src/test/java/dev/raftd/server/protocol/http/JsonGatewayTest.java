package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.HttpConfig.Times;
import dev.raftd.server.network.transport.TestPeer;
import dev.raftd.server.replica.membership.ChangeRules;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// etcd's JSON API, the only one that Patroni and APISIX use.
@Timeout(120)
final class JsonGatewayTest extends ServerTest {
    private static final String HEADER = "\"header\":{\"cluster_id\":\"9\",\"member_id\":\"1\",\"revision\":\"%d\",\"raft_term\":\"3\","
            + "\"leader_id\":\"1\"}";

    private static String header(long revision) {
        return HEADER.formatted(revision);
    }

    private String post(String path, String body) throws IOException {
        RawClient.Response response = ask("POST " + path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertThat(response.header("Content-Type")).isEqualTo("application/json");
        return response.body();
    }

    /// The key is `k`, the value `v`.
    @Test
    void requestsAndResponsesHaveEtcdsFormat() throws IOException {
        assertThat(post("/v3/kv/put", "{\"key\":\"aw\",\"value\":\"dg==\",\"prevKv\":true,\"unknown\":1}"))
                .isEqualTo("{" + header(2) + "}");
        String kvs = "\"kvs\":[{\"key\":\"aw==\",\"create_revision\":\"2\",\"mod_revision\":\"2\",\"version\":\"1\",\"value\":\"dg==\"}]";
        for (String path : List.of("/v3/kv/range", "/v3beta/kv/range")) {
            for (String order : List.of("1", "\"ASCEND\"")) {
                assertThat(post(path, "{\"key\":\"aw==\",\"revision\":\"2\",\"limit\":1,\"sort_order\":" + order + "}"))
                        .isEqualTo("{" + header(2) + "," + kvs + ",\"count\":\"1\"}");
            }
        }
        assertThat(post("/v3/kv/txn", "{\"compare\":[{\"key\":\"aw==\",\"target\":\"CREATE\",\"create_revision\":\"0\"}],"
                + "\"failure\":[{\"requestDeleteRange\":{\"key\":\"aw==\"}}]}"))
                .isEqualTo("{" + header(3)
                        + ",\"responses\":[{\"response_delete_range\":{\"header\":{\"revision\":\"3\"},\"deleted\":\"1\"}}]}");
    }

    @Test
    void errorsHaveEtcdsFormat() throws IOException {
        RawClient.Response missing = ask("POST /v3/lease/revoke", "{\"ID\":\"5\"}");
        assertThat(missing.status()).isEqualTo(404);
        assertThat(missing.body()).isEqualTo("{\"error\":\"etcdserver: requested lease not found\",\"code\":5,"
                + "\"message\":\"etcdserver: requested lease not found\"}");
        assertThat(ask("POST /v3/kv/put", "{\"key\":7").status()).isEqualTo(400);
        assertThat(ask("POST /v3/kv/put", "{}").body()).contains("etcdserver: key is not provided", "\"code\":3");
    }

    @Test
    void aStreamHasOneObjectPerLine() throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("POST /v3/watch", "{\"create_request\":{\"key\":\"aw==\"}}"));
            assertThat(client.until("\r\n\r\n")).startsWith("HTTP/1.1 200 ");
            assertThat(client.chunk()).isEqualTo("{\"result\":{" + header(1) + ",\"created\":true}}\n");
            post("/v3/kv/put", "{\"key\":\"aw==\",\"value\":\"dg==\"}");
            assertThat(client.chunk()).isEqualTo("{\"result\":{" + header(2) + ",\"events\":[{\"kv\":{\"key\":\"aw==\","
                    + "\"create_revision\":\"2\",\"mod_revision\":\"2\",\"version\":\"1\",\"value\":\"dg==\"}}]}}\n");
        }
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("POST /v3/lease/keepalive", "{\"ID\":\"5\"}"));
            client.until("\r\n\r\n");
            assertThat(client.chunk()).isEqualTo("{\"result\":{" + header(2) + ",\"ID\":\"5\"}}\n");
            assertThat(client.chunk()).as("the stream ends after the response").isEmpty();
        }
    }

    @Test
    void aStreamThatFailsAtOnceHasTheStatusOfItsError() throws IOException {
        requests.leader = 0;
        try (RawClient client = new RawClient(port)) {
            client.send("POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nhasleader: true\r\nContent-Length: 2\r\n\r\n{}");
            assertThat(client.until("\r\n\r\n")).startsWith("HTTP/1.1 503 ");
            assertThat(client.chunk()).isEqualTo("{\"error\":{\"grpc_code\":14,\"http_code\":503,\"message\":\"etcdserver: no leader\","
                    + "\"http_status\":\"Service Unavailable\",\"code\":14}}\n");
        }
    }

    @Test
    void aStreamTakesASequenceOfRequests() throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("POST /v3/lease/keepalive", "{\"ID\":\"5\",\"x\":\"é}{\"}\n {\"ID\":6}")).until("\r\n\r\n");
            assertThat(client.chunk()).contains("\"ID\":\"5\"");
            assertThat(client.chunk()).contains("\"ID\":\"6\"");
            assertThat(client.chunk()).isEmpty();
        }
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("POST /v3/watch", "{\"create_request\":{\"key\":\"aw==\"}}".repeat(2))).until("\r\n\r\n");
            assertThat(client.chunk()).contains("\"created\":true");
            assertThat(client.chunk()).contains("\"watch_id\":\"1\",\"created\":true");
        }
        for (String body : List.of("{}{", "{} 7", "{}".repeat(1_001))) {
            assertThat(ask("POST /v3/lease/keepalive", body).status()).isEqualTo(400);
        }
    }

    @Test
    void metadataCanHaveTheGatewaysPrefix() throws IOException {
        requests.leader = 0;
        assertThat(RawClient.ask(port, "POST /v3/lease/leases HTTP/1.1\r\nHost: localhost\r\nGrpc-Metadata-hasleader: true\r\n\r\n").body())
                .contains("etcdserver: no leader");
    }

    private String countOfWaiting() throws IOException {
        return post("/v3/kv/range", "{\"key\":\"bC8=\",\"range_end\":\"bDA=\",\"count_only\":true}");
    }

    @Test
    void aLockLeavesTheQueueWhenItsClientDisconnects() throws IOException {
        String lock = "{\"name\":\"bA==\"}";
        post("/v3/lock/lock", lock);
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("POST /v3/lock/lock", lock));
            awaitWaiting(2);
        }
        awaitWaiting(1);
    }

    private void awaitWaiting(int clients) throws IOException {
        while (!countOfWaiting().endsWith("\"count\":\"" + clients + "\"}")) {
            assertThat(Thread.currentThread().isInterrupted()).as("timeout while waiting for %s clients in the queue", clients).isFalse();
        }
    }

    @Test
    void base64DoesNotReduceTheMaximumSizeOfAValue() throws IOException {
        int max = HttpConfig.RequestSizes.DEFAULT.bodyBytesMax();
        post("/v3/kv/put", putOfZeros(max - 100));
        assertThat(ask("POST /v3/kv/put", putOfZeros(max + 1)).body()).contains("etcdserver: request is too large");
        assertThat(ask("POST /v3/kv/put", " ".repeat(2 * max)).status()).isEqualTo(413);
    }

    private static String putOfZeros(int bytes) {
        return "{\"key\":\"aw==\",\"value\":\"" + Base64.getEncoder().encodeToString(new byte[bytes]) + "\"}";
    }

    /// HAProxy's health checks have no Host header, and `ab -k` waits for the end of the connection unless keep-alive is confirmed.
    @Test
    void http10RequestsAreServedAndEndTheConnection() throws IOException {
        try (RawClient client = new RawClient(port)) {
            assertThat(client.send("GET /health HTTP/1.0\r\nConnection: keep-alive\r\n\r\n").response().status()).isEqualTo(200);
            assertThat(client.isClosed()).isTrue();
        }
        try (RawClient client = new RawClient(port)) {
            client.send("POST /v3/lease/keepalive HTTP/1.0\r\nContent-Length: 8\r\n\r\n{\"ID\":5}");
            assertThat(client.until("\r\n\r\n")).doesNotContain("chunked");
            assertThat(client.rest()).isEqualTo("{\"result\":{" + header(1) + ",\"ID\":\"5\"}}\n");
        }
    }

    @Test
    void debugVarsIsAnEmptyObject() throws IOException {
        assertThat(ask("GET /debug/vars").body()).isEqualTo("{}");
    }

    /// The sum of a method's series that contain the text.
    private long metric(String name, String method, String text) throws IOException {
        return (long) ask("GET /metrics").body().lines()
                .filter(line -> line.startsWith("grpc_server_" + name + "{") && line.contains("method=\"" + method + "\"")
                        && line.contains(text))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
    }

    private void awaitOneCall(String method, String code, int responses) throws IOException {
        assertThat(metric("started_total", method, "")).isOne();
        while (metric("handled_total", method, "") == 0) {
            assertThat(Thread.currentThread().isInterrupted()).as("timeout while waiting for the end of %s", method).isFalse();
        }
        assertThat(metric("handled_total", method, "")).isOne();
        assertThat(metric("handled_total", method, "\"" + code + "\"")).isOne();
        assertThat(metric("msg_received_total", method, "")).isOne();
        assertThat(metric("msg_sent_total", method, "")).isEqualTo(responses);
    }

    @Test
    void callsCountAsGrpcCallsUnlessTheirJsonIsInvalid() throws IOException {
        assertThat(ask("POST /v3/kv/put", "{\"key\":7").status()).isEqualTo(400);
        post("/v3/kv/put", putOfZeros(1 << 20));
        awaitOneCall("Put", "OK", 1);
        post("/v3beta/kv/range", "{\"key\":\"aw==\"}");
        awaitOneCall("Range", "OK", 1);
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("POST /v3/watch", "{\"create_request\":{\"key\":\"aw==\"}}")).until("created");
            assertThat(metric("handled_total", "Watch", "")).isZero();
        }
        awaitOneCall("Watch", "Canceled", 1);
        requests.leader = 0;
        RawClient.ask(port, "POST /v3/lease/leases HTTP/1.1\r\nHost: localhost\r\nhasleader: true\r\n\r\n");
        awaitOneCall("LeaseLeases", "Unavailable", 0);
    }

    @Test
    void durationsHaveABoundAtEtcdsThresholdAndOmitTheWaitForALock() throws IOException {
        post("/v3/kv/put", putOfZeros(1));
        post("/v3/lock/lock", "{\"name\":\"bA==\"}");
        awaitOneCall("Lock", "OK", 1);
        assertThat(metric("handling_seconds_count", "Lock", "")).isZero();
        assertThat(metric("handling_seconds_count", "Put", "")).isOne();
        assertThat(ask("GET /metrics").body()).contains("grpc_type=\"unary\",le=\"0.15\"");
    }

    @Test
    void aForwardedCallCountsOnlyOnTheMemberThatWasAsked() throws IOException {
        try (TestPeer leader = new TestPeer(1, server)) {
            atFollower(leader.url(), follower -> assertThat(
                    RawClient.ask(follower, RawClient.request("POST /v3/lease/timetolive", "{\"ID\":5}")).status()).isEqualTo(200));
        }
        assertThat(metric("started_total", "LeaseTimeToLive", "")).isZero();
    }

    @Test
    void aRoleNameThatEtcdCannotStoreIsRejected() throws IOException {
        post("/v3/auth/role/add", "{\"name\":\"" + "r".repeat(32_768) + "\"}");
        assertThat(ask("POST /v3/auth/role/add", "{\"name\":\"" + "r".repeat(32_769) + "\"}").body()).contains("request is too large");
    }

    // requests that the leader serves

    private interface Asked {
        void ask(int follower) throws IOException;
    }

    /// Runs requests to a follower with an empty store; this test's server is its leader.
    private void atFollower(String leaderUrl, Asked asked) throws IOException {
        FakeRequests follower = new FakeRequests();
        follower.leaderUrl = leaderUrl;
        follower.connect(requests);
        try (ClientServer other = follower.port(2)) {
            asked.ask(FakeRequests.start(other));
        }
    }

    @Test
    void forwardedResponsesHaveTheHeaderOfTheMemberThatWasAsked() throws IOException {
        post("/v3/kv/put", "{\"key\":\"aw==\"}");
        post("/v3/lease/grant", "{\"ID\":\"5\",\"TTL\":\"60\"}");
        try (TestPeer leader = new TestPeer(1, server)) {
            atFollower(leader.url(), follower -> {
                String header = header(1).replace("\"member_id\":\"1\"", "\"member_id\":\"2\"");
                assertThat(RawClient.ask(follower, RawClient.request("POST /v3/lease/timetolive", "{\"ID\":\"5\"}")).body())
                        .isEqualTo("{" + header + ",\"ID\":\"5\",\"TTL\":\"60\",\"grantedTTL\":\"60\"}");
                try (RawClient client = new RawClient(follower)) {
                    client.send(RawClient.request("POST /v3/lease/keepalive", "{\"ID\":\"5\"}")).until("\r\n\r\n");
                    assertThat(client.chunk()).isEqualTo("{\"result\":{" + header + ",\"ID\":\"5\",\"TTL\":\"60\"}}\n");
                }
            });
        }
    }

    /// The Go client gives up a lease when it receives `no leader`, but repeats the request after other errors.
    @Test
    void aKeepAliveCanBeRepeatedWhenTheLeaderFailed() throws IOException {
        serve(new Times(LONG_TIMEOUTS.client(), 100, 100, 1));
        requests.leader = 2;
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("POST /v3/lease/keepalive", "{\"ID\":\"5\"}")).until("\r\n\r\n");
            assertThat(client.chunk()).contains("etcdserver: leader changed", "\"grpc_code\":14");
        }
    }

    @Test
    void aFollowerRetriesAMembershipChangeThatTheLeaderCannotAcceptYet() throws IOException {
        requests.changeFailure = ChangeRules.inProgress("another change is in progress");
        FakeRequests follower = new FakeRequests();

        try (TestPeer leader = new TestPeer(1, server);
                ClientServer other = follower.port(2);
                RawClient client = new RawClient(FakeRequests.start(other))) {
            follower.leaderUrl = leader.url();
            client.send(RawClient.request("POST /v3/cluster/member/remove", "{\"ID\":\"5\"}"));
            while (client.socket.getInputStream().available() == 0 && !Thread.currentThread().isInterrupted()) {
                follower.services.tick();
            }
            assertThat(client.response().body()).contains("etcdserver: request timed out");
        }
    }
}
