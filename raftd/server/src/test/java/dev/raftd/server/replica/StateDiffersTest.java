package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.storage.SnapshotGate;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.server.store.members.MemberChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// One member's log contains a different entry with a valid checksum, which neither the disk checks nor Raft can detect.
class StateDiffersTest {
    private static final ReplicaConfig.ReplicaLimits SMALL = new ReplicaConfig.ReplicaLimits(20, 1_000,
            new ReplicaConfig.Compaction(7_000, 5), 1_000, new ReplicaConfig.KeptReadys(50, 1 << 20),
            new ReplicaConfig.FlowControl(8, 2_000, 1 << 20), 20_000);

    /// Kills the member, changes the value in its entry at the index, and starts it again.
    static void tamper(TestCluster cluster, long id, long index) {
        cluster.kill(id);
        DataDir dir = DataDir.open(cluster.nodes.get(id).disk, new Identity(id, 42));
        try (SegmentedLog log = CrashRecovery.open(dir, new LogConfig(64 << 10, 1 << 20, 1)).log()) {
            List<Entry> entries = new ArrayList<>(log.entries(index, log.lastIndex() + 1, Long.MAX_VALUE));
            entries.set(0, withOtherValue(entries.getFirst()));
            log.append(HardState.EMPTY, entries);
            log.sync();
        }
        dir.close();
        cluster.start(id);
    }

    private static Entry withOtherValue(Entry e) {
        Proposal proposal = ((DecodedEntry.DecodedCommand) CommandCodec.decode(e.data())).proposal();
        KeyWrite put = KeyWrite.of(proposal.command());
        KeyWrite other = KeyWrite.put(put.key(), Bytes.utf8("other"), put.ifRevision());
        return new Entry(e.term(), e.index(), e.type(),
                CommandCodec.encode(new Proposal(proposal.origin(), proposal.requestId(), other.command())));
    }

    static long puts(TestCluster cluster, int count) {
        long last = 0;
        for (int i = 0; i < count; i++) {
            last = cluster.put(cluster.leader(), "key" + i, "value").index();
        }
        cluster.tick(2);
        cluster.converge();
        return last;
    }

    private static Result<StoreView> read(TestCluster cluster, long id, boolean serializable) {
        return cluster.ask(reply -> cluster.replica(id).requests().read(serializable, reply));
    }

    private static Failure write(TestCluster cluster, long id) {
        return TestCluster
                .failure(cluster.<WriteResponse>ask(reply -> cluster.replica(id).requests().write(TestCluster.put("k", "v"), null, reply)));
    }

    private static List<Alarm> alarms(TestCluster cluster, long id) {
        return cluster.status(id).alarms();
    }

    @Test
    void equalStoresAreReportedAsEqualUpToTheLastIndex() {
        TestCluster cluster = TestCluster.of(3, 1);
        puts(cluster, 20);
        long last = cluster.store(1).appliedIndex();
        cluster.compareStores();
        for (long id = 1; id <= 3; id++) {
            assertThat(alarms(cluster, id)).isEmpty();
            assertThat(cluster.status(id).store().agreedIndex()).isEqualTo(last);
            assertThat(cluster.status(id).store().hash()).isEqualTo(cluster.status(1).store().hash()).hasSize(16);
            assertThat(cluster.replica(id).requests().notServingReason()).isNull();
        }
    }

