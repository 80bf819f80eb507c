package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.HttpConfig.ClientTimeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Old revisions, transactions, leases and watches of the `/v1` API.
final class StoreApiTest extends ServerTest {
    private void put(String key, String value) throws IOException {
        assertThat(ask("PUT /v1/kv/" + key, "{\"value\":\"" + value + "\"}").status()).isEqualTo(200);
    }

    @Test
    void oldRevisionsCanBeReadUntilTheyAreCompacted() throws IOException {
        put("a", "1");
        put("a", "2");
        assertThat(ask("GET /v1/kv/a?revision=2").body()).contains("\"value\":\"1\"");
        assertThat(ask("GET /v1/kv/a?revision=9").body()).contains("revision_in_future").contains("to 3");
        assertThat(ask("GET /v1/history?key=a").body()).contains("\"value\":\"1\"").contains("\"value\":\"2\"");
        assertThat(ask("POST /v1/compact", "{\"revision\":3}").status()).isEqualTo(200);
        assertThat(ask("GET /v1/kv/a?revision=2").body()).contains("revision_compacted");
        assertThat(ask("POST /v1/compact", "{\"revision\":3}").status()).isEqualTo(410);
    }

    @Test
    void aTransactionRunsOneOfItsBranches() throws IOException {
        String create = """
                {"if":[{"key":"k","exists":false}],"then":[{"put":"k","value":"1"},{"put":"l","value":"1"}],"else":[{"get":"k"}]}""";
        assertThat(ask("POST /v1/txn", create).body()).contains("\"succeeded\":true").contains("\"revision\":2");
        assertThat(ask("POST /v1/txn", create).body()).contains("\"succeeded\":false").contains("\"value\":\"1\"")
                .contains("\"revision\":2");
        assertThat(ask("DELETE /v1/kv?prefix=").body()).contains("\"deleted\":2");
    }

    @Test
    void theSizeLimitOfATransactionAppliesToItsDecodedKeysAndValues() throws IOException {
        String put = "{\"then\":[{\"put\":\"k\",\"value\":{\"base64\":\"%s\"}}]}";
        assertThat(ask("POST /v1/txn", put.replace("%s", "eHh4".repeat(500_000))).body()).contains("\"succeeded\":true");
        assertThat(ask("POST /v1/txn", put.replace("%s", "eHh4".repeat(530_000))).body()).contains("body_too_large",
                "the request has 1590007 bytes; the limit is 1572864");
    }

    @Test
    void malformedTransactionsAreRejectedWithTheReason() throws IOException {
        assertThat(ask("POST /v1/txn", "{\"then\":[{\"put\":\"k\"}]}").body()).contains("a step is incomplete");
        assertThat(ask("POST /v1/txn", "{\"if\":[{\"key\":\"k\"}]}").body()).contains("a condition is incomplete");
        assertThat(ask("POST /v1/txn", "{\"then\":[{\"put\":\"k\",\"value\":\"1\"},{\"put\":\"k\",\"value\":\"2\"}]}").body())
                .contains("changes a key more than once");
    }

    @Test
    void keysCanBeAttachedToLeases() throws IOException {
        assertThat(ask("POST /v1/leases", "{\"ttlSeconds\":30,\"id\":\"2a\"}").body()).contains("\"id\":\"2a\"");
        assertThat(ask("POST /v1/leases", "{\"ttlSeconds\":30,\"id\":\"2a\"}").body()).contains("lease_exists");
        assertThat(ask("POST /v1/leases", "{\"ttlSeconds\":1}").body()).as("the minimum").contains("\"ttlSeconds\":2");
        assertThat(ask("POST /v1/leases", "{\"ttlSeconds\":0}").body()).contains("ttlSeconds is 0; it must be a number from 1");
        assertThat(ask("PUT /v1/kv/a?lease=2a", "{\"value\":\"1\"}").status()).isEqualTo(200);
        assertThat(ask("PUT /v1/kv/a?lease=2b", "{\"value\":\"1\"}").body()).contains("lease_not_found");
        assertThat(ask("GET /v1/leases").body()).contains("\"id\":\"2a\"");
        assertThat(ask("DELETE /v1/leases/2a").status()).isEqualTo(200);
        assertThat(ask("GET /v1/kv/a").status()).isEqualTo(404);
        assertThat(ask("DELETE /v1/leases/xyz").body()).contains("is invalid; it must be 1 to 16 hexadecimal digits");
    }

