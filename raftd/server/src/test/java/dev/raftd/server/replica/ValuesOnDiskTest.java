package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.failure;
import static dev.raftd.server.replica.TestCluster.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.replica.storage.Compactor;
import dev.raftd.server.replica.storage.LogWriter;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.ValuePlace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The members have no cache for values, so every read goes to their disks.
class ValuesOnDiskTest {
    private static final long NEVER = 1L << 40;

    private final TestCluster cluster = new TestCluster(1);
    private long retainedEntries;

    private void start(int members, long snapshotLogBytes, long indexLogBytes, long indexBytesMax) {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        cluster.limits = new ReplicaConfig.ReplicaLimits(d.requestTimeoutTicks(), d.waitingMax(),
                new ReplicaConfig.Compaction(snapshotLogBytes, retainedEntries), d.promoteLagMax(), d.readys(), d.flow(),
                d.stalledMillis());
        limit(indexLogBytes, indexBytesMax);
        cluster.bootstrap(members);
    }

    private void limit(long indexLogBytes, long indexBytesMax) {
        cluster.history = new ReplicaConfig.StoreLimits(0, 0, false, 0, ReplicaConfig.FullStore.REFUSE,
                new ReplicaConfig.ValueSettings(indexBytesMax, 0, KeyVersion.INLINE_BYTES_MAX, indexLogBytes));
    }

    private static String value(int number, int bytes) {
        return String.format(Locale.ROOT, "%09d ", number).repeat(bytes / 10);
    }

    private void put(int from, int to, int bytes) {
        for (int i = from; i < to; i++) {
            cluster.put(cluster.leader(), "k" + i, value(i, bytes));
        }
    }

