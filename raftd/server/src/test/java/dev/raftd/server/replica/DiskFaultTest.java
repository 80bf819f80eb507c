package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.begin;
import static dev.raftd.server.replica.TestCluster.failure;
import static dev.raftd.server.replica.TestCluster.ok;
import static dev.raftd.server.replica.TestCluster.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Alarm;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.StatusResponse.ScrubStatus;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.replica.host.DiskStalledException;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SimDisks;
import org.junit.jupiter.api.Test;

class DiskFaultTest {
    private static final String LARGE = "x".repeat(20_000);

    private void fill(TestCluster cluster, long id) {
        var disk = cluster.nodes.get(id).disk;
        SimDisks.bytesMax(disk, SimDisks.usedBytes(disk));
    }

    /// Sends writes whose compare fails, so that they use space in the log but not in the store.
    private static void fillLog(TestCluster cluster, long at, int writes) {
        KeyWrite write = KeyWrite.put(Bytes.utf8("k"), Bytes.utf8(LARGE), Long.MAX_VALUE);
        for (int i = 0; i < writes; i++) {
            Result<WriteResponse> answer = cluster.ask(reply -> cluster.replica(at).requests().write(write, null, reply));
            assertThat(failure(answer).code()).isEqualTo(ErrorCode.COMPARE_FAILED);
        }
    }

    @Test
    void aLeaderWithAFullDiskTransfersItsLeadership() {
        TestCluster cluster = TestCluster.of(3, 6);
        long full = cluster.leader();
        fill(cluster, full);
        for (int i = 0; i < 20; i++) {
            long at = cluster.leader();
            begin((Reply<WriteResponse> reply) -> cluster.replica(at).requests().write(put("k", LARGE), null, reply));
            cluster.tick(2);
        }
        long leader = cluster.leader();
        assertThat(leader).isNotEqualTo(full);
        cluster.put(leader, "a", "1");
        SimDisks.bytesMax(cluster.nodes.get(full).disk, Long.MAX_VALUE);
        cluster.converge();
        assertThat(cluster.get(full, "a")).isEqualTo("1");
    }