    private String grantBatch(String leases) throws IOException {
        return ask("POST /v1/leases/batch", "{\"leases\":" + leases.replace('\'', '"') + "}").body();
    }

    @Test
    void aBatchGrantsTheLeasesThatAreMissingAndNamesThoseThatFailed() throws IOException {
        String tooLong = "{'id':'c','ttlSeconds':9000000001}";
        assertThat(grantBatch("[{'id':'a','ttlSeconds':300}]")).contains("{\"failed\":[]}");
        assertThat(grantBatch("[{'id':'a','ttlSeconds':900},{'id':'b','ttlSeconds':600}," + tooLong + "]"))
                .contains("{\"failed\":[\"c\"]}");
        assertThat(grantBatch("[" + tooLong + "]")).contains("invalid_argument", "ttlSeconds is 9000000001");
        assertThat(ask("GET /v1/leases").body())
                .contains("[{\"id\":\"a\",\"ttlSeconds\":300},{\"id\":\"b\",\"ttlSeconds\":600}]");
    }

    @Test
    void anInvalidBatchGrantsNoLease() throws IOException {
        String valid = "{'id':'a','ttlSeconds':300}";
        for (String leases : List.of("null", "[]", "[" + valid + ",null]", "[" + valid + ",{'id':null,'ttlSeconds':5}]",
                "[" + valid + ",{'id':'b','ttlSeconds':0}]", "[" + (valid + ",").repeat(1_000) + valid + "]")) {
            assertThat(grantBatch(leases)).contains("invalid_argument");
        }
        assertThat(ask("GET /v1/leases").body()).contains("\"leases\":[]");
    }

