package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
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
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;

/// With a full disk, entries wait, but the reserve allows votes, snapshots and compaction.
class SpaceReserveTest {
    private static final int SEGMENT_BYTES = 2048;
    private static final int RESERVE_BYTES = 6000;
    private static final LogConfig CONFIG = new LogConfig(SEGMENT_BYTES, 0, 1, RESERVE_BYTES, 0);

    private final SimDisk disk = new SimDisk();

    private static StorageNode open(SimDisk disk) {
        return StorageNode.open(disk, CONFIG);
    }

    /// A node with a reserve, filled with entries until the disk is full.
    private StorageNode full() {
        StorageNode node = open(disk);
        assertThat(node.log().needsReserve()).isTrue();
        assertThat(node.log().prepareReserve()).isTrue();
        disk.bytesMax(disk.usedBytes());
        fill(node);
        return node;
    }

    /// Appends entries until the disk is full. Returns the last durable index; the next entry waits.
    private static long fill(StorageNode node) {
        for (long index = node.log().lastIndex() + 1;; index++) {
            node.log().append(new HardState(1, 1, 0), List.of(StorageNode.entry(1, index)));
            StorageException full = catchThrowableOfType(StorageException.class, node.log()::sync);
            if (full != null) {
                assertThat(full.code()).isEqualTo(StorageFault.NO_SPACE);
                return index - 1;
            }
        }
    }

    private static void assertFull(StorageNode node) {
        assertThat(catchThrowableOfType(StorageException.class, node.log()::sync).code()).isEqualTo(StorageFault.NO_SPACE);
    }

    @Test
    void neitherCompressionNorDeduplicationShrinksTheReserve() throws IOException {
        int size = (2 << 20) + 5;
        assertThat(SpaceReserve.open(disk, size).allocate()).isTrue();
        ByteBuffer content = ByteBuffer.allocate(size + 1);
        try (DiskFile file = disk.open("reserve", Disk.OpenMode.READ); Deflater deflater = new Deflater()) {
            assertThat(DiskIo.read(file, content, 0)).isEqualTo(size);
            deflater.setInput(content.array(), 0, size);
            deflater.finish();
            assertThat(deflater.deflate(new byte[2 * size])).isGreaterThanOrEqualTo(size);
        }
        assertThat(IntStream.range(0, size >> 12).mapToObj(page -> content.slice(page << 12, 1 << 12))).doesNotHaveDuplicates();
    }

    @Test
    void theZerosOfAnEarlierReleaseAreReplacedEvenOnAFullDisk() throws IOException {
        try (DiskFile file = disk.open("reserve", Disk.OpenMode.CREATE)) {
            DiskIo.writeZeros(file, 0, RESERVE_BYTES);
        }
        disk.bytesMax(disk.usedBytes());

        SpaceReserve reserve = SpaceReserve.open(disk, RESERVE_BYTES);

        assertThat(reserve.heldBytes()).isEqualTo(RESERVE_BYTES);
        ByteBuffer content = ByteBuffer.allocate(RESERVE_BYTES);
        try (DiskFile file = disk.open("reserve", Disk.OpenMode.READ)) {
            assertThat(DiskIo.read(file, content, 0)).isEqualTo(RESERVE_BYTES);
        }
        assertThat(content.array()).isNotEqualTo(new byte[RESERVE_BYTES]);
    }

    @Test
    void theReserveIsAllocatedAndFoundAfterARestart() {
        StorageNode node = open(disk);
        assertThat(node.log().stats().reserveBytes()).isZero();
        assertThat(node.log().prepareReserve()).isTrue();
        assertThat(node.log().stats().reserveBytes()).isEqualTo(RESERVE_BYTES);
        assertThat(disk.file("reserve").size()).isEqualTo(RESERVE_BYTES);
        node.close();
        StorageNode again = open(disk);
        assertThat(again.log().needsReserve()).isFalse();
        assertThat(again.log().stats().reserveBytes()).isEqualTo(RESERVE_BYTES);
    }

    @Test
    void aReserveOfAnotherSizeOrAnUnfinishedOneIsRemoved() {
        StorageNode node = open(disk);
        node.log().prepareReserve();
        node.close();
        disk.replace("reserve.tmp", new byte[100]);
        StorageNode.open(disk, StorageNode.config(SEGMENT_BYTES)).close();
        assertThat(disk.contents().keySet()).noneMatch(name -> name.startsWith("reserve"));
    }