    @Test
    void aFollowerWithAFullDiskRejectsWritesImmediately() {
        TestCluster cluster = TestCluster.of(3, 11);
        long leader = cluster.leader();
        long full = leader == 1 ? 2 : 1;
        fill(cluster, full);
        for (int i = 0; i < 20; i++) {
            cluster.put(leader, "k", LARGE);
        }
        Result<WriteResponse> rejected = cluster.ask(reply -> cluster.replica(full).requests().write(put("a", "1"), null, reply));
        assertThat(failure(rejected).code()).isEqualTo(ErrorCode.NO_SPACE);
        assertThat(failure(rejected).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void aFollowerWithAFullDiskServesOnlySerializableReads() {
        TestCluster cluster = TestCluster.of(3, 11);
        long leader = cluster.leader();
        long full = leader == 1 ? 2 : 1;
        cluster.put(leader, "a", "1");
        assertThat(cluster.get(full, "a")).isEqualTo("1");
        fill(cluster, full);
        for (int i = 0; i < 20; i++) {
            cluster.put(leader, "k", LARGE);
        }
        PendingReply<StoreView> read = begin((Reply<StoreView> reply) -> cluster.replica(full).requests().read(false, reply));
        cluster.tick(2);
        assertThat(failure(read.answer()).code()).isEqualTo(ErrorCode.NO_SPACE);
        StoreView stale = ok(cluster.<StoreView>ask(reply -> cluster.replica(full).requests().read(true, reply)));
        assertThat(stale.get(Bytes.utf8("a")).value()).isEqualTo(Bytes.utf8("1"));
    }

    @Test
    void aSingleMemberWithAFullDiskContinuesOnceThereIsSpace() {
        TestCluster one = TestCluster.of(1, 7);
        fill(one, 1);
        PendingReply<WriteResponse> waiting = null;
        for (int i = 0; i < 20 && (waiting == null || waiting.answer() instanceof Result.Ok); i++) {
            waiting = begin((Reply<WriteResponse> reply) -> one.replica(1).requests().write(put("k", LARGE), null, reply));
            one.tick(1);
        }
        assertThat(waiting.answer()).isNull();
        Result<WriteResponse> rejected = one.ask(reply -> one.replica(1).requests().write(put("b", "2"), null, reply));
        assertThat(failure(rejected).code()).isEqualTo(ErrorCode.NO_SPACE);
        assertThat(failure(rejected).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        SimDisks.bytesMax(one.nodes.get(1L).disk, Long.MAX_VALUE);
        one.settle();
        assertThat(waiting.answer()).isInstanceOf(Result.Ok.class);
        one.put(1, "b", "2");
    }

    @Test
    void aFailedSyncStopsTheLogWriterWithoutAnyResponse() {
        TestCluster one = TestCluster.of(1, 8);
        SimDisks.failNow(one.nodes.get(1L).disk);
        PendingReply<WriteResponse> write = begin(
                (Reply<WriteResponse> reply) -> one.replica(1).requests().write(put("a", "1"), null, reply));
        assertThatThrownBy(() -> one.tick(1)).isInstanceOfSatisfying(StorageException.class,
                e -> assertThat(e.code()).isEqualTo(StorageException.StorageFault.IO));
        assertThat(write.answer()).isNull();
    }

    @Test
    void aLeaderWithAStalledDiskLosesItsLeadership() {
        TestCluster cluster = TestCluster.of(3, 9);
        long stalled = cluster.leader();
        cluster.nodes.get(stalled).duringSync = () -> cluster.tick(3 * TestCluster.ELECTION_TICKS);
        PendingReply<WriteResponse> write = begin(
                (Reply<WriteResponse> reply) -> cluster.replica(stalled).requests().write(put("a", "1"), null, reply));
        cluster.settle();
        assertThat(cluster.leader()).isNotEqualTo(stalled);
        assertThat(cluster.fatal).isEmpty();
        cluster.until("an answer", () -> write.answer() != null);
        assertThat(cluster.get(stalled, "a")).isEqualTo("1");
    }

    @Test
    void aFollowerWithAStalledDiskDoesNotDelayWrites() {
        TestCluster cluster = TestCluster.of(3, 18);
        long leader = cluster.leader();
        cluster.nodes.get(leader == 1 ? 2L : 1L).diskStalled = true;
        for (int i = 0; i < 100; i++) {
            PendingReply<WriteResponse> write = begin(
                    (Reply<WriteResponse> reply) -> cluster.replica(leader).requests().write(put("k", "v"), null, reply));
            cluster.settle();
            assertThat(write.answer()).as("committed by the others in no virtual time").isInstanceOf(Result.Ok.class);
        }
    }

    @Test
    void writesBeyondTheLimitAreRejectedWhileTheDiskIsStalled() {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        TestCluster one = TestCluster.of(1, 19);
        one.nodes.get(1L).diskStalled = true;
        int rejected = 0;
        for (int i = 0; i < d.waitingMax() + 100; i++) {
            PendingReply<WriteResponse> write = begin(
                    (Reply<WriteResponse> reply) -> one.replica(1).requests().write(put("k", "v"), null, reply));
            rejected += write.answer() != null && failure(write.answer()).code() == ErrorCode.OVERLOADED ? 1 : 0;
        }
        assertThat(rejected).isGreaterThanOrEqualTo(100);
    }

    @Test
    void aDiskThatStaysStalledIsFatal() {
        TestCluster one = TestCluster.of(1, 10);
        one.nodes.get(1L).duringSync = () -> one.tick(201);
        begin((Reply<WriteResponse> reply) -> one.replica(1).requests().write(put("a", "1"), null, reply));
        one.settle();
        assertThat(one.fatal).isNotEmpty().first().isInstanceOf(DiskStalledException.class);
    }

    @Test
    void aNewCommitIndexAloneIsNotSynced() {
        TestCluster one = TestCluster.of(1, 11);
        one.put(1, "a", "1");
        one.settle();
        long syncs = one.replica(1).instruments().counters().syncs.count();
        one.put(1, "a", "2");
        one.settle();
        assertThat(one.replica(1).instruments().counters().syncs.count()).isEqualTo(syncs + 1);
        one.replica(1).writer.idle();
        assertThat(one.replica(1).instruments().counters().syncs.count()).as("written when idle").isEqualTo(syncs + 2);
    }

    /// The leader is isolated, so the other two members can elect a leader only if the one with the full disk votes.
    @Test
    void aMemberWithAFullDiskVotes() {
        TestCluster cluster = TestCluster.of(3, 13);
        long leader = cluster.leader();
        cluster.tick(30);
        long full = leader == 1 ? 2 : 1;
        fill(cluster, full);
        fillLog(cluster, leader, 20);
        assertThat(cluster.status(full).disk().full()).isTrue();
        assertThat(cluster.status(full).alarms()).extracting(Alarm::code).containsExactly("no_space");
        cluster.isolate(leader);
        long other = 6 - leader - full;
        cluster.until("the other follower leads",
                () -> cluster.replica(other).leader() == other && cluster.replica(full).leader() == other);
        long term = cluster.status(other).raft().term();
        cluster.kill(full);
        assertThat(SimDisks.hardState(cluster.nodes.get(full).disk, full).term()).as("the vote is durable").isEqualTo(term);
        assertThat(SimDisks.hardState(cluster.nodes.get(full).disk, full).vote()).isEqualTo(other);
    }

    @Test
    void aFullDiskIsFreedByASnapshotAndCompaction() {
        TestCluster one = TestCluster.of(1, 14);
        one.tick(30);
        assertThat(one.status(1).disk().reserveBytes()).isPositive();
        fillLog(one, 1, 30);
        fill(one, 1);
        fillLog(one, 1, 60);
        assertThat(one.replica(1).instruments().counters().snapshotsTaken.sum()).as("because the disk was full").isPositive();
        assertThat(one.replica(1).observe().disk().log().segments()).isLessThan(10);
    }

    @Test
    void aSnapshotThatFailedOnAFullDiskIsRetriedWithoutNewWrites() {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        TestCluster one = TestCluster.of(1, 20,
                new ReplicaConfig.ReplicaLimits(d.requestTimeoutTicks(), d.waitingMax(), new ReplicaConfig.Compaction(420_000, 5_000),
                        d.promoteLagMax(), d.readys(), d.flow(), d.stalledMillis()));
        one.tick(30);
        for (int i = 0; i < 20; i++) {
            one.put(1, "k" + i, LARGE);
        }
        fill(one, 1);
        for (int i = 0; i < 40; i++) {
            one.put(1, "k", "v");
        }
        one.tick(100);
        assertThat(one.replica(1).instruments().counters().snapshotsTaken.sum()).isZero();
        assertThat(one.status(1).disk().full()).as("the log still has space").isFalse();
        SimDisks.bytesMax(one.nodes.get(1L).disk, Long.MAX_VALUE);
        one.tick(160);
        assertThat(one.replica(1).instruments().counters().snapshotsTaken.sum()).isEqualTo(1);
        assertThat(one.status(1).log().snapshot().snapshotIndex()).isPositive();
    }

    @Test
    void theSpaceReserveIsRestoredOnceThereIsSpace() {
        TestCluster one = TestCluster.of(1, 15);
        one.tick(30);
        long reserve = one.status(1).disk().reserveBytes();
        fill(one, 1);
        PendingReply<WriteResponse> waiting = null;
        for (int i = 0; i < 20 && (waiting == null || waiting.answer() instanceof Result.Ok); i++) {
            waiting = begin((Reply<WriteResponse> reply) -> one.replica(1).requests().write(put("k", LARGE), null, reply));
            one.tick(1);
        }
        one.tick(20);
        assertThat(one.status(1).disk().reserveBytes()).isZero();
        assertThat(one.status(1).disk().full()).isTrue();
        assertThat(one.get(1, "never")).as("reads are still served").isNull();
        SimDisks.bytesMax(one.nodes.get(1L).disk, Long.MAX_VALUE);
        one.tick(20);
        assertThat(waiting.answer()).isInstanceOf(Result.Ok.class);
        assertThat(one.status(1).disk().full()).isFalse();
        assertThat(one.status(1).disk().reserveBytes()).isEqualTo(reserve);
        assertThat(one.status(1).alarms()).isEmpty();
    }

    @Test
    void scrubbingStopsAMemberWithCorruptedData() {
        TestCluster cluster = TestCluster.of(3, 16);
        long at = cluster.follower();
        cluster.put(cluster.leader(), "k", LARGE);
        cluster.tick(100);
        ScrubStatus before = cluster.status(at).disk().scrub();
        assertThat(before.passes()).isPositive();
        assertThat(before.lastPassMillis()).isPositive();
        assertThat(cluster.fatal).isEmpty();
        SimDisks.flipBit(cluster.nodes.get(at).disk, "wal", "0000000000000001.wal", 8 * 2000);
        cluster.until("the damage is found", () -> !cluster.fatal.isEmpty());
        assertThat(cluster.fatal).first().isInstanceOfSatisfying(StorageException.class,
                e -> assertThat(e.code()).isEqualTo(StorageException.StorageFault.CORRUPT));
    }

    @Test
    void scrubbingStopsAMemberWithAnUnreadableDisk() {
        TestCluster one = TestCluster.of(1, 17);
        SimDisks.failReads(one.nodes.get(1L).disk, true);
        one.until("the failure is found", () -> !one.fatal.isEmpty());
        assertThat(one.fatal).first().isInstanceOfSatisfying(StorageException.class,
                e -> assertThat(e.code()).isEqualTo(StorageException.StorageFault.IO));
    }
}
