package dev.raftd.ctl.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.MemberAddRequest;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.PutRequest;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.SessionResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.RequestException.RequestFailure;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeyWatch;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.client.service.MembershipChange;
import dev.raftd.ctl.client.service.SnapshotClient;
import dev.raftd.ctl.command.SlowClock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import okio.Buffer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes VALUE = Bytes.utf8("v");
    private static final String GET = "GET /v1/kv/k";
    private static final String PUT = "PUT /v1/kv/k";

    private final FakeMember one = new FakeMember();
    private final FakeMember two = new FakeMember();
    private final MemberConnections transport = new MemberConnections(ClientSecurity.NONE, SlowClock::nanos);

    @AfterEach
    void close() {
        transport.close();
        one.close();
        two.close();
    }

    private Cluster cluster(FakeMember... members) {
        return new Cluster(transport, Arrays.stream(members).map(FakeMember::endpoint).toList(), Duration.ofMinutes(1));
    }

    private static RequestException failure(ThrowingCallable request) {
        RequestException failure = catchThrowableOfType(RequestException.class, request);
        assertThat(failure).isNotNull();
        return failure;
    }

    private static String requestId(RecordedRequest request) {
        return String.valueOf(request.getHeaders().get(Paths.SESSION));
    }

    @Test
    void switchesToTheNextEndpointIfTheConnectionIsRefused() throws RequestException {
        two.on(GET, Samples.got(VALUE));
        Cluster cluster = new Cluster(transport, List.of(new Endpoint(FakeMember.closedUrl()), two.endpoint()), Duration.ofMinutes(1));
        assertThat(new KeyClient(cluster).get(KEY, false).kv().value()).isEqualTo(VALUE);
        assertThat(cluster.connected()).isEqualTo(two.endpoint());
    }

    @Test
    void triesIpv4IfANameAlsoHasAnIpv6Address() throws RequestException {
        one.on(GET, Samples.got(VALUE));
        Cluster cluster = new Cluster(transport, List.of(new Endpoint("http://localhost:" + one.port())), Duration.ofMinutes(1));
        assertThat(new KeyClient(cluster).get(KEY, false).kv().value()).isEqualTo(VALUE);
    }

    @Test
    void reportsWhyEachEndpointFailed() {
        String closed = FakeMember.closedUrl();
        one.text(GET, 200, "text/html", "<html>");
        Cluster cluster = new Cluster(transport, List.of(new Endpoint(closed), one.endpoint()), Duration.ofMinutes(1));
        RequestException failure = failure(() -> new KeyClient(cluster).get(KEY, false));
        assertThat(failure.kind()).isEqualTo(RequestFailure.UNREACHABLE);
        assertThat(failure.problem().detail()).isEqualTo("no endpoint answered: " + closed + ": connection refused, " + one.url()
                + ": its answer (HTTP 200, text/html) is not a raftd API response");
    }

    @Test
    void retriesAWriteWithALostResponseUnderTheSameNumber() throws RequestException {
        one.hangUp(PUT);
        two.on(PUT, Samples.WRITTEN);
        WriteResponse written = new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null);
        assertThat(written).isEqualTo(Samples.WRITTEN);
        assertThat(requestId(one.requests().getFirst())).isEqualTo("7/1").isEqualTo(requestId(two.requests().getFirst()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\0", "\"", "\n", "😀", "plain"})
    void escapesDoNotInflateALargeValue(String part) throws Exception {
        Bytes value = Bytes.utf8(part.repeat(30_000));
        one.on(PUT, Samples.WRITTEN);
        new KeyClient(cluster(one)).put(KEY, value, null, null);
        byte[] body = one.requests().getFirst().getBody().toByteArray();
        assertThat(body.length).isLessThan(value.array().length * 4 / 3 + 100);
        assertThat(ApiJson.strict().readValue(body, PutRequest.class).value()).isEqualTo(value);
    }

    @Test
    void numbersEachWrite() throws RequestException {
        one.on(PUT, Samples.WRITTEN);
        Cluster cluster = cluster(one);
        new KeyClient(cluster).put(KEY, VALUE, null, null);
        new KeyClient(cluster).put(KEY, VALUE, null, null);
        assertThat(one.requests()).extracting(ClusterTest::requestId).containsExactly("7/1", "7/2");
    }

    @Test
    void opensANewSessionAfterItsSessionExpired() throws RequestException {
        one.on("POST " + Paths.SESSIONS, new SessionResponse(7)).on("POST " + Paths.SESSIONS, new SessionResponse(8));
        one.on(PUT, Samples.WRITTEN).refuse(PUT, ErrorCode.SESSION_EXPIRED, Outcome.NOT_APPLIED).on(PUT, Samples.WRITTEN);
        Cluster cluster = cluster(one);
        new KeyClient(cluster).put(KEY, VALUE, null, null);
        assertThat(new KeyClient(cluster).put(KEY, VALUE, null, null)).isEqualTo(Samples.WRITTEN);
        assertThat(one.requests()).extracting(ClusterTest::requestId).containsExactly("null", "7/1", "7/2", "null", "8/1");
    }

    @Test
    void expiredSessionLeavesTheOutcomeOfALostWriteUnknown() {
        one.hangUp(PUT);
        two.refuse(PUT, ErrorCode.SESSION_EXPIRED, Outcome.NOT_APPLIED);
        assertThat(failure(() -> new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null)).kind())
                .isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
    }

    /// A new session would not recognize the write, so it could be applied twice.
    @Test
    void doesNotRepeatAWriteInANewSessionIfItMayHaveBeenApplied() throws RequestException {
        one.on(PUT, Samples.WRITTEN).refuse(PUT, ErrorCode.SESSION_EXPIRED, Outcome.UNKNOWN).on(PUT, Samples.WRITTEN);
        Cluster cluster = cluster(one);
        new KeyClient(cluster).put(KEY, VALUE, null, null);
        assertThat(failure(() -> new KeyClient(cluster).put(KEY, VALUE, null, null)).kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(one.requests()).extracting(ClusterTest::requestId).containsExactly("7/1", "7/2");
    }

    @Test
    void lostResponseLeavesTheOutcomeUnknown() {
        one.hangUp(PUT);
        RequestException failure = failure(() -> new KeyClient(cluster(one)).put(KEY, VALUE, null, null));
        assertThat(failure.kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(failure.problem().outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failure.problem().detail()).contains(one.url() + ": the connection was closed");
    }

    @Test
    void rejectionByAnotherMemberLeavesTheOutcomeOfALostWriteUnknown() {
        one.hangUp(PUT);
        two.refuse(PUT, ErrorCode.NO_LEADER, Outcome.NOT_APPLIED);
        assertThat(failure(() -> new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null)).kind())
                .isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
    }

    @Test
    void overloadOfAnotherMemberLeavesTheOutcomeOfALostWriteUnknown() {
        one.hangUp(PUT);
        two.refuse(PUT, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
        RequestException failure = failure(() -> new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null));
        assertThat(failure.kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(failure.problem().detail()).contains(one.url() + ": the connection was closed", two.url() + ": overloaded");
    }

    @Test
    void failedComparisonSettlesTheOutcomeOfALostWrite() {
        one.hangUp(PUT);
        two.refuse(PUT, ErrorCode.COMPARE_FAILED, Outcome.NOT_APPLIED);
        RequestException failure = failure(() -> new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null));
        assertThat(failure.kind()).isEqualTo(RequestFailure.REFUSED);
        assertThat(failure.problem().code()).isEqualTo("compare_failed");
    }

    @Test
    void doesNotRetryAMembershipChange() {
        one.hangUp("POST /v1/members");
        two.on("POST /v1/members", Samples.members());
        MemberAddRequest member = new MemberAddRequest(4, "http://127.0.0.1:1", false);
        assertThat(failure(() -> new MemberClient(cluster(one, two)).change(MembershipChange.add(member), false)).kind())
                .isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(two.requests()).isEmpty();
    }

    /// The member may have closed a pooled connection. A request on it would be lost, and a membership change is not retried.
    @Test
    void sendsAMembershipChangeOnAFreshConnection() throws RequestException {
        one.on("GET /v1/members", Samples.members()).on("DELETE /v1/members/3", Samples.members());
        Cluster cluster = cluster(one);
        new MemberClient(cluster).list();
        new MemberClient(cluster).list();
        new MemberClient(cluster).change(MembershipChange.remove(3), false);
        assertThat(one.requests()).extracting(RecordedRequest::getConnectionIndex).containsExactly(0, 0, 1);
    }

    @Test
    void sendsAMembershipChangeToTheNextEndpointIfNoMemberReceivedIt() throws RequestException {
        two.on("DELETE /v1/members/3", Samples.members(Samples.member(1, null, true)));
        Cluster cluster = new Cluster(transport, List.of(new Endpoint(FakeMember.closedUrl()), two.endpoint()), Duration.ofMinutes(1));
        assertThat(new MemberClient(cluster).change(MembershipChange.remove(3), false).members()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "LEADER_URL_UNKNOWN", "NO_QUORUM", "LEADER_CHANGED", "SHUTTING_DOWN", "MEMBER_REMOVED",
            "STATE_DIFFERS",
            "NO_SPACE"})
    void triesTheNextMemberIfThisOneCannotServe(ErrorCode code) throws RequestException {
        one.refuse(PUT, code, Outcome.NOT_APPLIED);
        two.on(PUT, Samples.WRITTEN);
        assertThat(new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null)).isEqualTo(Samples.WRITTEN);
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPARE_FAILED", "VALUE_TOO_LARGE", "OVERLOADED", "KEY_NOT_FOUND"})
    void acceptsErrorsThatEveryMemberWouldReport(ErrorCode code) {
        one.refuse(PUT, code, Outcome.NOT_APPLIED);
        RequestException failure = failure(() -> new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null));
        assertThat(failure.kind()).isEqualTo(RequestFailure.REFUSED);
        assertThat(failure.problem().code()).isEqualTo(code.toString());
        assertThat(two.requests()).isEmpty();
    }

    @Test
    void reportsAnUnknownOutcome() {
        one.refuse(PUT, ErrorCode.TIMEOUT, Outcome.UNKNOWN);
        RequestException failure = failure(() -> new KeyClient(cluster(one)).put(KEY, VALUE, null, null));
        assertThat(failure.kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(failure.problem().code()).isEqualTo("timeout");
    }

    @Test
    void outcomeStaysUnknownWhenTheNextMemberRejectsTheRetry() {
        one.refuse(PUT, ErrorCode.TIMEOUT, Outcome.UNKNOWN);
        two.refuse(PUT, ErrorCode.NO_LEADER, Outcome.NOT_APPLIED);
        assertThat(failure(() -> new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null)).kind())
                .isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
    }

    /// These errors say nothing about the first attempt, which may still be applied.
    @ParameterizedTest
    @EnumSource(names = {"OVERLOADED", "STORE_FULL", "SESSION_EXPIRED", "HOST_NOT_ALLOWED", "REQUEST_TIMEOUT", "BODY_TOO_LARGE"})
    void outcomeStaysUnknownWhenTheRetryIsRejectedBeforeItIsCompared(ErrorCode code) {
        one.refuse(PUT, ErrorCode.LEADER_CHANGED, Outcome.UNKNOWN);
        two.refuse(PUT, code, Outcome.NOT_APPLIED);
        RequestException failure = failure(() -> new KeyClient(cluster(one, two)).put(KEY, VALUE, null, null));
        assertThat(failure.kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
        assertThat(failure.problem().detail()).isEqualTo("the request was sent, but its outcome is unknown: " + one.url()
                + ": leader_changed, " + two.url() + ": " + code);
        assertThat(two.requests()).as("not repeated in a new session").hasSize(1);
    }

    @Test
    void retriesOnceIfAPooledConnectionIsClosed() throws RequestException {
        one.on(PUT, Samples.WRITTEN).hangUp(PUT).on(PUT, Samples.WRITTEN);
        Cluster cluster = cluster(one);
        new KeyClient(cluster).put(KEY, VALUE, null, null);
        assertThat(new KeyClient(cluster).put(KEY, VALUE, null, null)).isEqualTo(Samples.WRITTEN);
        assertThat(requestId(one.requests().get(1))).isEqualTo(requestId(one.requests().get(2)));
    }

    @Test
    void outcomeIsUnknownIfTheMemberCrashesWhileItHandlesAWriteOnAPooledConnection() throws RequestException {
        one.on(PUT, Samples.WRITTEN).stall(PUT);
        Cluster cluster = cluster(one);
        new KeyClient(cluster).put(KEY, VALUE, null, null);
        one.when("/v1/kv/k", () -> Thread.ofVirtual().start(one::close));
        assertThat(failure(() -> new KeyClient(cluster).put(KEY, VALUE, null, null)).kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "SHUTTING_DOWN", "SESSION_EXPIRED"})
    void outcomeIsUnknownIfAPooledConnectionIsClosedAndTheRetryIsRejected(ErrorCode code) throws RequestException {
        one.on(PUT, Samples.WRITTEN).hangUp(PUT).refuse(PUT, code, Outcome.NOT_APPLIED);
        Cluster cluster = cluster(one);
        new KeyClient(cluster).put(KEY, VALUE, null, null);
        assertThat(failure(() -> new KeyClient(cluster).put(KEY, VALUE, null, null)).kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void leavesTimeForTheSecondEndpointIfTheFirstIsSilent() throws RequestException {
        one.stall(GET);
        two.on(GET, Samples.got(VALUE));
        Cluster cluster = new Cluster(transport, List.of(one.endpoint(), two.endpoint()), Duration.ofMillis(400));
        assertThat(new KeyClient(cluster).get(KEY, false).kv().value()).isEqualTo(VALUE);
    }

    /// The first member answers only after the second has received the same write.
    @Test
    void acceptsTheAnswerOfAnEarlierAttemptAfterTheNextHasStarted() throws RequestException {
        CompletableFuture<Void> repeated = new CompletableFuture<>();
        one.on(PUT, Samples.WRITTEN).when("/v1/kv/k", repeated::join);
        two.stall(PUT).when("/v1/kv/k", () -> repeated.complete(null));
        Cluster cluster = cluster(one, two).hedgingWithin(Duration.ofMillis(20));
        ApiRequest<WriteResponse> write = new KeyClient(cluster).putRequest(KEY, VALUE, WriteResponse.class);
        assertThat(cluster.send(write)).isEqualTo(Samples.WRITTEN);
        assertThat(cluster.connected()).isEqualTo(one.endpoint());
        assertThat(two.requests().getFirst().getHeaders().get(Paths.IDEMPOTENCY_KEY)).isEqualTo(write.id().value());
    }

    @Test
    void cancelsNewRequestsUntilItIsResumed() throws RequestException {
        one.on(GET, Samples.got(VALUE));
        Cluster cluster = cluster(one);
        cluster.cancel();
        assertThat(failure(() -> new KeyClient(cluster).get(KEY, false)).kind()).isEqualTo(RequestFailure.INTERRUPTED);
        assertThat(failure(new InspectClient(cluster)::followReadys).kind()).isEqualTo(RequestFailure.INTERRUPTED);
        cluster.resume();
        assertThat(new KeyClient(cluster).get(KEY, false).kv().value()).isEqualTo(VALUE);
    }

    /// A request that never waits for the network stands for the work of this process.
    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void theOwnWorkOfThisProcessExtendsTheTimeoutOfAReadButNotForEver() throws RequestException {
        one.slow("GET /v1/status", Duration.ofMillis(2_500), Samples.status(1, 1, 122, 122)).stall(GET);
        transport.clock().requestStarted();
        assertThat(new InspectClient(new Cluster(transport, List.of(one.endpoint()), Duration.ofSeconds(2))).status().self().id())
                .isEqualTo(1);
        Cluster hasty = new Cluster(transport, List.of(one.endpoint()), Duration.ofMillis(100));
        assertThat(failure(() -> new KeyClient(hasty).get(KEY, false)).problem().detail()).contains("no answer within");
    }

    @Test
    void stopsAtTheDeadline() {
        one.stall(GET);
        Cluster cluster = new Cluster(transport, List.of(one.endpoint()), Duration.ofMillis(100));
        assertThat(failure(() -> new KeyClient(cluster).get(KEY, false)).problem().detail()).contains("no answer within");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void outcomeOfAWriteIsUnknownAtTheDeadline() {
        one.stall(PUT);
        Cluster cluster = new Cluster(transport, List.of(one.endpoint()), Duration.ofSeconds(15));
        assertThat(failure(() -> new KeyClient(cluster).put(KEY, VALUE, null, null)).kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "{", "{}", "\"text\"", "{\"index\":1,\"revision\":1,\"kv\":null}",
            "{\"index\":1,\"revision\":1,\"kv\":{\"key\":\"k\"}}", "{\"index\":1} trailing", "{\"index\":1,\"index\":2}"})
    void rejectsInvalidResponses(String body) {
        one.text(GET, 200, "application/json", body);
        RequestException failure = failure(() -> new KeyClient(cluster(one)).get(KEY, false));
        assertThat(failure.kind()).isEqualTo(RequestFailure.UNREACHABLE);
        assertThat(failure.problem().detail()).contains("is not a raftd API response");
    }

    @ParameterizedTest
    @CsvSource({"301, text/html", "404, text/html", "500, application/json", "502, text/plain"})
    void errorOfAProxyLeavesTheOutcomeUnknown(int status, String type) {
        one.text(PUT, status, type, "{\"oops\":1}");
        assertThat(failure(() -> new KeyClient(cluster(one)).put(KEY, VALUE, null, null)).kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
    }

    /// A response that takes longer than the request deadline, but is never silent for long.
    private static MockResponse slow(String body) {
        return new MockResponse.Builder().code(200).body(body).throttleBody(body.length() / 10, 100, TimeUnit.MILLISECONDS).build();
    }

    private static int length(Download download) throws RequestException {
        try (download) {
            int length = 0;
            byte[] piece = new byte[1 << 10];
            for (int n = download.read(piece); n >= 0; n = download.read(piece)) {
                length += n;
            }
            return length;
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void downloadContinuesWhileBytesArrive() throws RequestException {
        String body = "x".repeat(10_000);
        one.on("GET /v1/snapshot", slow(body)).on("GET /v1/record", slow(body));
        try (MemberConnections impatient = new MemberConnections(Duration.ofMillis(500), Duration.ofMillis(500))) {
            Cluster cluster = new Cluster(impatient, List.of(one.endpoint()), Duration.ofMillis(500));
            assertThat(length(new SnapshotClient(cluster).download(false, null))).isEqualTo(body.length());
            assertThat(length(new InspectClient(cluster).recording())).isEqualTo(body.length());
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void aLargeStoreHasLongerToStartItsSnapshotButNotToContinueIt() throws RequestException {
        String status = FakeMember.json(Samples.status(1, 1, 5, 5)).replace(":" + (3 << 20) + ",", ":" + (1L << 40) + ",");
        one.text("GET /v1/status", 200, "application/json", status).on("GET /v1/snapshot", new MockResponse.Builder().code(200).body("xy")
                .headersDelay(600, TimeUnit.MILLISECONDS).throttleBody(1, 1, TimeUnit.HOURS).build());
        try (MemberConnections impatient = new MemberConnections(Duration.ofMillis(200), Duration.ofMillis(200))) {
            Download download = new SnapshotClient(new Cluster(impatient, List.of(one.endpoint()), Duration.ofMinutes(1))).download(false,
                    null);
            assertThat(failure(() -> length(download)).problem().detail()).endsWith("nothing arrived for 200 ms");
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void silentDownloadTimesOut() throws RequestException {
        one.on("GET /v1/snapshot", new MockResponse.Builder().code(200).body("xy").throttleBody(1, 1, TimeUnit.HOURS).build());
        try (MemberConnections impatient = new MemberConnections(Duration.ofMillis(200), Duration.ofMillis(200))) {
            Download download = new SnapshotClient(new Cluster(impatient, List.of(one.endpoint()), Duration.ofMinutes(1))).download(false,
                    null);
            assertThat(failure(() -> length(download)).problem().detail()).endsWith("broke after 1 of 2 bytes: nothing arrived for 200 ms");
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void readyStreamHasNoDeadline() throws RequestException {
        String line = FakeMember.json(new ReadyTrace(1, 7, "T", "seven\n")) + "\n";
        one.on("GET /v1/ready/stream", slow(line.repeat(10)));
        Cluster cluster = new Cluster(transport, List.of(one.endpoint()), Duration.ofMillis(500));
        try (JsonLines<ReadyTrace> follower = new InspectClient(cluster).followReadys()) {
            for (int i = 0; i < 10; i++) {
                assertThat(follower.next()).isNotNull();
            }
        }
    }

    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void silentStreamTimesOut() throws RequestException {
        String line = FakeMember.json(new ReadyTrace(1, 7, "T", "seven\n")) + "\n";
        one.on("GET /v1/ready/stream", new MockResponse.Builder().code(200).body(line + line)
                .throttleBody(line.length(), 1, TimeUnit.HOURS).build());
        try (MemberConnections impatient = new MemberConnections(Duration.ofSeconds(1), Duration.ofSeconds(1));
                JsonLines<ReadyTrace> follower = new InspectClient(new Cluster(impatient, List.of(one.endpoint()), Duration.ofMinutes(1)))
                        .followReadys()) {
            assertThat(follower.next()).isNotNull();
            assertThat(failure(follower::next).problem().detail()).isEqualTo("the member stopped responding");
        }
    }

    @Test
    void limitsTheSizeOfAResponse() {
        Buffer body = new Buffer().write(new byte[MemberConnections.ANSWER_BYTES_MAX + 1]);
        one.on(GET, new MockResponse.Builder().code(200).body(body).build());
        assertThat(failure(() -> new KeyClient(cluster(one)).get(KEY, false)).problem().detail()).contains("larger than");
    }

    @Test
    void ignoresUnknownFieldsOfNewerMembers() throws RequestException {
        one.text(GET, 200, "application/json",
                "{\"index\":1,\"revision\":1,\"novelty\":{},\"kv\":{\"key\":\"k\",\"value\":{\"base64\":\"/w==\"},\"createRevision\":1,"
                        + "\"modRevision\":1,\"version\":1}}");
        assertThat(new KeyClient(cluster(one)).get(KEY, false).kv().value().array()).containsExactly(0xff);
    }

    @Test
    void readsARangeInPagesUpToTheLimit() throws RequestException {
        one.on("GET /v1/kv?prefix=&limit=3&serializable=false",
                new RangeResponse(1, 1, List.of(Samples.kv("a", "1"), Samples.kv("b c", "2")), "YiBj"));
        one.on("GET /v1/kv?prefix=&limit=1&serializable=false&revision=1&page=YiBj",
                new RangeResponse(2, 2, List.of(Samples.kv("d", "3")), "ZA"));
        RangeResponse range = new KeyClient(cluster(one)).range(Bytes.EMPTY, 3, false);
        assertThat(range.kvs()).extracting(kv -> kv.key().toString()).containsExactly("a", "b c", "d");
        assertThat(range.next()).isEqualTo("ZA");
    }

    @Test
    void watchSkipsMembersWithoutALeader() throws RequestException {
        one.refuse("GET /v1/watch?key=k", ErrorCode.NO_LEADER, null);
        two.text("GET /v1/watch?key=k", 200, "application/x-ndjson", "{\"revision\":7,\"changes\":[]}\n");
        two.text("GET /v1/watch?key=k&after=7", 200, "application/x-ndjson",
                "{\"revision\":7,\"changes\":[]}\n{\"revision\":8,\"changes\":[{\"key\":\"k\",\"value\":\"v\",\"revision\":8,\"version\":1}]}\n");
        try (KeyWatch watch = new KeyWatch(cluster(one, two), KeyWatch.Keys.one(KEY), null, _ -> {})) {
            assertThat(watch.next().revision()).isEqualTo(7);
            assertThat(watch.next().changes()).as("continued after the connection ended").isEmpty();
            assertThat(watch.next().changes().getFirst().value()).isEqualTo(Bytes.utf8("v"));
        }
    }

    @Test
    void watchResumesAfterAnElection() throws RequestException {
        String resume = "GET /v1/watch?key=k&after=7";
        one.text("GET /v1/watch?key=k", 200, "application/x-ndjson", "{\"revision\":7,\"changes\":[]}\n");
        one.refuse(resume, ErrorCode.NO_LEADER, null).text(resume, 200, "application/x-ndjson", "{\"revision\":8,\"changes\":[]}\n");
        try (KeyWatch watch = new KeyWatch(cluster(one), KeyWatch.Keys.one(KEY), null, _ -> {})) {
            assertThat(watch.next().revision()).isEqualTo(7);
            assertThat(watch.next().revision()).isEqualTo(8);
        }
    }

    @Test
    void encodesEveryByteOfAKey() {
        byte[] bytes = {'a', '/', '?', '#', '%', ' ', '+', '&', '=', 0, (byte) 0xff, '~'};
        assertThat(new RequestTarget("/v1/kv").segment(Bytes.of(bytes)).toString()).isEqualTo("/v1/kv/a%2F%3F%23%25%20%2B%26%3D%00%FF~");
    }

    @Test
    void sendsTheEncodedKeyUnchanged() throws RequestException {
        one.on("GET /v1/kv/a%2Fb%25%20%C3%A9", Samples.got(VALUE));
        assertThat(new KeyClient(cluster(one)).get(Bytes.utf8("a/b% é"), false).kv().value()).isEqualTo(VALUE);
    }

    /// A member without a leader waits for an election before it answers, which takes most of the client's timeout.
    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void waitsForASlowRejectionWhileItTriesTheOtherEndpoints() {
        one.refuseAfter(GET, Duration.ofSeconds(2), ErrorCode.NO_LEADER);
        List<Endpoint> endpoints = List.of(one.endpoint(), new Endpoint(FakeMember.closedUrl()), new Endpoint(FakeMember.closedUrl()));
        Cluster cluster = new Cluster(transport, endpoints, Duration.ofMillis(3_600));
        assertThat(failure(() -> new KeyClient(cluster).get(KEY, false)).problem().code()).isEqualTo("no_leader");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void outcomeIsUnknownIfAWriteIsRejectedWhileAnEarlierAttemptIsRunning() {
        one.stall(PUT);
        two.refuse(PUT, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
        Cluster cluster = new Cluster(transport, List.of(one.endpoint(), two.endpoint()), Duration.ofSeconds(15));
        assertThat(failure(() -> new KeyClient(cluster).put(KEY, VALUE, null, null)).kind()).isEqualTo(RequestFailure.OUTCOME_UNKNOWN);
    }
}
