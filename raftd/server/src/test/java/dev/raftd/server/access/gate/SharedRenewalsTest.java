package dev.raftd.server.access.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.raftpb.Message;
import dev.raftd.server.access.gate.RenewalCodec.Renewal;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.transport.ExpressRules;
import dev.raftd.server.replica.host.WakeUpBatch;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.replica.requests.PeerCalls;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.WriteResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Member 2 renews leases at member 1, where a lease has ten times its id as its time to live.
final class SharedRenewalsTest {
    private static final int REPEAT_TICKS = 10;
    private static final int TIMEOUT_TICKS = 100;
    private static final long DENIED_LEASE = 13;
    private static final Caller ALICE = caller("10.0.0.1:4000", new Credential.VerifiedUser("älice", Credential.Proof.LOGIN, 7));
    private static final Caller GUEST = caller("10.0.0.2:4000", Credential.ABSENT);

    private final Queue<Message> wire = new ArrayDeque<>();
    private final FakeMember atLeader = new FakeMember(1);
    private final FakeMember follower = new FakeMember(2);
    /// The granted seconds, or an error code.
    private final List<Object> results = new ArrayList<>();
    private long leader = 1;
    /// The leader does not finish the renewal of this lease.
    private long waitingLease = -1;
    private boolean expectsLeader = true;

    private final class FakeMember implements SharedRenewals.LocalLeases {
        final long id;
        final PeerCalls calls;
        final SharedRenewals renewals;
        final List<Renewal> served = new ArrayList<>();
        @Nullable
        Failure failure;

        FakeMember(long id) {
            this.id = id;
            calls = new PeerCalls(id, 100 * id, wire::add);
            renewals = new SharedRenewals(id, 2, 100 * TIMEOUT_TICKS, calls, this);
        }

        @Override
        public long leader() {
            return leader;
        }

        @Override
        public boolean expectsLeader() {
            return expectsLeader;
        }

        @Override
        public boolean isServing() {
            return failure == null;
        }

        @Override
        public boolean refuses(Caller caller, long lease) {
            return lease == DENIED_LEASE;
        }

        @Override
        public void renew(Caller caller, long lease, Reply<@Nullable LeaseTime> reply) {
            served.add(new Renewal(caller, lease));
            if (leader == id && lease == waitingLease) {
                return;
            }
            if (failure != null) {
                reply.failed(failure);
            } else if (refuses(caller, lease) || leader != id) {
                reply.failed(failure(refuses(caller, lease) ? ErrorCode.PERMISSION_DENIED : ErrorCode.LEADER_CHANGED));
            } else {
                reply.ok(lease == 0 ? null : new LeaseTime(lease, 10 * lease, 0));
            }
        }
    }

    private static Failure failure(ErrorCode code) {
        return Failure.notApplied(code, "refused");
    }

    private static Caller caller(String address, Credential credential) {
        return new Caller(address, ListenerRole.CLIENTS, false, credential, "grpc-go/1.71", 5);
    }

    private Runnable renew(Caller caller, long lease) {
        return follower.renewals.renew(caller, lease, result -> results.add(switch (result) {
            case Result.Ok<?>(LeaseTime time) -> time.grantedSeconds();
            case Result.Ok<?> _ -> 0L;
            case Result.Failed<?>(Failure failure) -> failure.code();
        }));
    }

    private void renew(long lease) {
        var _ = renew(GUEST, lease);
    }