    @Test
    void theReserveIsCreatedOnlyIfSpaceForANewSegmentRemains() {
        StorageNode node = open(disk);
        disk.bytesMax(disk.usedBytes() + RESERVE_BYTES + SEGMENT_BYTES - 1);
        assertThat(node.log().needsReserve()).isFalse();
        disk.bytesMax(disk.usedBytes() + RESERVE_BYTES + SEGMENT_BYTES);
        assertThat(node.log().needsReserve()).isTrue();
    }

    /// Otherwise the reserve would be released and created again every second.
    @Test
    void theReserveIsNotCreatedAgainFromTheSpaceItReleased() {
        StorageNode node = open(disk);
        assertThat(node.log().prepareReserve()).isTrue();
        assertThat(node.log().prepareSpare(() -> {})).isTrue();
        disk.bytesMax(disk.usedBytes());
        fill(node);
        assertThat(node.log().stats().spares()).isEqualTo(1);
        assertThat(disk.freeBytes()).isEqualTo(RESERVE_BYTES);
        assertThat(node.log().needsReserve()).isFalse();
        assertFull(node);
    }

    @Test
    void aVoteIsDurableOnAFullDiskWhileEntriesWait() {
        StorageNode node = full();
        long last = node.log().lastIndex();
        node.log().syncAhead(5, 3, SnapshotMetadata.EMPTY);
        assertThat(node.log().initialState().hardState()).isEqualTo(new HardState(5, 3, 0));
        StorageNode crashed = open(disk.crash(new SplittableRandom(1)));
        assertThat(crashed.log().initialState().hardState()).isEqualTo(new HardState(5, 3, 0));
        assertThat(crashed.log().lastIndex()).isEqualTo(last);
    }

    @Test
    void waitingRecordsDoNotRevertAVoteWrittenAheadOfThem() {
        StorageNode node = full();
        long last = node.log().lastIndex();
        node.log().syncAhead(5, 3, SnapshotMetadata.EMPTY);
        disk.bytesMax(Long.MAX_VALUE);
        node.log().append(new HardState(4, 2, last), List.of());
        node.log().sync();
        assertThat(node.log().initialState().hardState()).isEqualTo(new HardState(5, 3, last));
        assertThat(node.log().lastIndex()).isEqualTo(last + 1);
        node.log().append(new HardState(5, 0, last), List.of());
        node.log().append(new HardState(6, 0, last + 1), List.of());
        node.log().sync();
        assertThat(node.log().initialState().hardState()).isEqualTo(new HardState(6, 0, last + 1));
    }

    @Test
    void anOlderVoteDoesNotRevertANewerOne() {
        StorageNode node = full();
        node.log().syncAhead(5, 3, SnapshotMetadata.EMPTY);
        node.log().syncAhead(0, 0, SnapshotMetadata.EMPTY);
        node.log().syncAhead(5, 0, SnapshotMetadata.EMPTY);
        node.log().syncAhead(4, 1, SnapshotMetadata.EMPTY);
        assertThat(node.log().initialState().hardState()).isEqualTo(new HardState(5, 3, 0));
        disk.bytesMax(Long.MAX_VALUE);
        node.log().sync();
        assertThat(node.log().initialState().hardState()).isEqualTo(new HardState(5, 3, 0));
    }

    @Test
    void entriesDoNotUseTheSpaceOfAReleasedReserve() {
        StorageNode node = full();
        assertThat(node.log().stats().reserveBytes()).isZero();
        assertThat(disk.freeBytes()).isEqualTo(RESERVE_BYTES).isGreaterThan(SEGMENT_BYTES);
        assertFull(node);
        assertThat(node.log().prepareSpare(() -> {})).as("spare segments do not use it either").isFalse();
        disk.bytesMax(disk.usedBytes() + RESERVE_BYTES + SEGMENT_BYTES);
        node.log().sync();
        assertThat(node.log().needsReserve()).isFalse();
        disk.bytesMax(disk.usedBytes() + RESERVE_BYTES + SEGMENT_BYTES);
        assertThat(node.log().needsReserve()).isTrue();
        assertThat(node.log().prepareReserve()).isTrue();
    }