    private void assertValues(long member, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            assertThat(cluster.get(member, "k" + i)).isEqualTo(value(i, bytes));
        }
        assertThat(cluster.fatal).isEmpty();
    }

    private Result<CommandResult> tryRun(Command command, RequestId id) {
        return cluster.ask((Reply<CommandResult> reply) -> cluster.replica(cluster.leader()).requests().write(command, id, reply));
    }

    private WriteResult run(Command command) {
        return ok(tryRun(command, null)).result();
    }

    private void deleteAllAndCompact() {
        run(Write.of(new Operation.Delete(KeyRange.ALL, false)));
        run(new Command.Compact(cluster.store(cluster.leader()).revision()));
    }

    private ValuePlace place(String key) {
        try (StoreView view = cluster.view(1)) {
            return view.version(Bytes.utf8(key), view.revision()).place();
        }
    }

    private long snapshots(long member) {
        return cluster.replica(member).instruments().counters().snapshotsTaken.sum();
    }

    private void flip(String directory, String name, long offset) throws IOException {
        try (DiskFile file = cluster.nodes.get(1L).disk.directory(directory).open(name, Disk.OpenMode.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, offset);
            file.write(one.put(0, (byte) ~one.get(0)).flip(), offset);
            file.sync();
        }
    }

    @Test
    void theHeapHoldsOnlyTheIndex() {
        start(1, NEVER, 0, 0);
        put(0, 100, 10_000);
        try (StoreView view = cluster.view(1)) {
            assertThat(view.usage().bytes()).isGreaterThan(1_000_000);
            assertThat(view.heldBytes()).isEqualTo(view.usage().indexBytes()).isLessThan(100 * 120);
        }
        assertValues(1, 100, 10_000);
    }

    /// Values of 300 KB span the chunks of a snapshot.
    @Test
    void valuesMoveToEachSnapshotAndReachALaggingMember() {
        start(3, 500_000, 0, 0);
        long lagging = cluster.follower();
        cluster.kill(lagging);
        put(0, 20, 300_000);
        assertValues(cluster.leader(), 20, 300_000);
        assertThat(cluster.status(cluster.leader()).log().firstIndex()).isGreaterThan(8);
        cluster.start(lagging);
        cluster.converge();
        assertThat(cluster.replica(lagging).instruments().counters().snapshotsInstalled.sum()).isPositive();
        assertValues(lagging, 20, 300_000);
    }

    @Test
    void anOpenViewKeepsItsValuesWhileTheirFilesAreReleased() {
        start(1, 100_000, 0, 0);
        put(0, 30, 10_000);
        try (StoreView old = cluster.view(1)) {
            deleteAllAndCompact();
            long before = snapshots(1);
            put(100, 400, 10_000);
            assertThat(snapshots(1)).isGreaterThan(before + 2);
            assertThat(old.keptFileBytes()).isGreaterThan(2_000_000);
            for (int i = 0; i < 30; i++) {
                assertThat(old.get(Bytes.utf8("k" + i)).value()).isEqualTo(Bytes.utf8(value(i, 10_000)));
            }
        }
        assertThat(cluster.fatal).isEmpty();
    }

    @Test
    void aPutThatKeepsItsValueOutlivesTheEntryWithTheValue() {
        start(1, 100_000, 0, 0);
        put(0, 1, 10_000);
        for (int i = 1; i < 100; i++) {
            run(Write.of(new Operation.Put(Bytes.utf8("k0"), null, 0L, false)));
            put(i, i + 1, 10_000);
        }
        assertThat(cluster.status(1).log().firstIndex()).isGreaterThan(10);
        assertValues(1, 100, 10_000);
    }

    @Test
    void comparesSeeValuesOnDisk() {
        start(1, NEVER, 0, 0);
        put(5, 6, 1_000);
        for (int other = 4; other <= 6; other++) {
            for (Compare.Relation relation : Compare.Relation.values()) {
                Compare compare = new Compare(KeyRange.of(Bytes.utf8("k5")), relation, new Compare.Value(Bytes.utf8(value(other, 1_000))));
                WriteResult result = run(new Write(List.of(compare), List.of(), List.of()));
                assertThat(((WriteResult.Applied) result).succeeded()).as("%s %d", relation, other).isEqualTo(switch (relation) {
                    case EQUAL -> other == 5;
                    case NOT_EQUAL -> other != 5;
                    case GREATER -> other < 5;
                    case LESS -> other > 5;
                });
            }
        }
    }

    @Test
    void valuesInResultsAreReadLater() {
        start(1, NEVER, 0, 0);
        put(0, 1, 1_000);
        try (StoreView view = cluster.view(1)) {
            RangeQuery query = RangeQuery.of(KeyRange.of(Bytes.utf8("k0")));
            assertThat(view.readIfSmall(Write.of(query))).isInstanceOf(WriteResult.DeferredRead.class);
            assertThat(view.readIfSmall(Write.of(query.keysOnly()))).isInstanceOf(WriteResult.Applied.class);
        }
        WriteResult.DeferredRead deferred = (WriteResult.DeferredRead) run(
                Write.of(new Operation.Put(Bytes.utf8("k0"), Bytes.utf8("new"), 0L, true)));
        assertThat(deferred.isSmall()).isTrue();
        try (StoreView view = cluster.view(1)) {
            OperationResult result = ((WriteResult.Applied) view.read(deferred)).results().getFirst();
            assertThat(((OperationResult.PutResult) result).previous().value()).isEqualTo(Bytes.utf8(value(0, 1_000)));
        }
    }

    @Test
    void aDamagedValueStopsTheMemberAndIsNotReturned() throws IOException {
        start(1, NEVER, 0, 0);
        put(0, 1, 1_000);
        ValuePlace place = place("k0");
        flip("wal", String.format(Locale.ROOT, "%016d.wal", place.file()), place.offset() + 999);
        try (StoreView view = cluster.view(1)) {
            assertThatThrownBy(() -> view.get(Bytes.utf8("k0"))).hasMessageContaining("does not match its checksum");
        }
        assertThat(cluster.fatal).singleElement().isInstanceOfSatisfying(StorageException.class,
                e -> assertThat(e.code()).isEqualTo(StorageException.StorageFault.CORRUPT));
    }

    /// Returns the number of entries that the member replays.
    private long restartAfterAnIndexFile(Runnable beforeStart) {
        start(1, 100_000, 10_000, 0);
        put(0, 50, 10_000);
        cluster.tick(2);
        // makes the commit index of the index file durable
        put(50, 51, 10_000);
        long revision = cluster.store(1).revision();
        long applied = cluster.store(1).appliedIndex();
        cluster.replica(1).writer.idle();
        cluster.kill(1);
        beforeStart.run();
        cluster.start(1);
        long loaded = cluster.store(1).appliedIndex();
        cluster.leader();
        assertThat(cluster.store(1).revision()).isEqualTo(revision);
        assertValues(1, 51, 10_000);
        put(51, 200, 10_000);
        assertValues(1, 200, 10_000);
        return applied - loaded;
    }

    @Test
    void aMemberStartsFromItsIndexFile() {
        assertThat(restartAfterAnIndexFile(() -> {})).as("replayed entries").isLessThanOrEqualTo(2);
    }

    /// @param steps the steps of the snapshot that end before the crash: none, or the writing, but not the deletion of the older files
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aSlowSnapshotDoesNotHoldUpTheIndexFile(int steps) {
        start(1, 100_000, 10_000, 0);
        cluster.delays = task -> task.getClass().getNestHost() == Compactor.class;
        put(0, 30, 10_000);
        for (int i = 0; i < steps; i++) {
            cluster.delayed.remove().run();
        }
        put(30, 50, 10_000);
        cluster.tick(100);
        assertThat(cluster.delayed).hasSize(1);
        put(50, 51, 10_000);
        long applied = cluster.store(1).appliedIndex();
        cluster.replica(1).writer.idle();
        cluster.kill(1);
        cluster.delays = _ -> false;
        cluster.start(1);
        assertThat(applied - cluster.store(1).appliedIndex()).as("replayed entries").isLessThanOrEqualTo(2);
        put(51, 200, 10_000);
        assertValues(1, 200, 10_000);
    }

    @Test
    void aDamagedIndexFileIsIgnored() {
        assertThat(restartAfterAnIndexFile(() -> {
            try {
                flip("snap", "index", 200);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        })).as("replayed entries").isGreaterThan(2);
    }

    @Test
    void theSmallestLimitOnTheIndexAppliesToAllMembers() {
        start(3, NEVER, 0, 0);
        long small = cluster.follower();
        cluster.kill(small);
        limit(0, 10_000);
        cluster.start(small);
        put(0, 10, 1_000);
        cluster.until("the announcement", () -> cluster.store(cluster.leader()).membership().indexBytesMax() == 10_000);
        cluster.kill(small);

        WriteResult result;
        int puts = 10;
        do {
            Bytes key = Bytes.utf8("k" + puts++);
            result = ok(tryRun(Write.put(key, Bytes.of(new byte[1_000])), new RequestId.IdempotencyKey(key))).result();
        } while (result instanceof WriteResult.Applied && puts < 100);
        assertThat(((WriteResult.WriteRefused) result).refusal()).isEqualTo(StoreRefusal.INDEX_FULL);
        assertThat(cluster.store(cluster.leader()).usage().indexBytes()).isBetween(9_800L, 10_000L);

        Failure early = failure(tryRun(Write.put(Bytes.utf8("a"), Bytes.utf8("b")), null));
        assertThat(early.code()).isEqualTo(ErrorCode.STORE_FULL);
        assertThat(early.detail()).contains("index", "heap");
        deleteAllAndCompact();
        put(0, 1, 1_000);
    }

    @Test
    void theDefaultHistoryLeavesAFullIndexEvenIfTheQuotaRaisesAnAlarm() {
        cluster.history = new ReplicaConfig.StoreLimits(600_000, 0, true, 8L << 30, ReplicaConfig.FullStore.ALARM,
                ReplicaConfig.ValueSettings.of(10_000, 0));
        cluster.bootstrap(1);
        for (int i = 0; i < 300; i++) {
            put(0, 1, 100);
        }
        assertThat(cluster.store(1).position().compacted()).isPositive();
    }

    @Test
    void aSnapshotThatIsInterruptedByAShutdownIsNoFailure() {
        start(1, NEVER, 0, 0);
        put(0, 1, 1_000);
        cluster.replica(1).values.close();
        TestCluster.begin((Reply<Backup> reply) -> cluster.replica(1).requests().backup(reply));
        cluster.tick(2);
        assertThat(snapshots(1)).isZero();
        assertThat(cluster.fatal).isEmpty();
    }

    @Test
    void membersTakeTheirSnapshotsAtDifferentIndexes() {
        start(3, 9 << 20, 0, 0);
        put(0, 130, 100_000);
        assertThat(cluster.nodes.keySet().stream().map(id -> cluster.status(id).log().snapshot().snapshotIndex()))
                .doesNotHaveDuplicates().allMatch(index -> index > 0);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void deletingAndCompactingReturnsTheSpace() {
        start(1, 20 << 20, 0, 0);
        put(0, 70, 1_000_000);
        assertThat(usedBytes()).isGreaterThan(70_000_000);
        cluster.until("an index file is written", () -> indexFileBytes() > 0);
        deleteAllAndCompact();
        cluster.until("the space is back", () -> usedBytes() < 2_000_000 && indexFileBytes() == 0);
        put(0, 2, 1_000);
        cluster.kill(1);
        cluster.start(1);
        cluster.leader();
        assertValues(1, 2, 1_000);
    }

    @Test
    void aRunningSnapshotOfDeletedKeysIsCancelled() {
        start(1, 69_000_000, 0, 0);
        cluster.delays = task -> task.getClass().getNestHost() == Compactor.class;
        put(0, 70, 1_000_000);
        assertThat(cluster.delayed).hasSize(1);
        deleteAllAndCompact();
        put(0, 2, 1_000);
        cluster.tick(1);
        cluster.delays = _ -> false;
        cluster.delayed.remove().run();
        assertThat(snapshots(1)).isZero();
        cluster.until("the space is back", () -> usedBytes() < 2_000_000);
        assertValues(1, 2, 1_000);
        cluster.kill(1);
        cluster.start(1);
        cluster.leader();
        assertValues(1, 2, 1_000);
    }

    @Test
    void aCancelledSnapshotForAFullDiskIsRepeatedAtOnce() {
        start(1, NEVER, 0, 0);
        put(0, 70, 1_000_000);
        cluster.delays = task -> task.getClass().getNestHost() == Compactor.class;
        cluster.replica(1).loop.diskFull(true);
        cluster.replica(1).loop.diskFull(false);
        deleteAllAndCompact();
        cluster.tick(1);
        cluster.delays = _ -> false;
        cluster.delayed.remove().run();
        assertThat(snapshots(1)).isZero();
        cluster.tick(2);
        assertThat(usedBytes()).isLessThan(2_000_000);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aLongLogIsReleasedInSeveralTurnsOfTheLogWriter() {
        start(1, NEVER, 0, 0);
        put(0, 70, 1_000_000);
        ok(cluster.ask((Reply<Backup> reply) -> cluster.replica(1).requests().backup(reply)));
        cluster.tick(1);
        SegmentedLog log = cluster.nodes.get(1L).recovered.log();
        LogWriter writer = cluster.replica(1).writer;
        AtomicBoolean done = new AtomicBoolean();
        writer.enqueueMark(log.snapshot().metadata(), log.snapshot().metadata().index(), () -> done.set(true));
        writer.runOnce();
        assertThat(log.stats().logBytes()).isBetween(2_000_000L, 6_000_000L);
        assertThat(done).isFalse();
        writer.runOnce();
        assertThat(log.stats().logBytes()).isLessThan(2_000_000);
        assertThat(done).isTrue();
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void theSpaceReturnsAlsoUnderWrites() {
        retainedEntries = 5_000;
        start(1, 20 << 20, 0, 0);
        put(0, 70, 1_000_000);
        deleteAllAndCompact();
        for (int i = 0; i < 15; i++) {
            put(0, 1, 1_000);
            cluster.tick(10);
        }
        assertThat(usedBytes()).isLessThan(2_000_000);
        assertThat(cluster.nodes.get(1L).recovered.snapshots().list()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"12, 1", "21, 2"})
    void aFullDiskDropsTheOlderFilesToMakeRoom(int keys, int snapshots) {
        start(1, 9 << 20, 0, 0);
        put(0, keys, 1_000_000);
        assertThat(snapshots(1)).isEqualTo(snapshots);
        Disk disk = cluster.nodes.get(1L).disk;
        SimDisks.bytesMax(disk, SimDisks.usedBytes(disk) + 500_000);
        TestCluster.begin((Reply<CommandResult> reply) -> cluster.replica(1).requests()
                .write(Write.put(Bytes.utf8("last"), Bytes.of(new byte[1_000_000])), null, reply));
        cluster.until("the write has found room", () -> cluster.store(1).usage().keys() == keys + 1);
        assertValues(1, keys, 1_000_000);
    }

    private long indexFileBytes() {
        SnapshotStore snapshots = cluster.nodes.get(1L).recovered.snapshots();
        return snapshots.fileBytes() - snapshots.list().stream().mapToLong(SnapshotStore.Info::sizeBytes).sum();
    }

    private long usedBytes() {
        return cluster.nodes.get(1L).recovered.log().stats().logBytes()
                + cluster.nodes.get(1L).recovered.snapshots().list().stream().mapToLong(info -> info.sizeBytes()).sum();
    }
}
