package dev.raftd.server.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.Alarm;
import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.GetResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.Write;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiTest extends ServerTest {
    private static final ObjectMapper JSON = ApiJson.strict();

    private Problem problem(RawClient.Response response) throws IOException {
        assertThat(response.header("Content-Type")).isEqualTo(Problem.MEDIA_TYPE);
        Problem problem = ApiJson.lenient().readValue(response.body(), Problem.class);
        assertThat(problem.status()).isEqualTo(response.status());
        assertThat(problem.requestId()).isEqualTo(response.header("Request-Id"));
        return problem;
    }

    @Test
    void aKeyCanBePutReadAndDeleted() throws Exception {
        RawClient.Response put = ask("PUT /v1/kv/a", "{\"value\":\"one\"}");
        assertThat(put.status()).isEqualTo(200);
        assertThat(put.header("Content-Type")).isEqualTo("application/json");
        assertThat(put.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(JSON.readValue(put.body(), WriteResponse.class)).isEqualTo(new WriteResponse(1, 1, 2, false));

        GetResponse got = JSON.readValue(ask("GET /v1/kv/a").body(), GetResponse.class);
        assertThat(got).isEqualTo(new GetResponse(1, 2, new KeyValue(Bytes.utf8("a"), Bytes.utf8("one"), 2, 2, 1, 0)));

        assertThat(JSON.readValue(ask("DELETE /v1/kv/a").body(), WriteResponse.class)).isEqualTo(new WriteResponse(2, 1, 3, true));
        RawClient.Response missing = ask("GET /v1/kv/a");
        assertThat(missing.status()).isEqualTo(404);
        assertThat(problem(missing).code()).isEqualTo("key_not_found");
        assertThat(problem(missing).outcome()).isNull();
    }

    @Test
    void keysAndValuesMayContainAnyBytes() throws Exception {
        RawClient.Response put = ask("PUT /v1/kv/a%2Fb/c%00%ff+", "{\"value\":{\"base64\":\"/wA=\"}}");
        assertThat(put.body()).contains("\"revision\":2");
        KeyValue kv = requests.view().get(Bytes.of(new byte[]{'a', '/', 'b', '/', 'c', 0, -1, '+'}));
        assertThat(kv).isNotNull();
        assertThat(kv.value().array()).containsExactly(-1, 0);
        assertThat(ask("GET /v1/kv/a/b%2fc%00%FF%2B").body()).contains("\"value\":{\"base64\":\"/wA=\"}");
    }

    @Test
    void aWriteRepeatedInASessionIsAppliedOnce() throws Exception {
        assertThat(ask("POST /v1/sessions").body()).isEqualTo("{\"session\":1}");
        String put = "PUT /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 13\r\nRaftd-Session: ";
        String first = RawClient.ask(port, put + "1/1\r\n\r\n{\"value\":\"1\"}").body();
        assertThat(first).contains("\"index\":2,");
        assertThat(RawClient.ask(port, put + "1/1\r\n\r\n{\"value\":\"1\"}").body()).isEqualTo(first);
        assertThat(problem(RawClient.ask(port, put + "9/1\r\n\r\n{\"value\":\"1\"}")).code()).isEqualTo("session_expired");
        assertThat(problem(RawClient.ask(port, put + "1/0\r\n\r\n{\"value\":\"1\"}")).detail()).contains("must be SESSION/SEQUENCE");
    }

    @Test
    void requestParametersReachTheMember() throws Exception {
        ask("PUT /v1/kv/a?ifRevision=0", "{\"value\":\"1\"}");
        RawClient.Response refused = ask("PUT /v1/kv/a?ifRevision=0", "{\"value\":\"2\"}");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(problem(refused).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(ask("DELETE /v1/kv/a?ifRevision=2").status()).isEqualTo(200);
        ask("GET /v1/kv/a?serializable=true");
        RawClient.ask(port, "DELETE /v1/kv/a HTTP/1.1\r\nHost: localhost\r\nIdempotency-Key: k1\r\n\r\n");
        assertThat(requests.calls).containsExactly("write null", "write null", "write null", "read true", "write k1");
    }

    @Test
    void rangesAreReturnedInPages() throws Exception {
        for (int i = 0; i < 5; i++) {
            ask("PUT /v1/kv/p%2F" + i, "{\"value\":\"" + i + "\"}");
        }
        ask("PUT /v1/kv/q", "{\"value\":\"q\"}");
        assertThat(pages("prefix=p%2F&limit=2")).containsExactly(List.of("p/0", "p/1"), List.of("p/2", "p/3"), List.of("p/4"));
        assertThat(pages("serializable=true&limit=3")).containsExactly(List.of("p/0", "p/1", "p/2"), List.of("p/3", "p/4", "q"));
        assertThat(pages("prefix=x")).containsExactly(List.of());
    }

    /// Percent-encoding triples the length of these keys.
    @Test
    void theLongestKeysArePaged() throws Exception {
        String longest = "%FF".repeat(4_095);
        for (String last : List.of("%00", "%2F", "a")) {
            assertThat(ask("PUT /v1/kv/" + longest + last, "{\"value\":\"1\"}").status()).isEqualTo(200);
        }
        assertThat(pages("limit=1")).hasSize(3);
        assertThat(pages("limit=1&prefix=" + longest)).hasSize(3);
    }

    /// Clients of etcd's API can write keys that do not fit into the URL of the next page.
    @Test
    void keysLongerThanAUrlArePaged() throws Exception {
        Bytes longest = Bytes.utf8("k".repeat(100_000));
        for (String end : List.of("", "1", "2", "3")) {
            requests.write(Write.put(Bytes.utf8(longest + end), Bytes.EMPTY), null, result -> {});
        }
        ask("PUT /v1/kv/l", "{\"value\":\"1\"}");
        assertThat(pages("limit=1")).containsExactly(List.of(longest.toString()), List.of(longest + "1"), List.of(longest + "2"),
                List.of(longest + "3"), List.of("l"));
        RangeResponse second = JSON.readValue(ask("GET /v1/kv?limit=2").body(), RangeResponse.class);
        ask("PUT /v1/kv/" + "k".repeat(10_000), "{\"value\":\"new\"}");
        assertThat(ask("GET /v1/kv?limit=1&page=" + second.next()).body()).as("a new key does not shift the next page")
                .contains("kkk2\"");
        assertThat(ask("GET /v1/kv?page=a.1").body()).contains("from the previous page");
    }

    /// The keys of each page, up to the last one.
    private List<List<String>> pages(String query) throws IOException {
        List<List<String>> pages = new ArrayList<>();
        String next = "";
        do {
            RangeResponse page = JSON.readValue(ask("GET /v1/kv?" + query + next).body(), RangeResponse.class);
            pages.add(page.kvs().stream().map(kv -> kv.key().toString()).toList());
            next = page.next() == null ? null : "&page=" + page.next();
        } while (next != null);
        return pages;
    }

    @Test
    void thePageAfterALongKeyIsReadAtTheRevisionOfItsToken() throws Exception {
        ask("PUT /v1/kv/" + "k".repeat(2_000), "{\"value\":\"1\"}");
        ask("PUT /v1/kv/l", "{\"value\":\"old\"}");
        RangeResponse first = JSON.readValue(ask("GET /v1/kv?limit=1").body(), RangeResponse.class);
        ask("PUT /v1/kv/l", "{\"value\":\"new\"}");
        RangeResponse second = JSON.readValue(ask("GET /v1/kv?page=" + first.next()).body(), RangeResponse.class);
        assertThat(second.revision()).isEqualTo(first.revision());
        assertThat(second.kvs()).extracting(kv -> kv.value().toString()).containsExactly("old");
    }

    @Test
    void aPageIsLimitedInBytes() throws Exception {
        String value = "{\"value\":\"" + "x".repeat(1 << 20) + "\"}";
        for (int i = 0; i < 6; i++) {
            assertThat(ask("PUT /v1/kv/" + i, value).status()).isEqualTo(200);
        }
        RangeResponse page = JSON.readValue(ask("GET /v1/kv").body(), RangeResponse.class);
        assertThat(page.kvs()).hasSize(3);
        assertThat(page.next()).isNotNull();
    }

    @Test
    void membersCanBeListedAndChanged() throws Exception {
        assertThat(ask("GET /v1/members").body()).isEqualTo(JSON.writeValueAsString(FakeRequests.MEMBERS));
        assertThat(ask("POST /v1/members", "{\"id\":4,\"peerUrl\":\"http://10.0.0.4:2380\",\"learner\":true}").status()).isEqualTo(200);
        assertThat(ask("POST /v1/members/4/promote").status()).isEqualTo(200);
        assertThat(ask("DELETE /v1/members/9223372036854775807").status()).isEqualTo(200);
        assertThat(ask("POST /v1/transfer", "{\"to\":2}").body()).isEqualTo("{\"leader\":2,\"term\":4}");
        assertThat(requests.calls).containsExactly("members", "add member 4 at http://10.0.0.4:2380 as a learner", "promote member 4",
                "remove member 9223372036854775807",
                "transfer 2");
    }

    @Test
    void membershipChangesCanBeForcedAndPreviewed() throws Exception {
        String add = "{\"id\":4,\"peerUrl\":\"http://10.0.0.4:2380\",\"learner\":false}";
        String replace = "{\"id\":4,\"peerUrl\":\"http://10.0.0.4:2380\"}";
        assertThat(ask("POST /v1/members?force=true", add).status()).isEqualTo(200);
        assertThat(ask("POST /v1/members/3/replace", replace).status()).isEqualTo(200);
        assertThat(ask("DELETE /v1/members/2?force=true&dryRun=false").status()).isEqualTo(200);
        ChangePreview preview = JSON.readValue(ask("DELETE /v1/members/2?dryRun=true").body(), ChangePreview.class);
        assertThat(preview.change()).isEqualTo("remove member 2");
        assertThat(ask("POST /v1/members/3/replace?dryRun=true&force=true", replace).status()).isEqualTo(200);
        assertThat(ask("POST /v1/members/4/promote?dryRun=true").status()).isEqualTo(200);
        assertThat(requests.calls).containsExactly("add member 4 at http://10.0.0.4:2380 by force",
                "replace member 3 with member 4 at http://10.0.0.4:2380", "remove member 2 by force", "preview: remove member 2",
                "preview: replace member 3 with member 4 at http://10.0.0.4:2380", "preview: promote member 4");
        assertThat(ask("DELETE /v1/members/2?force=perhaps").body())
                .contains("parameter force is \\\"perhaps\\\"; it must be true or false");
        assertThat(ask("DELETE /v1/members/2?now=true").body()).contains("unknown parameter \\\"now\\\"; this path takes dryRun, force");
        assertThat(ask("POST /v1/members/3/replace", add).body()).contains("malformed_json");
        assertThat(ask("POST /v1/members/0/replace", replace).status()).isEqualTo(400);
    }

    @Test
    void statusLogAndReadysAreServed() throws Exception {
        assertThat(JSON.readValue(ask("GET /v1/status").body(), StatusResponse.class).raft().role()).isEqualTo("StateLeader");
        assertThat(ask("GET /v1/log?from=3&to=9&limit=2").body()).contains("\"text\":\"put a\"");
        assertThat(ask("GET /v1/log").status()).isEqualTo(200);
        assertThat(ask("GET /v1/ready").body()).contains("\"seq\":5");
        assertThat(ask("GET /v1/ready?last=1000").status()).isEqualTo(200);
        assertThat(ask("GET /v1/ready?entry=7").body()).contains("\"complete\":false");
        assertThat(ask("GET /v1/ready?entry=7&last=1").status()).isEqualTo(400);
        assertThat(requests.calls).containsExactly("status", "log 3 9 2", "log 0 0 1000", "readys 20", "readys 1000", "readys of 7");
    }

    @Test
    void healthReportsWhyTheMemberCannotServe() throws Exception {
        assertHealth(200, "true", "");
        requests.leader = 0;
        assertHealth(503, "false", "RAFT NO LEADER");
        assertThat(ask("GET /health?serializable=true").status()).isEqualTo(200);
        requests.leader = 1;
        requests.replaceAlarms(new Alarm("store_full", "no room", "delete keys", null, null));
        assertHealth(503, "false", "ALARM NOSPACE");
        assertThat(ask("GET /health?exclude=NOSPACE&exclude=CORRUPT").status()).isEqualTo(200);
        requests.replaceAlarms();
        requests.write(new Command.SetAlarm(new StoreAlarm(5, StoreAlarm.AlarmCause.CORRUPT), true), null, result -> {});
        assertHealth(503, "false", "ALARM CORRUPT");
        assertThat(ask("GET /readyz/data_corruption").body()).isEqualTo("[-]data_corruption failed: alarm activated: CORRUPT\n");
        assertThat(ask("GET /health?exclude=CORRUPT").status()).isEqualTo(200);
        requests.notServingReason = Failure.notApplied(ErrorCode.STATE_DIFFERS, "the store of this member is another one");
        assertHealth(503, "false", "the store of this member is another one");
    }

    @Test
    void aMemberThatOnlyVotesIsLiveButNotReady() throws Exception {
        for (ErrorCode code : List.of(ErrorCode.STATE_DIFFERS, ErrorCode.MEMBER_REMOVED)) {
            requests.notServingReason = Failure.notApplied(code, "it serves no data");
            requests.failure = requests.notServingReason;
            assertThat(ask("GET /livez?verbose").body()).isEqualTo("[+]serializable_read ok\nok\n");
            assertThat(ask("GET /readyz/serializable_read").status()).isEqualTo(503);
        }
    }

    private void assertHealth(int status, String healthy, String reason) throws Exception {
        RawClient.Response health = ask("GET /health");
        assertThat(health.status()).isEqualTo(status);
        assertThat(health.body()).isEqualTo("{\"health\":\"" + healthy + "\",\"reason\":\"" + reason + "\"}");
    }

    @Test
    void readinessReportsEachCheck() throws Exception {
        assertThat(ask("GET /livez").body()).isEqualTo("ok\n");
        assertThat(ask("GET /readyz?verbose").body()).isEqualTo("[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n"
                + "[+]non_learner ok\nok\n");
        requests.failure = Failure.notApplied(ErrorCode.NO_LEADER, "there is no leader");
        RawClient.Response failed = ask("GET /readyz/linearizable_read");
        assertThat(failed.status()).isEqualTo(503);
        assertThat(failed.body()).isEqualTo("[-]linearizable_read failed: there is no leader\n");
        assertThat(ask("GET /readyz?exclude=linearizable_read&exclude=serializable_read&exclude=other&verbose").body())
                .isEqualTo("[+]data_corruption ok\n[+]serializable_read excluded: ok\n[+]linearizable_read excluded: ok\n"
                        + "[+]non_learner ok\nok\n");
    }

    @Test
    void aDrainedMemberIsNotReadyAndEndsItsConnectionsButStillServes() throws Exception {
        assertThat(ask("GET /v1/drain").body()).isEqualTo("{\"draining\":false}");
        assertThat(ask("POST /v1/drain").body()).isEqualTo("{\"draining\":true}");
        assertThat(ask("GET /readyz").status()).isEqualTo(503);
        assertThat(ask("GET /readyz?exclude=draining").status()).isEqualTo(200);
        assertThat(ask("GET /livez").status()).isEqualTo(200);
        RawClient.Response write = ask("PUT /v1/kv/a", "{\"value\":\"b\"}");
        assertThat(write.status()).isEqualTo(200);
        assertThat(write.header("Connection")).isEqualTo("close");
    }

    @Test
    void aLastingDrainEndsWhenItIsCancelled() throws Exception {
        assertThat(ask("POST /v1/drain?lasting=soon").status()).isEqualTo(400);
        assertThat(ask("POST /v1/drain?lasting").body()).isEqualTo("{\"draining\":true,\"lasting\":true}");
        assertThat(ask("DELETE /v1/drain").body()).isEqualTo("{\"draining\":false}");
        assertThat(ask("GET /readyz").status()).isEqualTo(200);
    }

    @Test
    void theVersionEndpointReportsAnEtcdVersion() throws Exception {
        assertThat(ask("GET /version").body()).isEqualTo("{\"etcdserver\":\"3.6.14\",\"etcdcluster\":\"3.6.0\"}");
    }

    /// Patroni sends `{}` with every request.
    @Test
    void etcdsOwnPathsIgnoreABody() throws Exception {
        for (String path : List.of("/version", "/health", "/livez", "/readyz", "/readyz/non_learner", "/metrics", "/debug/vars")) {
            assertThat(ask("GET " + path, "{}").status()).as(path).isEqualTo(200);
        }
    }

    @Test
    void unknownPathsOfTheJsonGatewayGetEtcdsErrorFormat() throws Exception {
        RawClient.Response response = ask("POST /v3/kv/rag");
        assertThat(response.status()).isEqualTo(404);
        assertThat(response.body()).isEqualTo("{\"error\":\"Not Found\",\"code\":5,\"message\":\"Not Found\"}");
    }

    @Test
    void metricsAreServedAsText() throws Exception {
        ask("GET /v1/status");
        RawClient.Response metrics = ask("GET /metrics");
        assertThat(metrics.header("Content-Type")).startsWith("text/plain; version=0.0.4");
        assertThat(metrics.body()).contains("raftd_http_requests_total{route=\"status\",status=\"200\"} 1.0",
                "raftd_http_request_seconds_count{route=\"status\"} 1");
    }

    @ParameterizedTest
    @CsvSource({"OVERLOADED,NOT_APPLIED,1", "NO_LEADER,NOT_APPLIED,1", "TIMEOUT,UNKNOWN,''", "NO_SPACE,NOT_APPLIED,''",
            "NO_QUORUM,UNKNOWN,''"})
    void failuresAreReportedWithTheirOutcome(ErrorCode code, Outcome outcome, String retryAfter) throws Exception {
        requests.failure = new Failure(code, "because", outcome);
        RawClient.Response response = ask("PUT /v1/kv/a", "{\"value\":\"1\"}");
        assertThat(response.status()).isEqualTo(code.httpStatus());
        assertThat(response.header("Retry-After")).isEqualTo(retryAfter);
        Problem problem = problem(response);
        assertThat(problem.code()).isEqualTo(code.toString());
        assertThat(problem.outcome()).isEqualTo(outcome);
        assertThat(problem.detail()).isEqualTo("because");
    }

    @Test
    void anInternalErrorIsReportedWithoutDetails() throws Exception {
        requests.bug = new IllegalStateException("secret");
        RawClient.Response response = ask("GET /v1/status");
        assertThat(response.status()).isEqualTo(500);
        assertThat(response.body()).doesNotContain("secret", "Exception", "at dev");
        assertThat(problem(response).code()).isEqualTo("internal");
        assertThat(problem(ask("PUT /v1/kv/a", "{\"value\":\"1\"}")).outcome()).as("the error may have come after the proposal")
                .isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void responsesMayComeLaterFromAnotherThread() throws Exception {
        requests.delaysResponses = true;
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/status", ""));
            Runnable answer = requests.delayed.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            answer.run();
            assertThat(client.response().status()).isEqualTo(200);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void pipelinedRequestsAreAnsweredInOrder() throws Exception {
        requests.delaysResponses = true;
        int count = 3_000;
        try (RawClient client = new RawClient(port)) {
            Thread writer = Thread.ofVirtual().start(() -> {
                try {
                    for (int i = 0; i < count; i++) {
                        client.send(RawClient.request("PUT /v1/kv/" + i, "{\"value\":\"1\"}"));
                    }
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            for (int i = 0; i < count; i++) {
                requests.delayed.poll(RawClient.WAIT_MILLIS, TimeUnit.MILLISECONDS).run();
                assertThat(client.response().body()).isEqualTo("{\"index\":" + (i + 1) + ",\"term\":1,\"revision\":" + (i + 2)
                        + ",\"existed\":false}");
            }
            writer.join();
        }
        assertThat(requests.delayed).isEmpty();
    }

    @Test
    void manyPipelinedRequestsDoNotOverflowTheStack() throws Exception {
        try (RawClient client = new RawClient(port)) {
            String one = "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n";
            client.send(one.repeat(1_000));
            for (int i = 0; i < 1_000; i++) {
                assertThat(client.response().status()).isEqualTo(200);
            }
        }
    }

    @Test
    void aHalfClosedClientReceivesItsResponse() throws Exception {
        try (RawClient client = new RawClient(port)) {
            client.send(RawClient.request("GET /v1/status", ""));
            client.socket.shutdownOutput();
            assertThat(client.response().status()).isEqualTo(200);
            assertThat(client.isClosed()).isTrue();
        }
    }

    @Test
    void connectionCloseIsHonoured() throws Exception {
        try (RawClient client = new RawClient(port)) {
            client.send("GET /health HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
            RawClient.Response response = client.response();
            assertThat(response.header("Connection")).isEqualTo("close");
            assertThat(client.isClosed()).isTrue();
        }
    }
}