    @Test
    void aSnapshotUsesTheReserveAndAllowsCompaction() {
        StorageNode node = open(disk);
        node.log().prepareReserve();
        for (int i = 0; i < 5; i++) {
            long next = node.log().lastIndex() + 1;
            node.log().append(new HardState(1, 1, 0), StorageNode.entries(1, next, next + 20));
            node.log().sync();
        }
        disk.bytesMax(disk.usedBytes());
        long last = fill(node);
        SnapshotMetadata metadata = new SnapshotMetadata(Oracle.CONF, last - 5, 1);
        try (SnapshotWriter writer = node.snapshots().begin(metadata)) {
            writer.write(new byte[1000], 0, 1000);
            writer.commit();
        }
        assertFull(node);
        node.log().syncAhead(1, 1, metadata);
        node.log().compact(metadata.index());
        assertThat(node.log().snapshot().metadata()).isEqualTo(metadata);
        node.log().sync();
        assertThat(node.log().lastIndex()).as("a released segment provides space").isEqualTo(last + 1);
        assertThat(open(disk.crash(new SplittableRandom(2))).log().lastIndex()).isEqualTo(last + 1);
    }

    @Test
    void theLogContinuesIfTheDiskBecomesFullWhileTheReserveIsCreated() {
        StorageNode node = open(disk);
        for (int step = 0; node.log().needsReserve(); step++) {
            disk.fullAt(disk.operations() + step);
            assertThat(node.log().prepareReserve()).isEqualTo(!node.log().needsReserve());
            disk.fullAt(Long.MAX_VALUE);
            node.log().append(new HardState(1, 1, 0), List.of(StorageNode.entry(1, step + 1)));
            node.log().sync();
        }
        assertThat(disk.contents().keySet()).contains("reserve").doesNotContain("reserve.tmp");
    }

    /// If the name of a new segment may be durable, the previous segment must not be written any more.
    @Test
    void noVoteIsLostIfTheDiskBecomesFullWhileASegmentIsCreated() {
        for (long seed = 0; seed < 20; seed++) {
            for (int step = 0; checkVote(step, seed); step++) {
                // the next operation fails each time
            }
        }
    }

    /// @return false if no operation failed
    private static boolean checkVote(int step, long seed) {
        SimDisk other = new SimDisk();
        StorageNode node = StorageNode.open(other, StorageNode.config(4096));
        node.log().append(new HardState(1, 0, 0), List.of(StorageNode.entry(1, 1)));
        node.log().sync();
        node.log().append(HardState.EMPTY, StorageNode.entries(1, 2, 100));
        other.fullAt(other.operations() + step);
        StorageException e = catchThrowableOfType(StorageException.class, node.log()::sync);
        other.fullAt(Long.MAX_VALUE);
        boolean continues = e == null || e.code() == StorageFault.NO_SPACE;
        if (continues) {
            node.log().syncAhead(9, 2, SnapshotMetadata.EMPTY);
        }
        HardState state = open(other.crash(new SplittableRandom(seed))).log().initialState().hardState();
        assertThat(state).as("step %d, seed %d", step, seed).isEqualTo(continues ? new HardState(9, 2, 0) : new HardState(1, 0, 0));
        return e != null;
    }

    /// Copy-on-write file systems may run out of space even within a preallocated segment.
    @Test
    void aBatchInterruptedByAFullDiskIsNotMixedWithTheNextOne() {
        int full = 0;
        for (int step = 0; full == step; step++) {
            for (long seed = 0; seed < 40; seed++) {
                full = checkBatches(step, seed) ? step + 1 : full;
            }
        }
        assertThat(full).as("number of writes that may find the disk full").isGreaterThan(3);
    }

