package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.TransferResponse;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SimDisks;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaseCheckpointTest {
    private static final long LEASE = 7;
    private static final int TTL_SECONDS = 60;
    private static final int TICKS_PER_SECOND = 10;

    private final TestCluster cluster = new TestCluster(1);

    private void start(ReplicaConfig.Features features) {
        for (long id = 1; id <= 3; id++) {
            cluster.addNode(id, SimDisks.fresh());
            cluster.nodes.get(id).features = features;
        }
        cluster.bootstrap(3);
        cluster.tick(ELECTION_TICKS);
        grant(LEASE);
    }

    private void grant(long id) {
        Command grant = new Command.GrantLease(id, TTL_SECONDS);
        TestCluster.ok(cluster.<CommandResult>ask(reply -> cluster.replica(cluster.leader()).requests().write(grant, null, reply)));
    }

    private void pass(int seconds) {
        cluster.tick(seconds * TICKS_PER_SECOND);
    }

    private void changeLeader() {
        TestCluster.ok(
                cluster.<TransferResponse>ask(reply -> cluster.replica(cluster.leader()).requests().transfer(cluster.follower(), reply)));
    }

    private Result<@Nullable LeaseTime> ask(boolean renew) {
        return cluster.ask(reply -> cluster.replica(cluster.leader()).requests().lease(LEASE, renew, reply));
    }

    private long remainingSeconds() {
        return Objects.requireNonNull(TestCluster.ok(ask(false))).remainingSeconds();
    }

    private long appliedIndex() {
        return cluster.store(cluster.leader()).appliedIndex();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7, 25})
    void aLeaseEndsAlthoughLeadersKeepChangingButNotEarly(int termSeconds) {
        start(ReplicaConfig.Features.DEFAULT);
        int seconds = 0;
        while (cluster.store(cluster.leader()).leaseCount() > 0 && seconds < 10 * TTL_SECONDS) {
            pass(1);
            seconds++;
            if (seconds % termSeconds == 0) {
                changeLeader();
            }
        }
        assertThat(seconds).isBetween(TTL_SECONDS + 1, 2 * TTL_SECONDS);
    }

    @Test
    void withoutCheckpointsANewLeaderGrantsTheTtlAndAnElectionTimeout() {
        start(new ReplicaConfig.Features(FormatLevel.NEWEST, 0));
        long index = appliedIndex();
        pass(40);
        assertThat(appliedIndex()).isEqualTo(index);
        changeLeader();
        assertThat(remainingSeconds()).isEqualTo(TTL_SECONDS);
    }

    @Test
    void theRemainingTimeSurvivesARestartOfAllMembers() {
        start(ReplicaConfig.Features.DEFAULT);
        pass(40);
        for (long id = 1; id <= 3; id++) {
            cluster.kill(id);
            cluster.start(id);
        }
        assertThat(remainingSeconds()).isBetween(20L, 26L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaseIsReportedGoneOnlyOnceItsExpiryIsApplied(boolean renew) {
        start(new ReplicaConfig.Features(FormatLevel.NEWEST, 0));
        long leader = cluster.leader();
        pass(TTL_SECONDS - 1);
        cluster.drops = message -> message.type() == MessageType.MSG_APP;
        pass(3);
        List<Result<LeaseTime>> answers = new ArrayList<>();

        cluster.replica(leader).requests().lease(LEASE, renew, answers::add);
        cluster.tick(2);

        assertThat(answers).isEmpty();
        assertThat(cluster.store(leader).leaseCount()).isOne();
        cluster.drops = _ -> false;
        cluster.until("the answer", () -> !answers.isEmpty());
        assertThat(TestCluster.ok(answers.getFirst())).isNull();
        assertThat(cluster.store(leader).leaseCount()).isZero();
    }

    @Test
    void theNextLeaderHonoursARenewal() {
        start(ReplicaConfig.Features.DEFAULT);
        pass(55);
        assertThat(TestCluster.ok(ask(true))).isNotNull();
        cluster.kill(cluster.leader());
        assertThat(remainingSeconds()).isEqualTo(TTL_SECONDS);
    }

    @Test
    void aRenewalIsNotConfirmedWhileTheCheckpointExists() {
        start(ReplicaConfig.Features.DEFAULT);
        pass(20);
        cluster.drops = message -> message.type() == MessageType.MSG_APP;
        assertThat(TestCluster.failure(ask(true)).detail()).isEqualTo("the leader could not commit the renewal");
        assertThat(ask(true)).as("the second attempt").isInstanceOf(Result.Failed.class);
        cluster.drops = _ -> false;
        assertThat(TestCluster.ok(ask(true))).isNotNull();
        try (StoreView view = cluster.view(cluster.leader())) {
            assertThat(view.leaseCheckpoints().endMillis()).isEmpty();
        }
    }

    @Test
    void aCheckpointIsRemovedWhileTheLeadershipIsBeingConfirmed() {
        start(ReplicaConfig.Features.DEFAULT);
        pass(20);
        long index = appliedIndex();
        List<Result<LeaseTime>> answers = new ArrayList<>();
        cluster.drops = message -> message.type() == MessageType.MSG_HEARTBEAT_RESP;

        cluster.replica(cluster.leader()).requests().lease(LEASE, true, answers::add);
        cluster.tick(2);

        assertThat(answers).isEmpty();
        try (StoreView view = cluster.view(cluster.leader())) {
            assertThat(view.leaseCheckpoints().endMillis()).isEmpty();
        }
        cluster.drops = _ -> false;
        cluster.until("the answer", () -> !answers.isEmpty());
        assertThat(appliedIndex()).isEqualTo(index + 1);
    }

    @Test
    void aRenewalThatIsConfirmedBeforeTheRemovalOfItsCheckpointNeedsNoSecondEntry() {
        start(ReplicaConfig.Features.DEFAULT);
        pass(20);
        long index = appliedIndex();
        List<Result<LeaseTime>> answers = new ArrayList<>();
        cluster.drops = message -> message.type() == MessageType.MSG_APP;

        cluster.replica(cluster.leader()).requests().lease(LEASE, true, answers::add);
        cluster.tick(2);

        assertThat(answers).isEmpty();
        cluster.drops = _ -> false;
        cluster.until("the answer", () -> !answers.isEmpty());
        assertThat(TestCluster.ok(answers.getFirst())).isNotNull();
        assertThat(appliedIndex()).isEqualTo(index + 1);
    }

    @Test
    void aLeaseGetsNoCheckpointWhileItsRenewalIsBeingConfirmed() {
        start(ReplicaConfig.Features.DEFAULT);
        cluster.tick(TICKS_PER_SECOND - 2);
        long index = appliedIndex();
        cluster.drops = message -> message.type() == MessageType.MSG_HEARTBEAT_RESP;

        cluster.replica(cluster.leader()).requests().lease(LEASE, true, _ -> {});
        cluster.tick(TICKS_PER_SECOND / 2);

        assertThat(appliedIndex()).isEqualTo(index);
    }

    @Test
    void regularRenewalsWriteNoEntries() {
        start(ReplicaConfig.Features.DEFAULT);
        long index = appliedIndex();
        for (int i = 0; i < 6; i++) {
            assertThat(TestCluster.ok(ask(true))).isNotNull();
            pass(TTL_SECONDS / 3);
        }
        assertThat(appliedIndex()).isEqualTo(index);
    }

    @Test
    void idleLeasesShareOneEntryPerInterval() {
        start(ReplicaConfig.Features.DEFAULT);
        for (long id = 100; id < 1_300; id++) {
            grant(id);
        }
        pass(20);
        long index = appliedIndex();
        pass(20);
        assertThat(appliedIndex() - index).isEqualTo(4);
        try (StoreView view = cluster.view(cluster.follower())) {
            assertThat(view.leaseCheckpoints().endMillis()).hasSize(1_201);
        }
    }
}