    @Test
    void aMemberWithADifferentStoreIsReportedAndStopsServing() {
        TestCluster cluster = TestCluster.of(3, 2);
        long last = puts(cluster, 30);
        long corrupted = cluster.follower();
        tamper(cluster, corrupted, last - 7);
        puts(cluster, 5);
        assertThat(TestCluster.ok(read(cluster, corrupted, true))).as("before the comparison").isNotNull();
        cluster.compareStores();
        for (long id = 1; id <= 3; id++) {
            assertThat(alarms(cluster, id)).singleElement().satisfies(alarm -> {
                assertThat(alarm.code()).isEqualTo("state_differs");
                assertThat(alarm.detail())
                        .startsWith(
                                "since index " + (last - 7) + " the store of member " + corrupted + " differs from that of the majority");
            });
        }
        for (long id = 1; id <= 3; id++) {
            if (id == corrupted) {
                assertThat(TestCluster.failure(read(cluster, id, true)).code()).isEqualTo(ErrorCode.STATE_DIFFERS);
                assertThat(TestCluster.failure(read(cluster, id, false)).code()).isEqualTo(ErrorCode.STATE_DIFFERS);
                assertThat(write(cluster, id)).extracting(Failure::code, Failure::outcome).containsExactly(ErrorCode.STATE_DIFFERS,
                        Outcome.NOT_APPLIED);
                assertThat(cluster.replica(id).requests().notServingReason()).isNotNull();
            } else {
                assertThat(cluster.get(id, "key0")).isEqualTo("value");
                assertThat(cluster.replica(id).requests().notServingReason()).isNull();
            }
        }
        cluster.put(cluster.leader(), "still", "served");
        cluster.compareStores();
        assertThat(alarms(cluster, cluster.leader()).getFirst().detail()).contains("since index " + (last - 7) + " ");
    }

    /// Gives the members a wrong store, lets them find out, and restarts them.
    private static void restartWithVerdict(TestCluster cluster, long... ids) {
        long last = puts(cluster, 4);
        for (long id : ids) {
            tamper(cluster, id, last - 3);
            puts(cluster, 3);
        }
        cluster.compareStores();
        for (long id : ids) {
            cluster.kill(id);
            assertThat(cluster.start(id).comparison().isWrong()).isTrue();
        }
    }

    @Test
    void aRestartedMemberServesNothingFromItsFirstMoment() {
        TestCluster cluster = TestCluster.of(3, 11);
        long corrupted = cluster.follower();
        restartWithVerdict(cluster, corrupted);
        assertThat(TestCluster.failure(read(cluster, corrupted, true)).code()).isEqualTo(ErrorCode.STATE_DIFFERS);
        cluster.tick(5);
        assertThat(TestCluster.failure(read(cluster, corrupted, false)).code()).isEqualTo(ErrorCode.STATE_DIFFERS);
        assertThat(alarms(cluster, corrupted)).singleElement().usingRecursiveComparison().ignoringFields("kind", "facts")
                .isEqualTo(alarms(cluster, cluster.leader()).getFirst());
    }

    @Test
    void aVerdictThatCannotBeStoredHoldsAndIsStoredLater() {
        TestCluster cluster = TestCluster.of(3, 12);
        long corrupted = cluster.follower();
        tamper(cluster, corrupted, puts(cluster, 10) - 3);
        puts(cluster, 3);
        SimDisks.failNow(cluster.nodes.get(corrupted).disk);
        cluster.compareStores();
        assertThat(cluster.replica(corrupted).isVerdictStored()).isFalse();
        assertThat(write(cluster, corrupted).code()).isEqualTo(ErrorCode.STATE_DIFFERS);
        cluster.replica(corrupted).keepVerdict();
        cluster.kill(corrupted);
        assertThat(cluster.start(corrupted).comparison().isWrong()).isTrue();
    }

    @Test
    void twoRestartedMembersDoNotPassTheLeadershipBackAndForth() {
        for (long first : List.of(1L, 4L)) {
            TestCluster cluster = TestCluster.of(5, 13);
            transfer(cluster, 3);
            restartWithVerdict(cluster, first, first + 1);
            cluster.tick(5);
            transfer(cluster, first);
            cluster.tick(5 * TestCluster.ELECTION_TICKS);
            assertThat(cluster.leader()).isNotIn(first, first + 1);
        }
    }