    @Test
    void aWatchReportsChangesAfterARevision() throws IOException {
        put("a", "1");
        put("b", "1");
        put("a", "2");
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/watch?key=a&after=1&previous=true", ""));
            assertThat(client.until("\r\n\r\n")).contains("application/x-ndjson");
            assertThat(client.chunk()).as("a client that loses the connection here continues after revision 1")
                    .isEqualTo("{\"revision\":1,\"changes\":[]}\n");
            assertThat(client.chunk()).contains("\"value\":\"1\",\"revision\":2").contains("\"value\":\"2\",\"revision\":4")
                    .contains("\"previous\":\"1\"");
        }
        assertThat(ask("GET /v1/watch").body()).contains("either key or prefix");
    }

    /// The first message with changes of a watch that starts at the first revision.
    private String firstChanges(String query) throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/watch?after=1&" + query, ""));
            assertThat(client.until("\r\n\r\n")).contains("application/x-ndjson");
            assertThat(client.chunk()).isEqualTo("{\"revision\":1,\"changes\":[]}\n");
            return client.chunk();
        }
    }

    @Test
    void aWatchOnARangeIncludesItsKeyAndExcludesItsEnd() throws IOException {
        for (String key : List.of("k1", "k2", "k3", "k4")) {
            put(key, "v");
        }
        assertThat(firstChanges("key=k2&end=k4")).contains("k2", "k3").doesNotContain("k1", "k4");
        assertThat(firstChanges("key=k2&end=")).contains("k2", "k3", "k4").doesNotContain("k1");
    }

    @Test
    void aWatchFilterOmitsPutsOrDeletes() throws IOException {
        put("a", "red");
        assertThat(ask("DELETE /v1/kv/a").status()).isEqualTo(200);
        assertThat(firstChanges("key=a")).containsSubsequence("\"key\"", "red", "\"key\"");
        assertThat(firstChanges("key=a&filter=noput")).containsOnlyOnce("\"key\"").doesNotContain("red");
        assertThat(firstChanges("key=a&filter=nodelete")).containsOnlyOnce("\"key\"").contains("red");
    }

    @Test
    void invalidWatchRangesAndFiltersAreRejectedWithTheReason() throws IOException {
        assertThat(ask("GET /v1/watch?end=b").body()).contains("parameter end needs key");
        assertThat(ask("GET /v1/watch?prefix=a&end=b").body()).contains("parameter end needs key");
        assertThat(ask("GET /v1/watch?key=b&end=a").body()).contains("it must be greater than key");
        assertThat(ask("GET /v1/watch?key=b&end=b").body()).contains("it must be greater than key");
        assertThat(ask("GET /v1/watch?key=a&filter=puts").body()).contains("it must be noput or nodelete");
    }

    @Test
    void aWatchAfterTheLargestRevisionIsRejected() throws IOException {
        RawClient.Response response = ask("GET /v1/watch?key=a&after=" + Long.MAX_VALUE);
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body()).contains("a number from 0 to " + (Long.MAX_VALUE - 1));
    }

    @Test
    void aReconnectingBrowserContinuesAfterItsLastEvent() throws IOException {
        put("a", "1");
        put("a", "2");
        put("a", "3");
        try (RawClient client = new RawClient(port)) {
            client.send("GET /v1/watch?key=a&after=1 HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\nLast-Event-ID: 3\r\n\r\n");
            assertThat(client.until("\r\n\r\n")).contains("text/event-stream");
            assertThat(client.chunk()).isEqualTo("id: 3\ndata: {\"revision\":3,\"changes\":[]}\n\n");
            assertThat(client.chunk()).startsWith("id: 4\ndata: ").contains("\"value\":\"3\"").doesNotContain("\"value\":\"2\"");
        }
    }

    @Test
    void theFinalEventOfAWatchDoesNotChangeTheBrowsersPosition() throws IOException {
        put("a", "1");
        put("a", "2");
        assertThat(ask("POST /v1/compact", "{\"revision\":3}").status()).isEqualTo(200);
        try (RawClient client = new RawClient(port)) {
            client.send("GET /v1/watch?key=a&after=1 HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n");
            client.until("\r\n\r\n");
            assertThat(client.chunk()).startsWith("id: 1\n");
            assertThat(client.chunk()).isEqualTo("data: {\"revision\":3,\"changes\":[],\"compacted\":3}\n\n");
        }
    }

    @Test
    void anIdleWatchReportsItsProgress() throws IOException {
        serve(new HttpConfig.Times(new ClientTimeouts(RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS, 600, RawClient.WAIT_MILLIS),
                RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS, 1));
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/watch?key=a", ""));
            client.until("\r\n\r\n");
            assertThat(client.chunk()).isEqualTo("{\"revision\":1,\"changes\":[]}\n");
            put("other", "1");
            String progress = client.chunk();
            while (progress.equals("{\"revision\":1,\"changes\":[]}\n")) {
                progress = client.chunk();
            }
            assertThat(progress).isEqualTo("{\"revision\":2,\"changes\":[]}\n");
        }
    }

    @Test
    void watchesEndWhenTheMemberHasNoLeader() throws IOException {
        serve(new HttpConfig.Times(new ClientTimeouts(RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS, 600, RawClient.WAIT_MILLIS),
                RawClient.WAIT_MILLIS, RawClient.WAIT_MILLIS, 1));
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/watch?key=a", ""));
            client.until("\r\n\r\n");
            requests.leader = 0;
            assertThat(client.rest()).as("the stream ends").endsWith("\r\n0\r\n\r\n");
        }
        assertThat(ask("GET /v1/watch?key=a").body()).contains("no_leader");
    }

    @Test
    void valuesCanBeSentAndReadAsRawBytes() throws IOException {
        String head = "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/octet-stream\r\nContent-Length: 3\r\n\r\n";
        byte[] request = Arrays.copyOf(head.getBytes(StandardCharsets.US_ASCII), head.length() + 3);
        request[head.length() + 1] = (byte) 0xff;
        request[head.length() + 2] = '\n';
        try (RawClient client = new RawClient(port)) {
            assertThat(client.send(request).response().status()).isEqualTo(200);
        }
        assertThat(ask("GET /v1/kv/a").body()).contains("{\"base64\":\"AP8K\"}");
        put("b", "text");
        RawClient.Response raw = ask("GET /v1/kv/b?raw");
        assertThat(raw.body()).isEqualTo("text");
        assertThat(raw.header("Content-Type")).isEqualTo("application/octet-stream");
        assertThat(raw.header("Raftd-Mod-Revision")).isEqualTo("3");
        assertThat(ask("GET /v1/kv/none?raw").body()).contains("key_not_found");
        String typeless = "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\n1";
        assertThat(RawClient.ask(port, typeless).body()).contains("it must be application/json or application/octet-stream");
    }

    @Test
    void rangesSupportOldRevisionsKeysOnlyAndCounts() throws IOException {
        put("a/1", "1");
        put("a/2", "2");
        assertThat(ask("DELETE /v1/kv/a%2F1").status()).isEqualTo(200);
        assertThat(ask("GET /v1/kv?prefix=a/&count").body()).isEqualTo("{\"revision\":4,\"count\":1}");
        assertThat(ask("GET /v1/kv?prefix=a/&count&revision=3").body()).isEqualTo("{\"revision\":3,\"count\":2}");
        assertThat(ask("GET /v1/kv?prefix=a/&keysOnly&revision=3").body()).contains("\"revision\":3", "a/1", "a/2", "\"value\":\"\"")
                .doesNotContain("\"value\":\"2\"");
        String page = ask("GET /v1/kv?prefix=a/&limit=1&revision=3").body();
        String next = page.replaceAll("(?s).*\"next\":\"([^\"]+)\".*", "$1");
        assertThat(ask("GET /v1/kv?prefix=a/&limit=1&revision=3&page=" + next).body()).contains("a/2", "\"next\":null");
        assertThat(ask("GET /v1/kv?revision=9").body()).contains("revision_in_future");
    }

    @Test
    void conditionsSupportRelations() throws IOException {
        put("k", "1");
        put("k", "2");
        for (String condition : List.of("\"version\":1,\"relation\":\">\"", "\"createRevision\":2", "\"modRevision\":9,\"relation\":\"<\"",
                "\"value\":\"1\",\"relation\":\"!=\"", "\"lease\":\"0\"", "\"value\":\"2\",\"relation\":\"=\"")) {
            assertThat(ask("POST /v1/txn", "{\"if\":[{\"key\":\"k\"," + condition + "}]}").body()).as(condition)
                    .contains("\"succeeded\":true");
        }
        assertThat(ask("POST /v1/txn", "{\"if\":[{\"key\":\"k\",\"version\":1,\"relation\":\"~\"}]}").body())
                .contains("it must be one of =, !=, < and >");
    }

    @Test
    void transactionsCanBeNested() throws IOException {
        put("a", "1");
        String change = "{\"txn\":{\"if\":[{\"key\":\"%s\",\"value\":\"1\"}],\"else\":[{\"put\":\"%s\",\"value\":\"1\"}]}}";
        String body = "{\"then\":[" + change.replace("%s", "a") + "," + change.replace("%s", "b") + "]}";
        assertThat(ask("POST /v1/txn", body).body()).isEqualTo("{\"revision\":3,\"succeeded\":true,\"results\":["
                + "{\"txn\":{\"succeeded\":true,\"results\":[]}},{\"txn\":{\"succeeded\":false,\"results\":[{}]}}]}");
        assertThat(ask("POST /v1/txn", body).body()).as("nothing left to change").startsWith("{\"revision\":3,");
    }

    @Test
    void aTransactionRepeatedWithItsKeyIsAppliedOnce() throws IOException {
        String body = "{\"then\":[{\"put\":\"k\",\"value\":\"1\"}]}";
        String request = RawClient.request("POST /v1/txn", body).replace("Host:", "Idempotency-Key: once\r\nHost:");
        assertThat(RawClient.ask(port, request).body()).contains("\"revision\":2");
        assertThat(RawClient.ask(port, request).body()).contains("\"revision\":2");
        assertThat(ask("GET /v1/kv/k").body()).contains("\"version\":1");
    }

    @Test
    void aWatchWithAnInvalidFlagIsRejectedBeforeItStarts() throws IOException {
        assertThat(ask("GET /v1/watch?key=a&previous=maybe").status()).isEqualTo(400);
    }
}
