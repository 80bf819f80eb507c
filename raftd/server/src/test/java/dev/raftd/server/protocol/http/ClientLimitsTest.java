package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `/v1/limits`, and what limited clients receive in each protocol.
final class ClientLimitsTest extends UsersServerTest {
    private static final String TOO_MANY_REQUESTS = "8 etcdserver: too many requests";
    private static final String NO_SPACE = "8 etcdserver: mvcc: database space exceeded";

    private JsonNode set(String limit) throws IOException {
        RawClient.Response response = as(root, "PUT /v1/limits", limit);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return json(response).get("limits");
    }

    private static String problem(RawClient.Response response) throws IOException {
        return response.status() + " " + json(response).path("code").asText() + ": " + json(response).path("detail").asText();
    }

    @Test
    void aRateLimitsOneUserButNotItsLeaseRenewals() throws IOException {
        assertThat(v3(alice, "lease/grant", "{'ID':1,'TTL':60}")).isEqualTo(OK);
        set("{'client':'alice','rate':0}");

        RawClient.Response refused = as(alice, "PUT /v1/kv/app/a", "{'value':'v'}");
        assertThat(problem(refused)).isEqualTo("429 rate_limited: client \"alice\" is limited to 0 requests per second on each member");
        assertThat(refused.header("Retry-After")).isNotNull();
        assertThat(range("token", alice)).isEqualTo(TOO_MANY_REQUESTS);
        assertThat(v3(alice, "lease/grant", "{'TTL':60}")).isEqualTo(TOO_MANY_REQUESTS);
        assertThat(as(alice, "POST /v1/leases/1/keep-alive").status()).isEqualTo(200);
        assertThat(range("token", root)).isEqualTo(OK);

        assertThat(as(root, "DELETE /v1/limits?client=alice").body()).isEqualTo("{\"limits\":[]}");
        assertThat(range("token", alice)).isEqualTo(OK);
    }

    @Test
    void aLockCostsOneRequestAndCanAlwaysBeReleased() throws IOException {
        set("{'client':'alice','rate':1}");
        RawClient.Response locked = as(alice, "POST /v3/lock/lock", "{'name':'" + base64("app/lock") + "'}");
        assertThat(locked.status()).as(locked.body()).isEqualTo(200);

        set("{'client':'alice','rate':0}");
        assertThat(v3(alice, "lock/lock", "{'name':'" + base64("app/other") + "'}")).endsWith("etcdserver: too many requests");
        assertThat(v3(alice, "lock/unlock", "{'key':'" + json(locked).get("key").asText() + "'}")).isEqualTo(OK);
        assertThat(json(as(root, "GET /v1/kv?prefix=app/")).get("kvs")).isEmpty();
    }

    @Test
    void rootCanRemoveItsOwnLimit() throws IOException {
        set("{'client':'root','rate':0,'watches':0,'bytes':0}");
        assertThat(range("token", root)).isEqualTo(TOO_MANY_REQUESTS);
        assertThat(json(as(root, "GET /v1/limits")).get("limits")).hasSize(1);
        assertThat(as(root, "DELETE /v1/limits?client=root").status()).isEqualTo(200);
        assertThat(problem(as(root, "DELETE /v1/limits?client=root"))).isEqualTo("404 limit_not_found: client \"root\" has no limit");
    }

    @Test
    void aUserWithoutThePermissionLearnsNothingOfALimit() throws IOException {
        set("{'prefix':'app/','rate':0,'watches':0}");
        assertThat(range("token", guest)).isEqualTo(DENIED);
        assertThat(as(guest, "PUT /v1/kv/app/a", "{'value':'v'}").status()).isEqualTo(403);
        assertThat(as(guest, "GET /v1/watch?key=app/a").status()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"prefix, app/", "client, alice"})
    void aQuotaRefusesGrowthWithEtcdsError(String kind, String name) throws IOException {
        set("{'" + kind + "':'" + name + "','bytes':1500}");
        String value = "v".repeat(1_000);
        assertThat(as(alice, "PUT /v1/kv/app/a", "{'value':'" + value + "'}").status()).isEqualTo(200);

        assertThat(problem(as(alice, "PUT /v1/kv/app/b", "{'value':'" + value + "'}")))
                .startsWith("507 quota_exceeded: " + kind + " \"" + name + "\"").contains("1500 bytes");
        String put = "{'key':'" + base64("app/b") + "','value':'" + base64(value) + "'}";
        assertThat(v3(alice, "kv/put", put)).isEqualTo(NO_SPACE);
        assertThat(as(alice, "DELETE /v1/kv/app/a").status()).isEqualTo(200);
        assertThat(v3(alice, "kv/put", put)).isEqualTo(OK);
    }

    @Test
    void aRefusalShowsSizesOnlyToAUserWhoMayReadThem() throws IOException {
        String value = "{'value':'" + "v".repeat(1_000) + "'}";
        grant("WRITE", "in/", "in0");
        grant("READ", "in/b", "in/c");
        set("{'prefix':'in/','bytes':1500}");
        assertThat(as(root, "PUT /v1/kv/in/a", value).status()).isEqualTo(200);

        assertThat(problem(as(root, "PUT /v1/kv/in/b", value))).contains("is limited to 1500 bytes and has 1092");
        String hidden = "507 quota_exceeded: prefix \"in/\" has a quota, and the write does not fit";
        assertThat(problem(as(alice, "PUT /v1/kv/in/b", value))).isEqualTo(hidden);
        assertThat(problem(as(alice, "POST /v1/txn", "{'then':[" + value.replace("{", "{'put':'in/b',") + "]}"))).isEqualTo(hidden);

        set("{'client':'alice','bytes':0}");
        assertThat(problem(as(alice, "PUT /v1/kv/in/a", value.replace("vv", "vvv")))).endsWith(
                "\"alice\" may add 0 bytes per hour through each member, so the write does not fit; the hour ends in 60 min");
    }

    @Test
    void aLimitEndsAndRefusesWatches() throws IOException {
        try (WatchCall call = new WatchCall("token", alice)) {
            assertThat(call.create("app/a", "").getCanceled()).isFalse();
            assertThat(call.create("app/b", "").getCanceled()).isFalse();
            set("{'client':'alice','watches':1}");

            assertThat(problem(as(alice, "GET /v1/watch?key=app/c")))
                    .isEqualTo("429 too_many_watches: client \"alice\" is limited to 1 watches on each member");
            EtcdApi.WatchResponse ended = call.next();
            assertThat(ended.getCanceled()).isTrue();
            assertThat(ended.getCancelReason()).startsWith("etcdserver: too many requests; client \"alice\" is limited to 1 watches");
            assertThat(call.create("app/c", "").getCancelReason()).isEqualTo(ended.getCancelReason());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'rate':1}                            | a limit needs either a client or a prefix
            {'client':'a','prefix':'b','rate':1}  | a limit needs either a client or a prefix
            {'prefix':'b','agent':'c','rate':1}   | an agent needs a client instead of a prefix
            {'client':'','rate':1}                | the client has 0 characters; it must have 1 to 100
            {'client':'a'}                        | a limit needs at least one of rate, watches and bytes
            {'client':'a','bytes':-1}             | bytes is -1; it must be 0 or more
            """)
    void anInvalidLimitIsRejected(String body, String detail) throws IOException {
        assertThat(problem(as(root, "PUT /v1/limits", body))).isEqualTo("400 invalid_argument: " + detail);
    }
}
