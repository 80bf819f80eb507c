package dev.raftd.server.protocol.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.protocol.http.FakeRequests;
import dev.raftd.server.replica.membership.ChangeRules;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Membership changes at member 1 of a cluster with the voters 1, 2 and 3 and the learner 4.
@Timeout(120)
final class ClusterServiceTest {
    private static final Failure NO_LEADER = Failure.notApplied(ErrorCode.NO_LEADER, "no leader");
    private static final Failure PENDING = ChangeRules.inProgress("the previous change (entry 7) is not applied yet");

    private static final long NEVER_STARTED = 8;

    private final FakeRequests requests = new FakeRequests();
    private EtcdServices services = requests.etcd(1);

    @BeforeEach
    void addMembers() {
        members(1, 2, 3, 4);
    }

    private void members(long... ids) {
        requests.members = new MembersResponse("c-1", 7,
                LongStream.of(ids).mapToObj(
                        id -> new Member(id, "http://127.0.0.1:" + id, id == NEVER_STARTED ? null : "http://c" + id, id == 4, id == 1, null,
                                null, List.of()))
                        .toList(),
                null);
    }

    private TestCall call(String method, MessageLite.Builder request) {
        return new TestCall(services.methods().get("/etcdserverpb.Cluster/" + method)).request(request);
    }

    private TestCall remove(long id) {
        return call("MemberRemove", EtcdApi.MemberRemoveRequest.newBuilder().setID(id));
    }

    /// Runs the steps of an attempt, each of which queues the next one on the event loop.
    private static int responses(TestCall call) {
        for (int step = 0; step < 10; step++) {
            call.pending();
        }
        return call.pending();
    }

    @Test
    void aChangeWaitsForALeaderAndForThePreviousChange() throws InterruptedException {
        for (Failure failure : List.of(NO_LEADER, PENDING, Failure.notApplied(ErrorCode.LEADER_CHANGED, "member 2 is the leader"))) {
            requests.changeFailure = failure;
            TestCall removal = remove(3);
            TestCall promotion = call("MemberPromote", EtcdApi.MemberPromoteRequest.newBuilder().setID(4));
            assertThat(responses(removal) + responses(promotion)).as(failure.detail()).isZero();
            requests.changeFailure = null;
            services.tick();
            removal.next(EtcdApi.MemberRemoveResponse.class);
            promotion.next(EtcdApi.MemberPromoteResponse.class);
        }
    }

    @Test
    void aWaitingChangeTimesOut() throws InterruptedException {
        requests.changeFailure = PENDING;
        TestCall removal = remove(3);
        for (long millis = 0; millis < 5_000 + 2 * FakeRequests.ELECTION_MILLIS; millis += EtcdServices.TICK.toMillis()) {
            assertThat(responses(removal)).isZero();
            services.tick();
        }
        assertThat(removal.end()).isEqualTo(EtcdErrors.TIMED_OUT);
    }

    @Test
    void aCancelledChangeIsNotRetried() {
        requests.changeFailure = NO_LEADER;
        TestCall removal = remove(3);
        responses(removal);
        removal.cancel();
        requests.changeFailure = null;
        services.tick();
        assertThat(responses(removal)).isZero();
    }

    @Test
    void aChangeThatMayBeAppliedIsNotRetried() throws InterruptedException {
        requests.changeFailure = Failure.unknown(ErrorCode.CHANGE_OUTCOME_UNKNOWN, "the change may still be applied");
        assertThat(remove(3).end()).isEqualTo(EtcdErrors.TIMED_OUT);
    }

    /// @param connectedMillis how long the other members have been connected, by id; missing ones are disconnected
    private void strict(Map<Long, Long> connectedMillis) {
        services = requests.etcd(1, true, id -> connectedMillis.getOrDefault(id, -1L));
    }

    private TestCall add(boolean learner) {
        return call("MemberAdd", EtcdApi.MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:9").setIsLearner(learner));
    }

    @Test
    void aStrictAddToThreeVotersNeedsAllConnectedForFiveSeconds() throws InterruptedException {
        // this failure shows that a change has passed the check
        requests.changeFailure = Failure.overloaded();
        assertThat(add(false).end()).as("without the check").isEqualTo(EtcdErrors.TOO_MANY_REQUESTS);
        strict(Map.of(2L, 5_000L, 3L, 4_999L));
        assertThat(add(false).end()).isEqualTo(EtcdErrors.UNHEALTHY);
        assertThat(add(true).end()).isEqualTo(EtcdErrors.UNHEALTHY);
        strict(Map.of(2L, 5_000L, 3L, 5_000L));
        assertThat(add(false).end()).isEqualTo(EtcdErrors.TOO_MANY_REQUESTS);
        members(1);
        strict(Map.of());
        assertThat(add(false).end()).as("a single member").isEqualTo(EtcdErrors.TOO_MANY_REQUESTS);
    }

    @Test
    void aStrictAddNeedsOnlyAQuorumOfTheLargerCluster() throws InterruptedException {
        requests.changeFailure = Failure.overloaded();
        strict(Map.of(2L, 5_000L, 3L, 5_000L));
        members(1, 2, 3, 5);
        assertThat(add(false).end()).as("3 of 4").isEqualTo(EtcdErrors.TOO_MANY_REQUESTS);
        members(1, 2, 3, 5, 6);
        assertThat(add(false).end()).as("3 of 5").isEqualTo(EtcdErrors.UNHEALTHY);
        strict(Map.of(2L, 5_000L, 3L, 5_000L, 5L, 5_000L));
        assertThat(add(false).end()).as("4 of 5").isEqualTo(EtcdErrors.TOO_MANY_REQUESTS);
    }

    @Test
    void aVoterThatNeverStartedGivesAnotherError() throws InterruptedException {
        strict(Map.of(2L, 5_000L));
        members(1, 2, NEVER_STARTED);
        assertThat(add(false).end()).isEqualTo(EtcdErrors.NOT_ENOUGH_MEMBERS);
        assertThat(add(true).end()).isEqualTo(EtcdErrors.UNHEALTHY);
        assertThat(remove(2).end()).isEqualTo(EtcdErrors.NOT_ENOUGH_MEMBERS);
    }

    @Test
    void aStrictRemovalMustLeaveAQuorumThatWasConnectedForFiveSeconds() throws InterruptedException {
        strict(Map.of(2L, 5_000L, 3L, 4_999L, 4L, 0L));
        for (long id = 1; id <= 3; id++) {
            assertThat(remove(id).end()).isEqualTo(EtcdErrors.UNHEALTHY);
        }
        remove(4).next(EtcdApi.MemberRemoveResponse.class);
        strict(Map.of(2L, 0L));
        remove(3).next(EtcdApi.MemberRemoveResponse.class);
        strict(Map.of(2L, 5_000L, 3L, 5_000L));
        remove(2).next(EtcdApi.MemberRemoveResponse.class);
    }

    @Test
    void aRemovalThatTheLeaderRejectsHasEtcdsError() throws InterruptedException {
        requests.changeFailure = Failure.notApplied(ErrorCode.CONF_CHANGE_REFUSED, "no quorum would remain");
        assertThat(remove(2).end()).isEqualTo(EtcdErrors.UNHEALTHY);
        members(1, 4);
        strict(Map.of());
        assertThat(remove(1).end()).isEqualTo(EtcdErrors.NOT_ENOUGH_MEMBERS);
    }
}
