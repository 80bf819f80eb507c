package dev.raftd.it.follow;

import static dev.raftd.it.follow.StoreProcess.bytes;
import static dev.raftd.it.follow.StoreProcess.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import com.google.protobuf.Message;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.api.RevisionResponse;
import dev.raftd.api.SessionResponse;
import dev.raftd.it.Member;
import dev.raftd.it.grpc.Comparison;
import dev.raftd.it.grpc.Method;
import dev.raftd.it.grpc.StepGenerator;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A copy that sends the changes of its clients to etcd.
///
///     mvn verify -Pfull -Dit.test=ForwardingIT -Dcopy.seed=7 -Dcopy.rounds=30
@Tag("full")
@Tag("soak-etcd")
final class ForwardingIT extends CopySiteFixture {
    private static final long SEED = Long.getLong("copy.seed", 1);
    private static final int ROUNDS = Integer.getInteger("copy.rounds", 8);
    private static final int STEPS = 500;
    private static final long PATIENCE_MILLIS = 60_000;
    private static final long HOUR_SECONDS = 3_600;

    private StoreProcess etcd;

    @BeforeEach
    void startTheSource() throws Exception {
        etcd = site.etcd();
    }

    /// Sends a put to raftd's HTTP API, which reports the outcome of a failure.
    private static Problem failureOfPut(StoreProcess copy, String... headers) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(copy.url() + Paths.KV + "/a"))
                .headers(CopySite.flags(List.of("Content-Type", "application/json"), headers))
                .PUT(HttpRequest.BodyPublishers.ofString("{\"value\":\"by HTTP\"}")).build();
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isNotEqualTo(200);
            return Member.JSON.readValue(response.body(), Problem.class);
        }
    }

    private static void assertFailure(Problem problem, String code, Outcome outcome) {
        assertThat(problem).as(problem.detail()).extracting(Problem::code, Problem::outcome).containsExactly(code, outcome);
    }

    @Test
    @Timeout(3_600)
    void randomRequestsGetTheAnswersOfAnotherEtcdBeforeAndAfterTheSwitch() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        Comparison comparison = new Comparison(copy.client(), site.etcd().client());
        for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
            assertThat(comparison.play(StepGenerator.sequence(seed, STEPS), PATIENCE_MILLIS)).as("seed %d", seed).isNull();
        }
        copy.assertBecomesVerifiedCopyOf(etcd);
        copy.switchOver();
        assertThat(comparison.play(StepGenerator.sequence(SEED + ROUNDS, STEPS), PATIENCE_MILLIS)).isNull();
    }

    @Test
    @Tag("gate")
    void writesReachTheSourceOnlyWhileForwardingIsOn() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        long lease = copy.grant(HOUR_SECONDS);
        copy.put("a", "1", lease);
        assertThat(copy.keys(0)).hasSize(1).isEqualTo(etcd.keys(0));
        copy.restart();
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.FORWARDING);
        long revision = copy.put("b", "1");
        assertThat(etcd.get("b")).isEqualTo("1");

        copy.post(Paths.FOLLOW_FORWARD + "?off=true", RevisionResponse.class);
        assertThat(copy.follow().state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(List.of(copy.send(Method.PUT, putOf("a", "2")),
                copy.send(Method.KEEP_ALIVE, EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease).build()),
                copy.send(Method.REVOKE, EtcdApi.LeaseRevokeRequest.newBuilder().setID(lease).build())))
                .allSatisfy(answer -> assertThat(answer.text()).contains("read-only copy"));
        assertThat(etcd.put("a", "3")).isEqualTo(revision + 1);
        copy.assertBecomesVerifiedCopyOf(etcd);
    }

    @Test
    void aWriteWithASessionOrAnIdempotencyKeyIsRefused() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        assertFailure(failureOfPut(copy, Paths.IDEMPOTENCY_KEY, "once"), "not_repeatable", Outcome.NOT_APPLIED);
        long session = copy.post(Paths.SESSIONS, SessionResponse.class).session();
        assertFailure(failureOfPut(copy, Paths.SESSION, session + "/1"), "not_repeatable", Outcome.NOT_APPLIED);
        assertThat(etcd.keys(0)).isEmpty();
    }

    private static EtcdApi.LockRequest lockWithNewLease(StoreProcess server) throws InterruptedException {
        return EtcdApi.LockRequest.newBuilder().setName(bytes("lock")).setLease(server.grant(HOUR_SECONDS)).build();
    }

    private static void unlock(StoreProcess server, Message locked) throws InterruptedException {
        server.client().call(Method.UNLOCK, EtcdApi.UnlockRequest.newBuilder().setKey(((EtcdApi.LockResponse) locked).getKey()).build(),
                EtcdApi.UnlockResponse.class);
    }

    /// Starts a call that puts a key and then waits, and returns once both sides have the key.
    private Future<Message> enqueue(StoreProcess server, StoreProcess copy, Method method, Message request) throws InterruptedException {
        long revision = etcd.revision();
        Future<Message> call = server.client().start(method, request);
        copy.awaitRevision(revision + 1);
        assertThat(call).isNotDone();
        return call;
    }

    @Test
    void clientsOfBothSidesShareALockAndAWaiterKeepsItsPlaceAcrossTheSwitch() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        Message first = copy.client().call(Method.LOCK, lockWithNewLease(copy), Message.class);
        Future<Message> second = enqueue(etcd, copy, Method.LOCK, lockWithNewLease(etcd));
        Future<Message> third = enqueue(copy, copy, Method.LOCK, lockWithNewLease(copy));
        unlock(copy, first);
        Message heldOnEtcd = second.get();

        copy.switchOver(StoreProcess.SKIP_CLIENTS);
        assertThat(third).isNotDone();
        unlock(copy, heldOnEtcd);
        EtcdApi.LockResponse last = (EtcdApi.LockResponse) third.get();
        assertThat(copy.keys(0)).extracting(EtcdApi.KeyValue::getKey).containsExactly(last.getKey());
    }

    private static EtcdApi.CampaignRequest campaignWithNewLease(StoreProcess server, String value) throws InterruptedException {
        return EtcdApi.CampaignRequest.newBuilder().setName(bytes("election")).setLease(server.grant(HOUR_SECONDS)).setValue(bytes(value))
                .build();
    }

    private static String electedAt(StoreProcess server) throws InterruptedException {
        return server.client().call(Method.LEADER, EtcdApi.LeaderRequest.newBuilder().setName(bytes("election")).build(),
                EtcdApi.LeaderResponse.class).getKv().getValue().toStringUtf8();
    }

    @Test
    void clientsOfBothSidesShareAnElection() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        EtcdApi.LeaderKey first = copy.client()
                .call(Method.CAMPAIGN, campaignWithNewLease(copy, "first"), EtcdApi.CampaignResponse.class).getLeader();
        Future<Message> second = enqueue(etcd, copy, Method.CAMPAIGN, campaignWithNewLease(etcd, "second"));
        Future<Message> third = enqueue(copy, copy, Method.CAMPAIGN, campaignWithNewLease(copy, "third"));
        EtcdApi.ProclaimRequest proclaim = EtcdApi.ProclaimRequest.newBuilder().setLeader(first).setValue(bytes("proclaimed")).build();
        copy.client().call(Method.PROCLAIM, proclaim, EtcdApi.ProclaimResponse.class);
        assertThat(List.of(electedAt(etcd), electedAt(copy))).containsOnly("proclaimed");

        copy.client().call(Method.RESIGN, EtcdApi.ResignRequest.newBuilder().setLeader(first).build(), EtcdApi.ResignResponse.class);
        long lease = ((EtcdApi.CampaignResponse) second.get()).getLeader().getLease();
        assertThat(List.of(electedAt(etcd), electedAt(copy))).containsOnly("second");
        assertThat(copy.send(Method.PROCLAIM, proclaim).text()).isEqualTo(etcd.send(Method.PROCLAIM, proclaim).text())
                .endsWith("not leader");
        assertThat(third).isNotDone();
        etcd.revoke(lease);
        third.get();
        assertThat(List.of(electedAt(etcd), electedAt(copy))).containsOnly("third");
    }

    @Test
    void aFollowerOfTheCopyRenewsALeaseOnTheSourceAndReportsItsTimeToLive() throws Exception {
        List<StoreProcess> followers = CopySite.followersOf(site.threeCopiesOf(List.of(etcd)));
        StoreProcess follower = followers.getFirst().forward();
        long lease = followers.getLast().grant(HOUR_SECONDS);
        follower.put("a", "1", lease);
        etcd.await("the lease to age", () -> etcd.timeToLive(lease).getTTL() <= HOUR_SECONDS - 4);
        EtcdApi.LeaseTimeToLiveResponse aged = follower.timeToLive(lease);
        assertThat(aged.getTTL()).isBetween(etcd.timeToLive(lease).getTTL(), HOUR_SECONDS - 4);
        assertThat(aged.getGrantedTTL()).isEqualTo(HOUR_SECONDS);
        assertThat(aged.getKeysList()).containsExactly(bytes("a"));

        long startNanos = System.nanoTime();
        assertThat(follower.keepAlive(lease)).isEqualTo(HOUR_SECONDS);
        long remaining = etcd.timeToLive(lease).getTTL();
        assertThat(remaining).isGreaterThanOrEqualTo(HOUR_SECONDS - 1 - TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));

        etcd.revoke(lease);
        assertThat(follower.keepAlive(lease)).isZero();
        assertThat(follower.timeToLive(lease).getTTL()).isEqualTo(-1);
    }

    @Test
    void aCompactionIsForwardedOnlyOnceTheCopyHasItsRevision() throws Exception {
        SourceProxy proxy = site.proxyOf(List.of(etcd));
        StoreProcess copy = site.copyThrough(proxy).forward();
        copy.put("a", "1");
        SourceProxy.Hold events = proxy.holdResponses(SourceProxy.WATCHES);
        etcd.put("a", "2");
        long revision = etcd.put("a", "3");
        EtcdApi.CompactionRequest compaction = EtcdApi.CompactionRequest.newBuilder().setRevision(revision).build();
        assertThat(copy.send(Method.COMPACT, compaction).text()).startsWith("UNAVAILABLE: ")
                .contains("the copy has not reached revision " + revision);
        assertThat(etcd.hash().compacted()).isZero();

        events.release();
        copy.compact(revision);
        assertThat(copy.hash().compacted()).isEqualTo(revision);
        assertThat(etcd.send(Method.COMPACT, compaction).text()).endsWith("required revision has been compacted");
        copy.assertBecomesVerifiedCopyOf(etcd);
    }

    @Test
    void withoutTheSourceCallsAndTheSwitchFailWithoutAnEffect() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        long lease = copy.grant(HOUR_SECONDS);
        long revision = copy.put("a", "1");
        etcd.kill();
        copy.awaitProblem("accepts no connection");
        List<Future<Message>> calls = List.of(copy.client().start(Method.PUT, putOf("a", "2")),
                copy.client().start(Method.KEEP_ALIVE, EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
        assertFailure(failureOfPut(copy), "source_unavailable", Outcome.NOT_APPLIED);
        for (Future<Message> call : calls) {
            assertThat(copy.client().await(call).text()).startsWith("UNAVAILABLE: ").contains(etcd.url() + " accepts no connection");
        }
        assertThat(copy.refusalOfSwitch()).startsWith(etcd.url() + " accepts no connection");

        etcd.restart();
        assertThat(copy.put("a", "3")).isEqualTo(revision + 1);
        assertThat(copy.keepAlive(lease)).isEqualTo(HOUR_SECONDS);
    }

    @Test
    void aWriteThatTheSourceDoesNotAnswerIsUnknownAndNotRepeated() throws Exception {
        SourceProxy proxy = site.proxyOf(List.of(etcd));
        StoreProcess copy = site.copyThrough(proxy).forward();
        long revision = copy.put("a", "1");
        SourceProxy.Hold answers = proxy.holdResponses(SourceProxy.WRITES);
        assertFailure(failureOfPut(copy), "source_unavailable", Outcome.UNKNOWN);
        assertThat(copy.get("a")).isEqualTo("by HTTP");

        answers.release();
        assertThat(copy.put("a", "2")).isEqualTo(revision + 2);
        assertThat(answers.count()).isEqualTo(2);
    }

    @Test
    void aWriteWhoseConnectionBreaksIsUnknownAndNotRepeated() throws Exception {
        SourceProxy proxy = site.proxyOf(List.of(etcd));
        StoreProcess copy = site.copyThrough(proxy).forward();
        long revision = copy.put("a", "1");
        SourceProxy.Hold answers = proxy.holdResponses(SourceProxy.WRITES);
        Future<Message> write = copy.client().start(Method.PUT, putOf("a", "2"));
        answers.awaitMessage();
        proxy.close();
        proxy.open();
        assertThat(copy.client().await(write).text()).isEqualTo("UNAVAILABLE: etcdserver: request timed out");

        assertThat(copy.put("a", "3")).isEqualTo(revision + 2);
        assertThat(answers.count()).isEqualTo(2);
    }

    @Test
    void aForwardingCopyIsPromotedOnceItsSourceIsLost() throws Exception {
        StoreProcess copy = site.copyOf(etcd).forward();
        long lease = copy.grant(HOUR_SECONDS);
        long revision = copy.put("a", "1", lease);
        assertThat(copy.member().post(Paths.FOLLOW_PROMOTE, "").body()).contains("source_running");
        etcd.kill();
        long promoted = copy.post(Paths.FOLLOW_PROMOTE, RevisionResponse.class).revision();
        assertThat(promoted).isEqualTo(revision + 1_000_000_000);

        etcd.restart();
        assertThat(copy.put("b", "1")).isEqualTo(promoted + 1);
        assertThat(copy.get("a")).isEqualTo("1");
        assertThat(copy.leases()).containsExactly(entry(lease, HOUR_SECONDS));
        assertThat(copy.keepAlive(lease)).isEqualTo(HOUR_SECONDS);
        assertThat(etcd.revision()).isEqualTo(revision);
    }
}