    /// Returns the number of requests.
    private int deliver() {
        int requests = 0;
        for (Message m = wire.poll(); m != null; m = wire.poll()) {
            requests += m.to() == 1 ? 1 : 0;
            assertThat((m.to() == 1 ? atLeader : follower).calls.received(m)).isTrue();
        }
        return requests;
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            follower.renewals.tick();
        }
    }

    @Test
    void aRenewalThatWaitsForACommitDoesNotHoldUpItsBatch() {
        waitingLease = 2;
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            renew(1);
            renew(2);
        }
        deliver();
        for (int i = 0; i < 3; i++) {
            atLeader.renewals.tick();
        }
        deliver();
        assertThat(results).containsExactly(10L);
        waitingLease = -1;
        tick(1);
        deliver();
        assertThat(results).containsExactly(10L, 20L);
    }

    @Test
    void aBatchThatABrokenLinkHasDroppedIsRepeatedAtTheNextTick() {
        renew(1);
        wire.clear();
        follower.calls.unreachable(1);
        tick(1);
        deliver();
        assertThat(results).containsExactly(10L);
    }

    @Test
    void aBatchThatArrivesTwiceRenewsOnce() {
        renew(1);
        wire.add(wire.element());
        deliver();
        assertThat(atLeader.served).hasSize(1);
    }

    @Test
    void renewalsThatArriveTogetherShareOneMessageAndKeepTheirCallers() {
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            renew(ALICE, 1);
            renew(GUEST, 0);
            renew(ALICE, DENIED_LEASE);
            renew(ALICE, 4);
        }
        assertThat(deliver()).isEqualTo(1);
        assertThat(results).containsExactly(10L, 0L, ErrorCode.PERMISSION_DENIED, 40L);
        assertThat(atLeader.served).extracting(r -> List.of(r.caller().address(), r.caller().credential(), r.caller().agent()))
                .isEqualTo(List.of(ALICE, GUEST, ALICE).stream().map(c -> List.of(c.address(), c.credential(), c.agent())).toList());
        assertThat(atLeader.served).allMatch(renewal -> renewal.caller().isForwarded());
    }

    @Test
    void aRenewalNeverJoinsABatchThatWasSentBeforeIt() {
        for (long lease = 1; lease <= 10; lease++) {
            renew(lease);
        }
        assertThat(wire).hasSize(2);
        assertThat(deliver()).isEqualTo(3);
        assertThat(results).containsExactly(10L, 20L, 30L, 40L, 50L, 60L, 70L, 80L, 90L, 100L);
    }

    @Test
    void onASlowLinkARenewalDoesNotWaitForEarlierBatches() {
        List.of(1, 2, 3).forEach(this::renew);
        tick(1);
        assertThat(wire).hasSize(3);
    }

    @Test
    void aLateResponseCountsAlthoughTheRenewalWasRepeated() {
        renew(1);
        Message first = wire.remove();
        tick(TIMEOUT_TICKS - 1);
        assertThat(wire).as("after 1, 3 and 7 s").hasSize(3);
        atLeader.calls.received(first);
        follower.calls.received(List.copyOf(wire).getLast());
        assertThat(results).containsExactly(10L);
        deliver();
        tick(TIMEOUT_TICKS);
        assertThat(results).containsExactly(10L);
        assertThat(wire).isEmpty();
    }

    @Test
    void aLostRenewalIsRepeated() {
        renew(1);
        wire.clear();
        tick(REPEAT_TICKS);
        deliver();
        assertThat(results).containsExactly(10L);
    }

    @Test
    void theRemainingTimeExcludesTheWait() {
        List<Result<LeaseTime>> times = new ArrayList<>();
        follower.renewals.renew(GUEST, 1, times::add);
        tick(25);
        deliver();
        assertThat(times).containsExactly(new Result.Ok<>(new LeaseTime(1, 10, 7)));
    }

    @Test
    void aSilentLeaderIsReportedAfterTheTimeout() {
        renew(1);
        tick(TIMEOUT_TICKS);
        deliver();
        assertThat(results).containsExactly(ErrorCode.LEADER_UNREACHABLE);
    }

    @Test
    void aCancelledRenewalIsNeitherRepeatedNorAnswered() {
        renew(GUEST, 1).run();
        tick(TIMEOUT_TICKS);
        assertThat(deliver()).isOne();
        assertThat(results).isEmpty();
    }

    @Test
    void aRenewalWaitsForAnElectionAndFollowsEachNewLeaderAtOnce() {
        leader = 0;
        renew(1);
        tick(3 * REPEAT_TICKS);
        leader = 4;
        tick(1);
        leader = 3;
        tick(1);
        assertThat(wire).extracting(Message::to).containsExactly(4L, 3L);
        leader = 2;
        tick(1);
        assertThat(results).containsExactly(10L);
    }

    @Test
    void withoutAProspectOfALeaderThisMemberGivesTheReason() {
        leader = 0;
        expectsLeader = false;
        follower.failure = failure(ErrorCode.NO_LEADER);
        renew(1);
        assertThat(results).containsExactly(ErrorCode.NO_LEADER);
    }

    @Test
    void aMemberThatStopsDoesNotRepeatARenewal() {
        renew(1);
        follower.failure = failure(ErrorCode.SHUTTING_DOWN);
        tick(REPEAT_TICKS);
        assertThat(results).containsExactly(ErrorCode.SHUTTING_DOWN);
    }

    @Test
    void aRefusalThatThisMemberCannotExplainIsRetried() {
        atLeader.failure = failure(ErrorCode.OVERLOADED);
        renew(1);
        deliver();
        assertThat(results).isEmpty();
        atLeader.failure = null;
        tick(1);
        deliver();
        assertThat(results).containsExactly(10L);
    }

    @Test
    void theRefusalOfAnOverdueLeaseUnderTheAlarmReachesTheClient() {
        atLeader.failure = KeyWriteReply.failure(new WriteResult.WriteRefused(0, StoreRefusal.CORRUPT));
        renew(1);
        deliver();
        assertThat(results).containsExactly(ErrorCode.CORRUPT_ALARM);
    }

    @Test
    void aResponseForAnEarlierProcessRenewsNothing() {
        new PeerCalls(2, 199, wire::add).call(1, RenewalCodec.encode(List.of(new Renewal(GUEST, 9))), _ -> {});
        renew(1);
        deliver();
        assertThat(results).containsExactly(10L);
    }

    @Test
    void aForwardedRenewalIsNotForwardedAgain() {
        renew(Caller.of(null, ListenerRole.PEERS), 1);
        assertThat(results).containsExactly(ErrorCode.LEADER_CHANGED);
        assertThat(wire).isEmpty();
    }

    @Test
    void longNamesKeepABatchSmallEnoughToOvertakeEntries() {
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            renew(GUEST.with(new Credential.VerifiedUser("u".repeat(100_000), Credential.Proof.CERTIFICATE, 0)), 1);
            for (int i = 0; i < RenewalCodec.COUNT_MAX; i++) {
                renew(GUEST.with(new Credential.VerifiedUser("u".repeat(1_000) + i, Credential.Proof.LOGIN, 7)), 1);
            }
        }
        assertThat(wire).allMatch(message -> ExpressRules.overtakes(message, ExpressRules.BEHIND_BYTES));
        deliver();
        assertThat(results).isEqualTo(Collections.nCopies(RenewalCodec.COUNT_MAX + 1, 10L));
        assertThat(atLeader.served).filteredOn(renewal -> renewal.caller().user() == null).hasSize(1);
    }

    @Test
    void anInvalidRequestRenewsNothing() {
        byte[] valid = RenewalCodec.encode(List.of(new Renewal(ALICE, 1)));
        for (int length = 0; length < valid.length; length++) {
            assertThat(RenewalCodec.decode(Arrays.copyOf(valid, length))).isEmpty();
        }
        assertThat(RenewalCodec.decode(RenewalCodec.encode(Collections.nCopies(RenewalCodec.COUNT_MAX + 1, new Renewal(GUEST, 1)))))
                .isEmpty();
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            byte[] damaged = valid.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            assertThat(RenewalCodec.decode(damaged)).hasSizeLessThanOrEqualTo(damaged[0] == valid[0] ? 1 : 0);
        }
    }
}
