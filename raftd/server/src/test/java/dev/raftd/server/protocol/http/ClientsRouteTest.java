package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ClientsResponse;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class ClientsRouteTest extends UsersServerTest {
    private static final String AGENT = "tool/1";
    private static final ClientId ALICE = new ClientId("alice", AGENT);

    private RawClient.Response send(String token, String agent, String methodAndTarget, String body) throws IOException {
        return RawClient.ask(port, withHeader(request(token, methodAndTarget, body), "User-Agent", agent));
    }

    private int put(String token, String keyAndQuery) throws IOException {
        return send(token, AGENT, "PUT /v1/kv/" + keyAndQuery, "{'value':'0123456789'}").status();
    }

    private ClientsResponse clients(String token) throws IOException {
        return ApiJson.strict().readValue(as(token, "GET /v1/clients?window=hour").body(), ClientsResponse.class);
    }

    private ClientLoad row(ClientId client) throws IOException {
        return clients(root).clients().stream().filter(row -> row.client().equals(client)).findFirst().orElseThrow();
    }

    @Test
    void everyKindOfRequestIsCountedOnce() throws IOException {
        assertThat(put(alice, "app/a")).isEqualTo(200);
        assertThat(put(alice, "app/a?ifRevision=0")).isEqualTo(409);
        assertThat(put(alice, "secret/a")).isEqualTo(403);
        assertThat(send(alice, AGENT, "GET /v1/kv/app/a", "").status()).isEqualTo(200);
        assertThat(send(alice, AGENT, "POST /v3/kv/range", "{'key':'" + base64("app/a") + "'}").status()).isEqualTo(200);
        assertThat(send(alice, AGENT, "POST /v1/leases", "{'ttlSeconds':60}").status()).isEqualTo(200);

        ClientLoad row = row(ALICE);
        assertThat(row.load().requests()).isEqualTo(6);
        assertThat(row.load().writes()).isEqualTo(4);
        assertThat(row.load().errors()).isEqualTo(1);
        assertThat(row.load().failedCompares()).isEqualTo(1);
        assertThat(row.load().leases()).isEqualTo(1);
        assertThat(row.load().readBytes()).isBetween(30L, 35L);
        assertThat(row.lastError()).isEqualTo("permission_denied");
        assertThat(row.prefix()).isEqualTo(Bytes.utf8("app/"));
        assertThat(clients(root).hotKeys()).singleElement().satisfies(key -> assertThat(key.key()).isEqualTo(Bytes.utf8("app/a")));
    }

    @Test
    void largeResponseIsCountedWithItsSize() throws IOException {
        assertThat(as(root, "PUT /v1/kv/app/big", "{'value':'" + "v".repeat(300_000) + "'}").status()).isEqualTo(200);
        assertThat(send(alice, AGENT, "GET /v1/kv?prefix=app/", "").status()).isEqualTo(200);
        assertThat(row(ALICE).load().readBytes()).isBetween(300_000L, 301_000L);
    }

    @Test
    void sortedRangeIsCountedWithAllItsKeys() throws IOException {
        for (int batch = 0; batch < 12; batch++) {
            String puts = IntStream.range(100 * batch, 100 * batch + 100).mapToObj(i -> "{'put':'app/n" + i + "','value':''}")
                    .collect(Collectors.joining(","));
            assertThat(as(root, "POST /v1/txn", "{'then':[" + puts + "]}").status()).isEqualTo(200);
        }
        String range = "{'key':'" + base64("app/n") + "','range_end':'" + base64("app/o") + "','limit':1";
        assertThat(send(alice, AGENT, "POST /v3/kv/range", range + "}").status()).isEqualTo(200);
        assertThat(row(ALICE).load().scannedKeys()).isZero();
        assertThat(send(alice, AGENT, "POST /v3/kv/range", range + ",'sort_target':'MOD','sort_order':'DESCEND'}").status()).isEqualTo(200);
        assertThat(row(ALICE).load().scannedKeys()).isEqualTo(1_200);
    }

    @Test
    void callerWithoutALoginIsCountedByItsAddress() throws IOException {
        assertThat(put(basic("alice", "wrong"), "app/a")).isEqualTo(401);
        assertThat(row(new ClientId("127.0.0.1", AGENT)).lastError()).isEqualTo("unauthenticated");
    }

    @Test
    void openWatchIsCounted() throws IOException {
        try (WatchCall watch = new WatchCall("token", alice, "user-agent", AGENT)) {
            assertThat(watch.create("app/", "app0").getCreated()).isTrue();
            assertThat(row(ALICE).openWatches()).isEqualTo(1);
            assertThat(row(ALICE).watchedPrefix()).isEqualTo(Bytes.utf8("app/"));
        }
    }

    @Test
    void userSeesOnlyThePrefixesThatItMayRead() throws IOException {
        put(alice, "app/a");
        put(root, "secret/a");
        put(root, "secret/a?ifRevision=0");
        for (String target : new String[]{"/v1/clients", "/v1/why"}) {
            assertThat(as(root, "GET " + target).body()).contains("secret/", "app/");
            assertThat(as(alice, "GET " + target).body()).contains("app/").doesNotContain("secret");
            assertThat(as(guest, "GET " + target).body()).contains("alice").doesNotContain("secret", "app/");
        }
        assertThat(clients(alice).partial()).isTrue();
        assertThat(clients(root).partial()).isFalse();
        assertThat(as(root, "GET /v1/why?keys=false").body()).doesNotContain("secret", "app/");
        assertThat(as(null, "GET /metrics").body()).doesNotContain("secret", "alice");
    }

    @Test
    void userAgentIsShortAndPrintable() throws IOException {
        send(alice, "a\tb" + "x".repeat(500), "GET /v1/kv/app/a", "");
        assertThat(row(new ClientId("alice", "a?b" + "x".repeat(97))).load().requests()).isEqualTo(1);
    }

    @Test
    void authorsAreThoseWhoChangedTheKey() throws IOException {
        put(alice, "app/a");
        put(root, "app/b");
        put(root, "app/a?ifRevision=0");
        send(root, "", "DELETE /v1/kv?prefix=app/", "");
        ChangeAuthors authors = ApiJson.strict().readValue(as(alice, "GET /v1/authors?key=app/a").body(), ChangeAuthors.class);
        assertThat(authors.changes()).extracting(ChangeAuthors.ChangeAuthor::client).containsExactly(ALICE, new ClientId("root", ""));
        assertThat(as(guest, "GET /v1/authors?key=app/a").status()).isEqualTo(403);
    }

    @Test
    void aUserLearnsOnlyTheAuthorsOfRevisionsThatChangedItsKeys() throws IOException {
        put(alice, "app/a");
        put(root, "secret");
        put(root, "app/b");
        String query = "GET /v1/authors?prefix=app/&revisions=2,3,4";
        assertThat(revisions(as(alice, query))).containsExactly(2L, 4L);
        send(root, "", "POST /v1/compact", "{\"revision\":3}");
        assertThat(revisions(as(alice, query))).containsExactly(4L);
        assertThat(revisions(as(root, query))).containsExactly(2L, 3L, 4L);
        assertThat(as(guest, query).status()).isEqualTo(403);
        assertThat(as(root, query + ",x").body()).contains("numbers with commas");
    }

    private static List<Long> revisions(RawClient.Response response) throws IOException {
        return ApiJson.strict().readValue(response.body(), ChangeAuthors.class).changes().stream().map(ChangeAuthors.ChangeAuthor::revision)
                .toList();
    }

    @Test
    void unknownWindowIsNamed() throws IOException {
        assertThat(as(root, "GET /v1/clients?window=day").body()).contains("day", "minute or hour");
    }
}
