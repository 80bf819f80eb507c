package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.ELECTION_TICKS;
import static dev.raftd.server.replica.TestCluster.ok;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Large deletions in a cluster of three. Each version and each tombstone takes 100 bytes.
final class FreeTombstonesTest {
    private static final long LIMIT_BYTES = 100_000;
    private static final int MANY_KEYS = 600;
    private static final ReplicaConfig.ReplicaLimits FREQUENT_SNAPSHOTS = new ReplicaConfig.ReplicaLimits(50, 10_000,
            new ReplicaConfig.Compaction(4_000, 5), 1_000, new ReplicaConfig.KeptReadys(100, 1 << 20),
            new ReplicaConfig.FlowControl(256, 1 << 20, 256L << 20), 20_000);

    private final TestCluster cluster = new TestCluster(1);

    private void start(long quotaBytes, long indexBytesMax) {
        cluster.history = new ReplicaConfig.StoreLimits(600_000, 0, true, quotaBytes, ReplicaConfig.FullStore.REFUSE,
                ReplicaConfig.ValueSettings.of(indexBytesMax, 0));
        cluster.bootstrap(3);
        cluster.tick(ELECTION_TICKS);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k%011d".formatted(number));
    }

    /// @return the revision
    private long putKeys(int count) {
        List<Operation> puts = IntStream.range(0, count).<Operation>mapToObj(i -> new Operation.Put(key(i), Bytes.EMPTY)).toList();
        ok(cluster.<CommandResult>ask(
                reply -> cluster.replica(cluster.leader()).requests().write(new Write(List.of(), puts, List.of()), null, reply)));
        cluster.tick(ELECTION_TICKS);
        return cluster.store(cluster.leader()).revision();
    }

    private TestCluster.PendingReply<CommandResult> beginDeletion(long leader) {
        Write delete = Write.of(new Operation.Delete(KeyRange.prefix(Bytes.utf8("k")), false));
        return TestCluster.begin(reply -> cluster.replica(leader).requests().write(delete, null, reply));
    }

    private void assertKeysAreReadable(long member, long revision) {
        assertThat(cluster.store(member).position().compacted()).isZero();
        try (StoreView view = cluster.view(member)) {
            assertThat(view.get(key(0))).isNull();
            assertThat(IntStream.range(0, MANY_KEYS)).allMatch(i -> view.version(key(i), revision) != null);
        }
    }

    @ParameterizedTest
    @CsvSource({"100000, 0", "0, 100000"})
    void putsRightBehindALargeDeletionSucceedAndItsHistoryStays(long quotaBytes, long indexBytesMax) {
        start(quotaBytes, indexBytesMax);
        long before = putKeys(MANY_KEYS);
        TestCluster.PendingReply<CommandResult> deletion = beginDeletion(cluster.leader());
        List<TestCluster.PendingReply<WriteResponse>> puts = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            cluster.nodes.values().forEach(
                    node -> puts.add(TestCluster.begin(reply -> node.replica().requests().write(TestCluster.put("x", ""), null, reply))));
            cluster.tick(ELECTION_TICKS);
        }
        ok(deletion.answer());
        puts.forEach(put -> ok(put.answer()));
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.store(id).usage().tombstoneBytes()).isEqualTo(100L * MANY_KEYS);
            assertThat(cluster.replica(id).conditions().alarms()).isEmpty();
            assertKeysAreReadable(id, before);
        }
    }

    @Test
    void theLevelAndTheTombstonesSurviveASnapshotTransferAndARestart() {
        cluster.limits = FREQUENT_SNAPSHOTS;
        start(0, LIMIT_BYTES);
        long before = putKeys(MANY_KEYS);
        long leader = cluster.leader();
        long lagging = cluster.follower();
        cluster.kill(lagging);
        beginDeletion(leader);
        // deletions of a missing key fill the log, but not the store
        Write filler = Write.delete(Bytes.of(new byte[20_000]));
        for (int i = 0; i < 40; i++) {
            ok(cluster.<CommandResult>ask(reply -> cluster.replica(leader).requests().write(filler, null, reply)));
            cluster.tick(1);
        }
        cluster.start(lagging);
        cluster.converge();
        assertThat(cluster.replica(lagging).instruments().counters().snapshotsInstalled.sum()).isOne();
        StoreState expected = cluster.store(leader);

        for (long id = 1; id <= 3; id++) {
            cluster.kill(id);
            cluster.start(id);
        }
        cluster.tick(5 * ELECTION_TICKS);
        for (long id = 1; id <= 3; id++) {
            assertThat(cluster.nodes.get(id).recovered.snapshot().index()).isPositive();
            assertThat(cluster.store(id).level()).isEqualTo(FormatLevel.FREE_TOMBSTONES);
            assertThat(cluster.store(id).usage()).isEqualTo(expected.usage());
            assertKeysAreReadable(id, before);
        }
        cluster.put(lagging, "x", "");
    }
}