    /// @return false if no write failed, so that the sync would be next
    private static boolean checkBatches(int step, long seed) {
        SimDisk other = new SimDisk().writeBytesMax(512);
        StorageNode node = StorageNode.open(other, StorageNode.config(16 << 10));
        node.log().append(new HardState(1, 0, 0), List.of(StorageNode.entry(1, 1)));
        node.log().sync();
        node.log().append(new HardState(2, 0, 0), StorageNode.entries(2, 2, 60));
        other.fullAt(other.operations() + step);
        StorageException e = catchThrowableOfType(StorageException.class, node.log()::sync);
        if (e.code() == StorageFault.IO) {
            return false;
        }
        assertThat(e.code()).isEqualTo(StorageFault.NO_SPACE);
        node.log().append(new HardState(3, 0, 0), StorageNode.entries(3, 2, 60));
        other.crashAt(other.operations() + seed);
        boolean crashed = catchThrowableOfType(SimDisk.Crash.class, node.log()::sync) != null;
        SimDisk after = other.crash(new SplittableRandom(seed));
        List<Entry> all = open(after).all();
        List<Long> terms = all.stream().skip(1).map(Entry::term).distinct().toList();
        assertThat(all).as("step %d, seed %d", step, seed).satisfies(a -> assertThat(a.size()).isIn(crashed ? 1 : 60, 60));
        assertThat(terms).as("step %d, seed %d", step, seed)
                .isIn(crashed ? List.of(List.of(), List.of(2L), List.of(3L)) : List.of(List.of(3L)));
        assertThat(new LogInspection(after).verify()).isEmpty();
        return true;
    }

    @Test
    void aSyncMarkIsSkippedOnAFullDisk() {
        StorageNode node = StorageNode.open(disk, StorageNode.config(16 << 10));
        node.log().append(new HardState(1, 0, 0), List.of(StorageNode.entry(1, 1)));
        node.log().sync();
        disk.fullAt(disk.operations());
        node.log().writeSyncMark();
        disk.fullAt(Long.MAX_VALUE);
        node.log().append(HardState.EMPTY, List.of(StorageNode.entry(1, 2)));
        node.log().sync();
        assertThat(open(disk.crash(new SplittableRandom(1))).log().lastIndex()).isEqualTo(2);
    }

    /// Only a failed sync disables the log.
    @Test
    void theLogContinuesIfTheDiskBecomesFullWhileASegmentIsCreated() {
        int syncs = 0;
        boolean taken = false;
        for (int step = 0; !taken; step++) {
            SimDisk other = new SimDisk();
            StorageNode node = StorageNode.open(other, StorageNode.config(2048));
            node.log().append(new HardState(1, 0, 0), StorageNode.entries(1, 1, 20));
            node.log().sync();
            int segments = node.log().stats().segments();
            long before = other.operations();
            other.fullAt(before + step);
            node.log().append(HardState.EMPTY, StorageNode.entries(1, 21, 60));
            StorageException e = catchThrowableOfType(StorageException.class, node.log()::sync);
            taken = other.operations() <= before + step;
            if (e != null && e.code() == StorageFault.IO) {
                syncs++;
                continue;
            }
            other.fullAt(Long.MAX_VALUE);
            node.log().sync();
            assertThat(node.log().stats().segments()).isGreaterThan(segments);
            assertThat(open(other.crash(new SplittableRandom(step))).log().lastIndex()).isEqualTo(60);
        }
        assertThat(syncs).as("syncs of the directory and of the previous segment").isEqualTo(2);
    }

    @Test
    void aReceivedSnapshotUsesTheReserve() {
        StorageNode node = full();
        SnapshotMetadata metadata = new SnapshotMetadata(Oracle.CONF, 100, 7);
        try (IncomingSnapshot receiver = node.snapshots().receive()) {
            receiver.write(ByteBuffer.wrap(LogScript.file(metadata)));
            assertThat(receiver.commit()).isEqualTo(metadata);
        }
    }

    @Test
    void aNodeStartsOnAFullDiskUsingTheReserve() {
        StorageNode node = full();
        long last = node.log().lastIndex();
        SimDisk crashed = disk;
        for (int start = 0; start < 5; start++) {
            crashed = crashed.copy().bytesMax(disk.usedBytes() + RESERVE_BYTES);
            assertThat(open(crashed).log().lastIndex()).isEqualTo(last);
        }
    }