    private static void transfer(TestCluster cluster, long to) {
        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(cluster.leader()).requests().transfer(to, reply)));
    }

    @Test
    void aRestartedMemberThatMustLeadSendsNoSnapshotAndExpiresNoLease() {
        TestCluster cluster = TestCluster.of(3, 14, SMALL);
        long leader = cluster.leader();
        long corrupted = cluster.follower();
        long behind = 6 - leader - corrupted;
        restartWithVerdict(cluster, corrupted);
        cluster.isolate(behind);
        for (int i = 0; i < 300; i++) {
            cluster.put(leader, "key" + i, "v".repeat(1_000));
        }
        TestCluster.ok(cluster.<CommandResult>ask(
                reply -> cluster.replica(leader).requests().write(Requester.ANONYMOUS, new Command.GrantLease(7, 2), null, reply)));
        cluster.drops = message -> message.type() == MessageType.MSG_TIMEOUT_NOW && message.from() == corrupted;
        transfer(cluster, corrupted);
        assertThat(cluster.nodes.get(corrupted).recovered.log().firstIndex()).isGreaterThan(100);
        cluster.heal();
        cluster.drops = message -> message.type() == MessageType.MSG_TIMEOUT_NOW;
        cluster.tick(20 * TestCluster.ELECTION_TICKS);
        assertThat(cluster.leader()).isEqualTo(corrupted);
        assertThat(cluster.replica(behind).instruments().counters().snapshotsInstalled.sum()).isZero();
        assertThat(cluster.replica(corrupted).waiting().writes()).as("expiries that wait for the next leader").isZero();
        assertThat(cluster.store(leader).leaseCount()).isEqualTo(1);
        cluster.drops = message -> false;
        cluster.until("a correct leader's snapshot", () -> cluster.replica(behind).instruments().counters().snapshotsInstalled.sum() > 0);
    }

    @Test
    void waitingRequestsAreAnsweredWhenADifferenceIsFound() {
        TestCluster cluster = TestCluster.of(3, 3);
        long last = puts(cluster, 10);
        long corrupted = cluster.follower();
        tamper(cluster, corrupted, last - 3);
        puts(cluster, 5);
        cluster.drops = message -> true;
        PendingReply<StoreView> read = TestCluster.begin(reply -> cluster.replica(corrupted).requests().read(false, reply));
        PendingReply<WriteResponse> write = TestCluster
                .begin(reply -> cluster.replica(corrupted).requests().write(TestCluster.put("k", "v"), null, reply));
        cluster.settle();
        cluster.compareStores();
        assertThat(TestCluster.failure(read.answer()).code()).isEqualTo(ErrorCode.STATE_DIFFERS);
        assertThat(TestCluster.failure(write.answer())).extracting(Failure::code, Failure::outcome).containsExactly(
                ErrorCode.STATE_DIFFERS, Outcome.UNKNOWN);
    }

    @Test
    void aLeaderWithADifferentStoreTransfersItsLeadership() {
        TestCluster cluster = TestCluster.of(3, 4);
        long last = puts(cluster, 10);
        long corrupted = cluster.follower();
        tamper(cluster, corrupted, last - 3);
        puts(cluster, 3);
        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(cluster.leader()).requests().transfer(corrupted, reply)));
        cluster.until("the corrupted member leads", () -> cluster.leader() == corrupted);
        cluster.compareStores();
        cluster.until("another member leads", () -> cluster.leader() != corrupted);
        long leader = cluster.leader();
        cluster.isolate(leader);
        cluster.until("the third member leads", () -> cluster.leader() != leader);
        assertThat(cluster.leader()).isNotEqualTo(corrupted);
        cluster.tick(10 * TestCluster.ELECTION_TICKS);
        assertThat(cluster.leader()).isNotEqualTo(corrupted);
        assertThat(cluster.put(cluster.leader(), "still", "served").revision()).isPositive();
    }

    @Test
    void aMemberWithADifferentStoreLeadsOnlyUntilAnotherCanTakeOver() {
        TestCluster cluster = TestCluster.of(3, 10);
        long last = puts(cluster, 10);
        long leader = cluster.leader();
        long corrupted = cluster.follower();
        long correct = 6 - leader - corrupted;
        tamper(cluster, corrupted, last - 3);
        puts(cluster, 3);
        cluster.compareStores();
        cluster.isolate(correct);
        cluster.put(leader, "committed", "by the leader and the corrupted member");
        cluster.kill(leader);
        cluster.heal();
        cluster.until("the correct member leads", () -> cluster.leader() == correct);
        assertThat(cluster.get(correct, "committed")).isNotNull();
        assertThat(cluster.put(correct, "still", "served").revision()).isPositive();
    }

    @Test
    void twoMembersWithDifferentStoresBothKeepServing() {
        TestCluster cluster = TestCluster.of(2, 5);
        long last = puts(cluster, 10);
        tamper(cluster, cluster.follower(), last - 2);
        puts(cluster, 3);
        cluster.compareStores();
        for (long id = 1; id <= 2; id++) {
            assertThat(alarms(cluster, id)).singleElement()
                    .satisfies(alarm -> assertThat(alarm.detail()).startsWith("since index " + (last - 2))
                            .contains("the correct store is unknown"));
            assertThat(TestCluster.ok(read(cluster, id, false))).isNotNull();
        }
    }

    @Test
    void theAlarmEndsWhenTheMemberIsRemoved() {
        TestCluster cluster = TestCluster.of(3, 6);
        long last = puts(cluster, 10);
        long corrupted = cluster.follower();
        tamper(cluster, corrupted, last - 3);
        puts(cluster, 3);
        cluster.compareStores();
        cluster.kill(corrupted);
        cluster.compareStores();
        assertThat(alarms(cluster, cluster.leader())).as("the stopped member may still be corrupted").hasSize(1);
        long leader = cluster.leader();
        TestCluster
                .ok(cluster.<MembersResponse>ask(
                        reply -> cluster.replica(leader).requests().change(new MemberChange.Remove(corrupted), true, reply)));
        cluster.tick(2);
        cluster.compareStores();
        cluster.nodes.values().stream().filter(node -> node.replica != null)
                .forEach(node -> assertThat(alarms(cluster, node.id)).isEmpty());
    }

    @Test
    void storesAreEqualAfterASnapshotAndARestart() {
        TestCluster cluster = TestCluster.of(3, 7, SMALL);
        long behind = cluster.follower();
        cluster.isolate(behind);
        for (int i = 0; i < 300; i++) {
            cluster.put(cluster.leader(), "key" + i, "value");
        }
        cluster.heal();
        cluster.tick(30);
        puts(cluster, 3);
        assertThat(cluster.replica(behind).instruments().counters().snapshotsInstalled.sum()).isPositive();
        cluster.kill(cluster.leader());
        cluster.tick(30);
        cluster.nodes.values().stream().filter(node -> node.replica == null).forEach(node -> cluster.start(node.id));
        puts(cluster, 3);
        long last = cluster.store(1).appliedIndex();
        cluster.compareStores();
        for (long id = 1; id <= 3; id++) {
            assertThat(alarms(cluster, id)).isEmpty();
            assertThat(cluster.replica(id).observe().agreedIndex()).isEqualTo(last);
        }
    }

    @Test
    void aDifferentStoreIsNotSentAsASnapshot() {
        TestCluster cluster = TestCluster.of(3, 8, SMALL);
        puts(cluster, 40);
        Conditions conditions = new Conditions(1);
        SnapshotGate offered = new SnapshotGate(cluster.nodes.get(1L).recovered.log(),
                cluster.nodes.get(1L).recovered.log().initialState().confState(), conditions);
        assertThat(offered.snapshot()).isNotNull();
        conditions.raise(new MemberCondition.Diverged("it differs", List.of(), null));
        assertThat(offered.snapshot()).isNull();
        assertThat(offered.takeSnapshotRequest()).isFalse();
    }

    @Test
    void hashesAreReportedUpToTheAppliedIndex() {
        TestCluster cluster = TestCluster.of(1, 9);
        puts(cluster, 3);
        assertThat(cluster.replica(1).answer(new HashRequest(Long.MAX_VALUE, 1, 1)).hashes()).containsExactly(cluster.store(1).hash());
        assertThat(cluster.replica(1).answer(new HashRequest(Long.MAX_VALUE, 1, 1)).to())
                .isEqualTo(cluster.store(1).appliedIndex());
    }
}
