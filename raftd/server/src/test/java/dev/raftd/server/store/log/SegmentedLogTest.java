package dev.raftd.server.store.log;

import static dev.raftd.server.store.log.StorageNode.entries;
import static dev.raftd.server.store.log.StorageNode.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.InvariantError;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SegmentedLogTest {
    private static final ConfState CONF = ConfState.of(List.of(1L, 2L, 3L));
    private static final HardState UNCHANGED = HardState.EMPTY;

    private final SimDisk disk = new SimDisk();

    private StorageNode open(int segmentBytes) {
        return StorageNode.open(disk, StorageNode.config(segmentBytes));
    }

    private StorageNode reopen(StorageNode node, int segmentBytes) {
        node.close();
        return open(segmentBytes);
    }

    private static SnapshotMetadata takeSnapshot(StorageNode node, long index) {
        SnapshotMetadata metadata = new SnapshotMetadata(CONF, index, node.log().term(index));
        try (SnapshotWriter writer = node.snapshots().begin(metadata)) {
            writer.commit();
        }
        node.log().markSnapshot(metadata);
        node.log().sync();
        return metadata;
    }

    @Test
    void aNewLogIsEmpty() {
        StorageNode node = open(4096);
        assertThat(node.log().firstIndex()).isEqualTo(1);
        assertThat(node.log().lastIndex()).isZero();
        assertThat(node.log().term(0)).isZero();
        assertThat(node.log().snapshot()).isEqualTo(Snapshot.EMPTY);
        assertThat(node.log().initialState()).isEqualTo(new Storage.InitialState(HardState.EMPTY, ConfState.EMPTY));
        assertThat(node.log().hasPending()).isFalse();
    }

    @Test
    void aBatchIsWrittenWithZerosToTheEndOfItsPage() {
        BatchEncoder encoder = new BatchEncoder(1);
        for (int offset = 512; offset <= 8_192; offset += 512) {
            LogPosition at = new LogPosition(1, offset);
            // leaves other bytes than zeros in the reused buffer
            ByteBuffer used = encoder.encode(List.of(), 0, at, at, 0).bytes().clear();
            while (used.hasRemaining()) {
                used.put((byte) 1);
            }
            ByteBuffer batch = encoder.encode(List.of(), 0, at, at, 0).bytes();
            BatchEncoder.fillLastPage(batch, offset);
            assertThat(offset + batch.limit()).isEqualTo(Math.ceilDiv(offset + 1_024, 4_096) * 4_096);
            assertThat(batch.position(512)).isEqualTo(ByteBuffer.allocate(batch.remaining()));
        }
    }

    @Test
    void aNewLogStartsWithASmallSegment() {
        StorageNode node = open(8 << 20);
        assertThat(disk.subdirectory("wal").contents().values()).singleElement().satisfies(file -> assertThat(file).hasSize(4 << 20));
        byte[] data = new byte[1 << 20];
        for (int i = 1; i <= 5; i++) {
            node.log().append(UNCHANGED, List.of(new Entry(1, i, EntryType.NORMAL, data)));
            node.log().sync();
        }
        assertThat(disk.subdirectory("wal").contents().values()).extracting(file -> file.length).containsExactly(4 << 20, 8 << 20);
        assertThat(reopen(node, 8 << 20).log().lastIndex()).isEqualTo(5);
    }

    @Test
    void entriesAreReadableOnlyAfterTheirSync() {
        StorageNode node = open(4096);
        node.log().append(new HardState(1, 2, 0), entries(1, 1, 3));
        assertThat(node.log().lastIndex()).isZero();
        assertThat(node.log().initialState().hardState()).isEqualTo(HardState.EMPTY);
        node.log().sync();
        assertThat(node.all()).isEqualTo(entries(1, 1, 3));
        assertThat(node.log().initialState().hardState()).isEqualTo(new HardState(1, 2, 0));
    }

    @Test
    void syncedEntriesAreReadBackAfterReopening() {
        StorageNode node = open(4096);
        node.log().append(new HardState(3, 2, 3), entries(2, 1, 4));
        node.log().append(UNCHANGED, List.of());
        node.log().append(new HardState(3, 2, 6), entries(3, 5, 6));
        node.log().sync();
        node.log().append(UNCHANGED, entries(3, 7, 7));
        StorageNode again = reopen(node, 4096);
        List<Entry> expected = new ArrayList<>(entries(2, 1, 4));
        expected.addAll(entries(3, 5, 6));
        assertThat(again.all()).isEqualTo(expected);
        assertThat(again.log().initialState().hardState()).isEqualTo(new HardState(3, 2, 6));
        assertThat(again.recovered().notes()).isEmpty();
    }

    @Test
    void severalAppendsShareASync() {
        StorageNode node = open(4096);
        long before = disk.operations();
        for (int i = 1; i <= 20; i++) {
            node.log().append(UNCHANGED, List.of(entry(1, i)));
        }
        node.log().sync();
        assertThat(disk.operations() - before).as("write, sync").isEqualTo(2);
        node.log().sync();
        assertThat(disk.operations() - before).isEqualTo(2);
        assertThat(node.log().stats().syncs()).isEqualTo(1);
    }

    @Test
    void conflictingEntriesReplaceTheEndOfTheLog() {
        StorageNode node = open(4096);
        node.log().append(new HardState(1, 0, 0), entries(1, 1, 9));
        node.log().sync();
        node.log().append(new HardState(2, 0, 0), entries(2, 4, 6));
        node.log().append(new HardState(3, 0, 0), entries(3, 6, 7));
        node.log().sync();
        List<Entry> expected = new ArrayList<>(entries(1, 1, 3));
        expected.addAll(entries(2, 4, 5));
        expected.addAll(entries(3, 6, 7));
        assertThat(node.all()).isEqualTo(expected);
        assertThat(List.of(node.log().term(3), node.log().term(5), node.log().term(6), node.log().term(8)))
                .isEqualTo(List.of(1L, 2L, 3L, Storage.UNAVAILABLE));
        assertThat(reopen(node, 4096).all()).isEqualTo(expected);
    }

    @Test
    void readsSpanSegments() {
        StorageNode node = open(2048);
        for (int i = 1; i <= 60; i++) {
            node.log().append(new HardState(1, 0, i), List.of(entry(1, i)));
            node.log().sync();
        }
        assertThat(node.log().stats().segments()).isGreaterThan(10);
        assertThat(node.all()).isEqualTo(entries(1, 1, 60));
        assertThat(node.log().entries(17, 44, Long.MAX_VALUE)).isEqualTo(entries(1, 17, 43));
        StorageNode again = reopen(node, 2048);
        assertThat(again.all()).isEqualTo(entries(1, 1, 60));
        assertThat(again.log().initialState().hardState()).isEqualTo(new HardState(1, 0, 60));
    }

    @Test
    void aBatchLargerThanASegmentGetsALargerSegment() {
        StorageNode node = open(1024);
        Entry large = new Entry(1, 2, EntryType.NORMAL, new byte[10_000]);
        node.log().append(UNCHANGED, List.of(entry(1, 1), large, entry(1, 3)));
        node.log().sync();
        node.log().append(UNCHANGED, List.of(entry(1, 4)));
        node.log().sync();
        assertThat(reopen(node, 1024).all()).containsExactly(entry(1, 1), large, entry(1, 3), entry(1, 4));
    }

    @Test
    void readsStopAtTheSizeLimitButReturnAtLeastOneEntry() {
        for (int cacheBytes : new int[]{0, 100, 1 << 20}) {
            StorageNode node = StorageNode.open(new SimDisk(), new LogConfig(1024, cacheBytes, 0));
            node.log().append(UNCHANGED, entries(1, 1, 50));
            node.log().sync();
            int two = Codec.sizeOf(entry(1, 8)) + Codec.sizeOf(entry(1, 9));
            assertThat(node.log().entries(8, 40, two)).isEqualTo(entries(1, 8, 9));
            assertThat(node.log().entries(8, 40, two - 1)).isEqualTo(entries(1, 8, 8));
            assertThat(node.log().entries(8, 40, 0)).isEqualTo(entries(1, 8, 8));
            assertThat(node.log().entries(8, 8, 0)).isEmpty();
            assertThat(node.log().entries(40, 51, Long.MAX_VALUE)).isEqualTo(entries(1, 40, 50));
            assertThatThrownBy(() -> node.log().entries(40, 52, Long.MAX_VALUE)).isInstanceOf(InvariantError.class);
        }
    }

    @Test
    void theHardStateSurvivesTheReleaseOfItsSegment() {
        StorageNode node = open(2048);
        node.log().append(new HardState(7, 3, 1), entries(7, 1, 1));
        node.log().sync();
        for (int i = 2; i <= 30; i++) {
            node.log().append(UNCHANGED, List.of(entry(7, i)));
            node.log().sync();
        }
        takeSnapshot(node, 20);
        node.log().compact(20);
        assertThat(node.log().firstIndex()).isGreaterThan(10).isLessThanOrEqualTo(21);
        assertThat(node.log().entries(1, 5, 100)).isNull();
        assertThat(node.log().term(1)).isEqualTo(Storage.COMPACTED);
        assertThat(node.log().term(node.log().firstIndex() - 1)).isEqualTo(7);
        StorageNode again = reopen(node, 2048);
        assertThat(again.log().firstIndex()).isEqualTo(node.log().firstIndex());
        assertThat(again.log().initialState()).isEqualTo(new Storage.InitialState(new HardState(7, 3, 20), CONF));
        assertThat(again.all()).isEqualTo(entries(7, again.log().firstIndex(), 30));
    }

    @Test
    void compactionNeverGoesBeyondTheNewestSnapshot() {
        StorageNode node = open(2048);
        for (int i = 1; i <= 30; i++) {
            node.log().append(UNCHANGED, List.of(entry(1, i)));
            node.log().sync();
        }
        node.log().compact(30);
        assertThat(node.log().firstIndex()).isEqualTo(1);
        takeSnapshot(node, 12);
        node.log().compact(30);
        assertThat(node.log().firstIndex()).isLessThanOrEqualTo(13);
    }

    @Test
    void recycledSegmentsNeverExposeTheirOldContent() {
        StorageNode node = open(2048);
        for (int i = 1; i <= 200; i++) {
            node.log().append(UNCHANGED, List.of(entry(1, i)));
            node.log().sync();
            if (i % 10 == 0) {
                takeSnapshot(node, i);
                node.log().compact(i);
            }
        }
        assertThat(node.log().stats().segments()).isLessThan(12);
        assertThat(node.log().stats().spares()).isLessThanOrEqualTo(1);
        StorageNode again = reopen(node, 2048);
        assertThat(again.log().lastIndex()).isEqualTo(200);
        assertThat(again.all()).isEqualTo(entries(1, again.log().firstIndex(), 200));
    }

    @Test
    void oldContentOfARecycledSegmentIsNotATornWrite() {
        StorageNode node = open(8192);
        for (int i = 1; i <= 60; i++) {
            long last = node.log().lastIndex() + 1 + i % 3 * 10;
            node.log().append(UNCHANGED, entries(1, node.log().lastIndex() + 1, last));
            node.log().sync();
            if (i % 10 == 0) {
                takeSnapshot(node, last);
                node.log().compact(last);
            }
            StorageNode killed = StorageNode.open(disk.copy(), StorageNode.config(8192));
            assertThat(killed.recovered().notes()).isEmpty();
            assertThat(killed.log().lastIndex()).isEqualTo(last);
        }
    }

    @Test
    void anInstalledSnapshotReplacesTheLog() {
        StorageNode node = open(2048);
        for (int i = 1; i <= 20; i++) {
            node.log().append(UNCHANGED, List.of(entry(1, i)));
            node.log().sync();
        }
        SnapshotMetadata metadata = new SnapshotMetadata(CONF, 100, 4);
        try (SnapshotWriter writer = node.snapshots().begin(metadata)) {
            writer.commit();
        }
        node.log().installSnapshot(metadata);
        node.log().append(new HardState(5, 0, 100), entries(5, 101, 102));
        node.log().sync();
        for (StorageNode n : List.of(node, reopen(node, 2048))) {
            assertThat(n.log().firstIndex()).isEqualTo(101);
            assertThat(n.log().lastIndex()).isEqualTo(102);
            assertThat(n.log().term(100)).isEqualTo(4);
            assertThat(n.log().snapshot()).isEqualTo(new Snapshot(new byte[0], metadata));
        }
        StorageNode again = reopen(node, 2048);
        assertThat(again.all()).isEqualTo(entries(5, 101, 102));
        assertThat(again.log().stats().segments()).isEqualTo(1);
    }

    @Test
    void aSyncMarkLetsTheNextStartContinueInTheSameSegment() {
        StorageNode node = open(4096);
        node.log().append(UNCHANGED, entries(1, 1, 3));
        assertThat(node.log().writeSyncMark()).as("something is pending").isFalse();
        node.log().sync();
        assertThat(node.log().writeSyncMark()).isTrue();
        assertThat(node.log().writeSyncMark()).isFalse();
        SimDisk killed = disk.copy();
        StorageNode again = StorageNode.open(killed, StorageNode.config(4096));
        assertThat(again.log().stats().segments()).isEqualTo(1);
        again.log().append(UNCHANGED, entries(2, 4, 5));
        again.log().sync();
        again.close();
        assertThat(StorageNode.open(killed, StorageNode.config(4096)).log().lastIndex()).isEqualTo(5);
    }

    /// A mark whose sync failed is still visible to readers, but a power cut would remove it. The next start relies on the mark, so it must
    /// write it again.
    @Test
    void aSyncMarkThatWasNotDurableIsWrittenAgainAtTheNextStart() {
        StorageNode node = open(4096);
        node.log().append(UNCHANGED, entries(1, 1, 3));
        node.log().sync();
        long end = new LogInspection(disk).segments().getLast().usedBytes();
        disk.failAt(disk.operations() + 1);
        assertThatThrownBy(node.log()::writeSyncMark).isInstanceOf(StorageException.class);
        disk.failAt(Long.MAX_VALUE).unlock();
        assertThat(open(4096).log().stats().segments()).isEqualTo(1);
        for (long seed = 0; seed < 10; seed++) {
            SimDisk crashed = disk.crash(new SplittableRandom(seed));
            crashed.subdirectory("wal").file("0000000000000001.wal").flipBit((end - 400) * 8);
            assertThat(catchThrowableOfType(StorageException.class, () -> StorageNode.open(crashed, StorageNode.config(4096))).code())
                    .isEqualTo(StorageFault.CORRUPT);
        }
    }

    @Test
    void withoutASyncMarkTheLastBatchIsRewrittenInANewSegment() {
        StorageNode node = open(4096);
        node.log().append(UNCHANGED, entries(1, 1, 3));
        node.log().sync();
        node.log().append(UNCHANGED, entries(1, 4, 6));
        node.log().sync();
        StorageNode again = StorageNode.open(disk.copy(), StorageNode.config(4096));
        assertThat(again.log().stats().segments()).isEqualTo(2);
        assertThat(again.all()).isEqualTo(entries(1, 1, 6));
    }

    @Test
    void aFailedWriteOrSyncDisablesTheLog() {
        for (int operation = 0; operation < 2; operation++) {
            SimDisk faulty = new SimDisk();
            StorageNode node = StorageNode.open(faulty, StorageNode.config(4096));
            node.log().append(UNCHANGED, entries(1, 1, 3));
            faulty.failAt(faulty.operations() + operation);
            assertThat(catchThrowableOfType(StorageException.class, node.log()::sync).code()).isEqualTo(StorageFault.IO);
            faulty.failAt(Long.MAX_VALUE);
            assertThat(node.log().lastIndex()).isZero();
            assertThatThrownBy(node.log()::sync).isInstanceOf(StorageException.class).hasMessageContaining("failed earlier");
            assertThatThrownBy(() -> node.log().append(UNCHANGED, entries(1, 1, 1))).hasMessageContaining("failed earlier");
            assertThatThrownBy(node.log()::writeSyncMark).hasMessageContaining("failed earlier");
        }
    }

    /// Any operation may fail with EIO, including directory syncs and reads during recovery. The failure is reported and not retried.
    @Test
    void everyFailedDiskOperationIsReported() {
        SimDisk healthy = new SimDisk();
        write(StorageNode.open(healthy, StorageNode.config(2048)));
        for (long operation = 0; operation < healthy.operations(); operation++) {
            SimDisk faulty = new SimDisk().failAt(operation);
            StorageException e = catchThrowableOfType(StorageException.class,
                    () -> write(StorageNode.open(faulty, StorageNode.config(2048))));
            if (e != null) {
                assertThat(e.code()).as("operation %d: %s", operation, e.getMessage()).isEqualTo(StorageFault.IO);
                assertThat(faulty.operations()).as("only unfinished files are removed afterwards")
                        .isLessThanOrEqualTo(operation + 2);
            }
        }
        SimDisk unreadable = healthy.copy().failReads(true);
        assertThat(catchThrowableOfType(StorageException.class, () -> StorageNode.open(unreadable, StorageNode.config(2048))).code())
                .isEqualTo(StorageFault.IO);
    }

    private static void write(StorageNode node) {
        for (int i = 1; i <= 60; i += 10) {
            node.log().append(new HardState(1, 0, i - 1), entries(1, i, i + 9));
            node.log().sync();
        }
        SnapshotMetadata metadata = new SnapshotMetadata(CONF, 30, 1);
        try (SnapshotWriter writer = node.snapshots().begin(metadata)) {
            writer.commit();
        }
        node.log().markSnapshot(metadata);
        node.log().sync();
        node.log().compact(30);
    }

    @Test
    void aFailedReadOfOldEntriesIsReported() {
        StorageNode node = open(2048);
        write(node);
        disk.failReads(true);
        assertThat(catchThrowableOfType(StorageException.class, () -> node.log().entries(40, 60, Long.MAX_VALUE)).code())
                .isEqualTo(StorageFault.IO);
    }

    @Test
    void appendsContinueOnceAFullDiskHasSpaceAgain() {
        StorageNode node = open(2048);
        int last = 0;
        disk.bytesMax(5000);
        StorageException full = null;
        while (full == null) {
            node.log().append(UNCHANGED, List.of(entry(1, ++last)));
            full = catchThrowableOfType(StorageException.class, node.log()::sync);
        }
        assertThat(full.code()).isEqualTo(StorageFault.NO_SPACE);
        assertThat(node.log().lastIndex()).isEqualTo(last - 1);
        assertThat(node.log().hasPending()).isTrue();
        disk.bytesMax(Long.MAX_VALUE);
        node.log().append(UNCHANGED, List.of(entry(1, last + 1)));
        node.log().sync();
        assertThat(reopen(node, 2048).all()).isEqualTo(entries(1, 1, last + 1));
    }

    @Test
    void aNodeStartsOnAFullDisk() {
        StorageNode node = open(8192);
        node.log().append(UNCHANGED, entries(1, 1, 3));
        node.log().sync();
        SimDisk full = disk.copy().bytesMax(12_000);
        StorageNode again = StorageNode.open(full, StorageNode.config(8192));
        assertThat(again.all()).isEqualTo(entries(1, 1, 3));
    }

    @Test
    void aNodeStartsOnADiskWithoutFreeSpace() {
        StorageNode node = open(2048);
        node.log().prepareSpare(() -> {});
        SimDisk full = disk.copy();
        full.bytesMax(SimDisks.usedBytes(full));
        int last = fill(StorageNode.open(full, StorageNode.config(2048)));
        StorageNode again = StorageNode.open(full.copy().bytesMax(SimDisks.usedBytes(full)), StorageNode.config(2048));
        assertThat(again.all()).isEqualTo(entries(1, 1, last));
    }

    /// Appends entries one by one until the disk is full. Returns the last durable index.
    private static int fill(StorageNode node) {
        for (int i = 1;; i++) {
            node.log().append(UNCHANGED, List.of(entry(1, i)));
            StorageException full = catchThrowableOfType(StorageException.class, node.log()::sync);
            if (full != null) {
                assertThat(full.code()).isEqualTo(StorageFault.NO_SPACE);
                return i - 1;
            }
        }
    }

    @Test
    void aStartThatNeedsMoreSpaceReportsAFullDisk() {
        StorageNode node = open(2048);
        node.log().append(UNCHANGED, entries(1, 1, 3));
        node.log().sync();
        SimDisk full = disk.copy();
        full.bytesMax(SimDisks.usedBytes(full));
        assertThat(catchThrowableOfType(StorageException.class, () -> StorageNode.open(full, StorageNode.config(2048))).code())
                .isEqualTo(StorageFault.NO_SPACE);
    }

    @Test
    void aSpareSegmentWithAnyNameIsUsed() throws IOException {
        open(2048).close();
        try (DiskFile spare = disk.directory("wal").open("new-one.spare", Disk.OpenMode.CREATE)) {
            DiskIo.writeZeros(spare, 0, 2048);
        }
        assertThat(open(2048).log().needsSpare()).isFalse();
    }

    @Test
    void shortWritesAreContinued() {
        disk.writeBytesMax(100);
        StorageNode node = open(4096);
        node.log().append(UNCHANGED, entries(1, 1, 50));
        node.log().sync();
        assertThat(reopen(node, 4096).all()).isEqualTo(entries(1, 1, 50));
    }

    @Test
    void spareSegmentsArePreparedInAdvanceAndUsed() {
        StorageNode node = open(2560);
        assertThat(node.log().needsSpare()).isTrue();
        assertThat(node.log().prepareSpare(() -> {})).isTrue();
        assertThat(node.log().needsSpare()).isFalse();
        StorageNode again = reopen(node, 2560);
        assertThat(again.log().needsSpare()).isFalse();
        again.log().append(UNCHANGED, entries(1, 1, 20));
        again.log().sync();
        again.log().append(UNCHANGED, entries(1, 21, 40));
        again.log().sync();
        assertThat(again.log().needsSpare()).isTrue();
        disk.bytesMax(0);
        assertThat(again.log().prepareSpare(() -> {})).isFalse();
        assertThat(again.all()).isEqualTo(entries(1, 1, 40));
    }

    @Test
    void appendsOutOfOrderAreRejected() {
        StorageNode node = open(4096);
        node.log().append(UNCHANGED, entries(1, 1, 3));
        assertThatThrownBy(() -> node.log().append(UNCHANGED, entries(1, 5, 5))).isInstanceOf(InvariantError.class);
        assertThatThrownBy(() -> node.log().append(UNCHANGED, entries(1, 0, 0))).isInstanceOf(InvariantError.class);
        assertThatThrownBy(() -> node.log().append(new HardState(1, 0, 9), List.of())).isInstanceOf(InvariantError.class);
        assertThatThrownBy(() -> node.log().markSnapshot(new SnapshotMetadata(CONF, 9, 1))).isInstanceOf(InvariantError.class);
    }

    @Test
    void sparesOfAnotherSegmentSizeAreDeleted() {
        StorageNode node = open(2560);
        assertThat(node.log().prepareSpare(() -> {})).isTrue();
        assertThat(reopen(node, 4096).log().needsSpare()).isTrue();
        assertThat(disk.subdirectory("wal").contents().keySet()).noneMatch(name -> name.endsWith(".spare"));
    }

    @Test
    void aSpareIsCreatedWithPausesUntilTheNewestSegmentIsHalfFull() {
        SegmentedLog log = StorageNode.open(new SimDisk(), new LogConfig(2 << 20, 0, 2)).log();
        AtomicInteger pauses = new AtomicInteger();
        assertThat(log.prepareSpare(() -> {
            log.append(HardState.EMPTY, List.of(new Entry(1, pauses.incrementAndGet(), EntryType.NORMAL, new byte[400 << 10])));
            log.sync();
        })).isTrue();
        assertThat(pauses).hasValue(3);
        assertThat(log.needsSpare()).isFalse();
    }
}