    @Test
    void aStartWithoutFreeSpaceReleasesTheReserve() {
        StorageNode node = open(disk);
        node.log().prepareReserve();
        node.log().append(new HardState(1, 1, 0), StorageNode.entries(1, 1, 3));
        node.log().sync();
        SimDisk full = disk.copy();
        full.bytesMax(full.usedBytes());
        StorageNode again = open(full);
        assertThat(again.log().lastIndex()).isEqualTo(3);
        assertThat(again.log().stats().reserveBytes()).isZero();
        again.log().syncAhead(9, 2, SnapshotMetadata.EMPTY);
        assertThat(again.log().initialState().hardState().term()).isEqualTo(9);
    }

    /// Votes and synced entries survive random combinations of a full disk and power cuts.
    @Test
    void votesWrittenAheadOfEntriesSurviveCrashes() {
        for (long seed = 0; seed < 400; seed++) {
            try {
                new VoteAheadRun(new SplittableRandom(seed)).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static final class VoteAheadRun {
        private final SplittableRandom random;
        private final SimDisk disk = new SimDisk();
        private final List<Entry> written = new ArrayList<>();
        private final StorageNode node;
        private HardState durableVote = HardState.EMPTY;
        private long term = 1;
        private long synced;

        VoteAheadRun(SplittableRandom random) {
            this.random = random;
            node = open(disk);
        }

        void run() {
            for (int i = 0; i < 60; i++) {
                act();
            }
            StorageNode again = open(disk.crash(random).bytesMax(Long.MAX_VALUE));
            HardState state = again.log().initialState().hardState();
            assertThat(state.term()).isGreaterThanOrEqualTo(durableVote.term());
            if (state.term() == durableVote.term() && durableVote.vote() != 0) {
                assertThat(state.vote()).isEqualTo(durableVote.vote());
            }
            assertThat(again.log().lastIndex()).isBetween(synced, (long) written.size());
            assertThat(again.all()).isEqualTo(written.subList(0, (int) again.log().lastIndex()));
        }

        private void act() {
            switch (random.nextInt(7)) {
                case 0 -> disk.bytesMax(disk.usedBytes() + random.nextInt(4000));
                case 1 -> disk.bytesMax(random.nextBoolean() ? Long.MAX_VALUE : disk.usedBytes() + 3L * RESERVE_BYTES);
                case 2 -> node.log().prepareSpare(() -> {});
                case 3 -> node.log().prepareReserve();
                case 4 -> vote();
                default -> append();
            }
        }

        /// Writes a vote ahead of entries whose hard state is older.
        private void vote() {
            term++;
            HardState newVote = new HardState(term, random.nextInt(3), 0);
            try {
                node.log().syncAhead(newVote.term(), newVote.vote(), SnapshotMetadata.EMPTY);
                durableVote = newVote;
            } catch (StorageException e) {
                assertThat(e.code()).isEqualTo(StorageFault.NO_SPACE);
                term--;
            }
        }

        private void append() {
            long index = written.size() + 1;
            written.add(StorageNode.random(random, 1, index, 300));
            HardState older = new HardState(Math.max(1, term - random.nextInt(2)), 0, 0);
            node.log().append(older, List.of(written.getLast()));
            try {
                node.log().sync();
                synced = written.size();
            } catch (StorageException e) {
                assertThat(e.code()).isEqualTo(StorageFault.NO_SPACE);
            }
        }
    }

    /// A write may store part of its data before the disk is full.
    @Test
    void aSnapshotContinuesWithTheReserveWhenTheDiskBecomesFull() throws IOException {
        SpaceReserve reserve = SpaceReserve.open(disk, RESERVE_BYTES);
        assertThat(reserve.allocate()).isTrue();
        SnapshotStore store = SnapshotStore.open(disk.directory("snap"), StorageNode.IDENTITY.clusterId(), reserve);
        disk.writeBytesMax(100).bytesMax(disk.usedBytes() + 1050);
        byte[] content = new byte[3000];
        new SplittableRandom(1).nextBytes(content);
        SnapshotMetadata metadata = new SnapshotMetadata(Oracle.CONF, 9, 1);
        try (SnapshotWriter writer = store.begin(metadata)) {
            writer.write(content, 0, content.length);
            writer.commit();
        }
        assertThat(reserve.heldBytes()).isZero();
        try (SnapshotReader reader = store.open(metadata)) {
            assertThat(Oracle.readAll(reader)).isEqualTo(content);
        }
    }
}
