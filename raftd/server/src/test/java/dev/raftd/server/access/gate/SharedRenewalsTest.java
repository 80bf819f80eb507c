package dev.raftd.server.access.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.access.gate.RenewalCodec.Renewal;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.replica.host.WakeUpBatch;
import dev.raftd.server.replica.requests.PeerCalls;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Member 2 renews leases at member 1, where a lease has ten times its id as its time to live.
final class SharedRenewalsTest {
    private static final int LEASE_SECONDS_MIN = 3;
    private static final long REFUSED_LEASE = 13;
    private static final Caller ALICE = caller("10.0.0.1:4000", new Credential.VerifiedUser("älice", Credential.Proof.LOGIN, 7));
    private static final Caller GUEST = caller("10.0.0.2:4000", Credential.ABSENT);

    private final Queue<Message> wire = new ArrayDeque<>();
    private boolean isBusy;
    private final PeerCalls leaderCalls = new PeerCalls(1, 100, wire::add, _ -> isBusy);
    private final PeerCalls followerCalls = new PeerCalls(2, 200, wire::add, _ -> isBusy);
    private final List<Renewal> served = new ArrayList<>();
    private final List<Long> results = new ArrayList<>();
    private long leader = 1;
    private final SharedRenewals atLeader = new SharedRenewals(1, LEASE_SECONDS_MIN, () -> leader, leaderCalls, (renewal, seconds) -> {
        served.add(renewal);
        seconds.accept(renewal.lease() == REFUSED_LEASE ? SharedRenewals.UNANSWERED : 10 * renewal.lease());
    });
    private final SharedRenewals follower = new SharedRenewals(2, LEASE_SECONDS_MIN, () -> leader, followerCalls,
            (_, seconds) -> seconds.accept(SharedRenewals.UNANSWERED));

    private static Caller caller(String address, Credential credential) {
        return new Caller(address, ListenerRole.CLIENTS, false, credential, "grpc-go/1.71", 5);
    }

    private boolean renew(long lease) {
        return follower.renew(GUEST, lease, results::add);
    }

    /// Returns the number of requests.
    private int deliver() {
        int requests = 0;
        for (Message m = wire.poll(); m != null; m = wire.poll()) {
            requests += m.to() == 1 ? 1 : 0;
            assertThat((m.to() == 1 ? leaderCalls : followerCalls).received(m)).isTrue();
        }
        return requests;
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            follower.tick();
        }
    }

    @Test
    void renewalsThatArriveTogetherShareOneMessageAndKeepTheirCallers() {
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            follower.renew(ALICE, 1, results::add);
            follower.renew(ALICE, 0, results::add);
            follower.renew(GUEST, REFUSED_LEASE, results::add);
            follower.renew(ALICE, 4, results::add);
        }
        assertThat(deliver()).isEqualTo(1);
        assertThat(results).containsExactly(10L, 0L, SharedRenewals.UNANSWERED, 40L);
        assertThat(served).extracting(r -> List.of(r.caller().address(), r.caller().credential(), r.caller().agent()))
                .isEqualTo(List.of(ALICE, ALICE, GUEST, ALICE).stream().map(c -> List.of(c.address(), c.credential(), c.agent())).toList());
        assertThat(served).allMatch(renewal -> renewal.caller().isForwarded());
        assertThat(renew(5)).as("a refusal does not end the batches").isTrue();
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
    void aFullQueueSendsFurtherRenewalsTheOtherWay() {
        int accepted = 0;
        while (renew(1)) {
            accepted++;
        }
        assertThat(accepted).isEqualTo(SharedRenewals.QUEUED_MAX + 2);
        deliver();
        assertThat(results).isEqualTo(Collections.nCopies(accepted, 10L));
    }

    @Test
    void aLeaderThatRespondsWithoutResultsIsAskedAgainOnlyAfterAPause() {
        renew(1);
        Message request = wire.remove();
        followerCalls.received(Message.builder(MessageType.MSG_READ_INDEX_RESP).from(1).to(2).index(9).entries(request.entries()).build());
        assertThat(results).containsExactly(SharedRenewals.UNANSWERED);
        tick(SharedRenewals.PAUSE_TICKS - 1);
        assertThat(renew(1)).isFalse();
        tick(1);
        assertThat(renew(1)).isTrue();
    }

    @Test
    void aLateResponseIsIgnoredAndTheQueueDoesNotWaitAgain() {
        List.of(1, 2, 3).forEach(this::renew);
        tick(SharedRenewals.TIMEOUT_TICKS_PER_SECOND * LEASE_SECONDS_MIN - 1);
        assertThat(results).isEmpty();
        tick(1);
        assertThat(deliver()).isEqualTo(2);
        assertThat(results).isEqualTo(Collections.nCopies(3, SharedRenewals.UNANSWERED));
    }

    @Test
    void aNewLeaderEndsTheWaitAndGetsBatchesAtOnce() {
        renew(1);
        wire.clear();
        leader = 3;
        tick(1);
        assertThat(results).containsExactly(SharedRenewals.UNANSWERED);
        assertThat(renew(1)).isTrue();
        assertThat(wire).extracting(Message::to).containsExactly(3L);
    }

    @Test
    void aResponseForAnEarlierProcessRenewsNothing() {
        new PeerCalls(2, 199, wire::add, _ -> isBusy).call(1, RenewalCodec.encode(List.of(new Renewal(GUEST, 9))), _ -> {});
        renew(1);
        deliver();
        assertThat(results).containsExactly(10L);
    }

    @Test
    void someRenewalsCannotJoinABatch() {
        assertThat(atLeader.renew(GUEST, 1, results::add)).as("on the leader").isFalse();
        assertThat(follower.renew(Caller.of(null, ListenerRole.PEERS), 1, results::add)).as("forwarded already").isFalse();
        Credential longName = new Credential.VerifiedUser("u".repeat(100_000), Credential.Proof.LOGIN, 7);
        assertThat(follower.renew(GUEST.with(longName), 1, results::add)).as("a very long name").isFalse();
        isBusy = true;
        assertThat(renew(1)).as("behind many entries").isFalse();
        isBusy = false;
        leader = 0;
        assertThat(renew(1)).as("without a leader").isFalse();
        assertThat(wire).isEmpty();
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
