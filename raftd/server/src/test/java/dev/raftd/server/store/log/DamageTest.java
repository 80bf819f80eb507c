package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.server.store.log.LogInspection.EntryInfo;
import dev.raftd.simulation.disk.SimDisk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Flips every bit of a small log and truncates each file at every length. The log must open with the correct data or report the damage.
class DamageTest {
    private static final LogConfig CONFIG = StorageNode.config(3584);

    private final SimDisk disk = new SimDisk();
    private final Oracle oracle = new Oracle();
    /// The expected state without the last batch.
    private Oracle beforeLast = oracle;

    /// Three segments, of which the second replaces entries of the first.
    private StorageNode threeSegments() {
        StorageNode node = StorageNode.open(disk, CONFIG);
        write(node, new HardState(1, 2, 1), entries(1, 1, 4));
        write(node, new HardState(1, 2, 3), entries(1, 5, 12));
        write(node, new HardState(2, 3, 5), entries(2, 9, 20));
        write(node, HardState.EMPTY, entries(2, 21, 26));
        write(node, new HardState(3, 1, 20), entries(3, 24, 32));
        write(node, new HardState(3, 1, 30), List.of());
        beforeLast = oracle.copy();
        write(node, new HardState(3, 1, 33), entries(3, 33, 35));
        assertThat(node.log().stats().segments()).isEqualTo(3);
        return node;
    }

    private static List<Entry> entries(long term, long from, long to) {
        List<Entry> entries = new ArrayList<>();
        for (long index = from; index <= to; index++) {
            entries.add(new Entry(term, index, EntryType.NORMAL,
                    ("data of " + index + " in term " + term + " padding").getBytes(StandardCharsets.UTF_8)));
        }
        return entries;
    }

    private void write(StorageNode node, HardState state, List<Entry> entries) {
        node.log().append(state, entries);
        node.log().sync();
        oracle.append(state, entries);
    }

    private interface Corruption {
        void to(SimDisk wal, String file);
    }

    /// Opens a damaged copy.
    ///
    /// @param byteAt        where the damage is
    /// @param lastMayBeLost whether nothing proves that the last batch was durable
    /// @return the reported damage, or null
    private Damage open(String file, long byteAt, boolean lastMayBeLost, Corruption corruption) {
        SimDisk damaged = disk.copy();
        corruption.to(damaged.subdirectory("wal"), file);
        StorageNode node;
        try {
            node = StorageNode.open(damaged, CONFIG);
        } catch (StorageException e) {
            assertThat(e.code()).as("%s at %d", file, byteAt).isEqualTo(StorageFault.CORRUPT);
            return checkRefusal(e, damaged, file, byteAt);
        }
        Oracle.checkConsistent(node);
        String difference = oracle.difference(node);
        if (difference != null && lastMayBeLost) {
            difference = beforeLast.difference(node);
        }
        assertThat(difference).as("%s at %d", file, byteAt).isNull();
        return null;
    }

    private static Damage checkRefusal(StorageException e, SimDisk damaged, String file, long byteAt) {
        Damage damage = e.damage();
        assertThat(damage).isNotNull();
        assertThat(damage.file()).isEqualTo(damaged.subdirectory("wal").path(file));
        assertThat(damage.offset()).as(e.getMessage()).isLessThanOrEqualTo(byteAt);
        assertThat(e.getMessage()).contains(damage.file(), "offset " + damage.offset(), damage.indexRange());
        return damage;
    }

    private List<EntryInfo> dump() {
        List<EntryInfo> entries = new ArrayList<>();
        new LogInspection(disk).dump(1, Long.MAX_VALUE, entries::add);
        return entries;
    }

    private void assertContainsDamagedEntry(Damage damage, List<EntryInfo> infos, long byteAt) {
        for (EntryInfo info : infos) {
            long end = info.offset() + RecordFormat.sizeOf(new LogRecord.AppendedEntry(info.entry()));
            if (info.file().equals(damage.file()) && info.offset() <= byteAt && byteAt < end) {
                long last = damage.lastIndex() == Damage.UNKNOWN ? Long.MAX_VALUE : damage.lastIndex();
                assertThat(info.entry().index()).as("%s", damage).isBetween(damage.firstIndex(), last);
            }
        }
    }

    private int flipEveryBit(boolean marked) {
        List<EntryInfo> infos = dump();
        int refusals = 0;
        for (String file : disk.subdirectory("wal").contents().keySet()) {
            boolean isNewest = file.equals("0000000000000003.wal");
            for (long bit = 0; bit < disk.subdirectory("wal").file(file).size() * 8L; bit++) {
                long flipped = bit;
                Damage damage = open(file, bit / 8, isNewest && !marked, (wal, name) -> wal.file(name).flipBit(flipped));
                if (damage != null) {
                    refusals++;
                    assertContainsDamagedEntry(damage, infos, bit / 8);
                }
            }
        }
        return refusals;
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void everyFlippedBitIsDetectedIfTheLogEndsWithASyncMark() {
        try (StorageNode node = threeSegments()) {
            node.log().writeSyncMark();
            assertThat(flipEveryBit(true)).isGreaterThan(20_000);
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void withoutASyncMarkDamageInTheLastBatchIsTreatedAsATornWrite() {
        try (StorageNode node = threeSegments()) {
            assertThat(node.log().lastIndex()).isEqualTo(35);
            long end = new LogInspection(disk).segments().getLast().usedBytes();
            SimDisk damaged = disk.copy();
            damaged.subdirectory("wal").file("0000000000000003.wal").flipBit((end - 512 + 100) * 8);
            StorageNode opened = StorageNode.open(damaged, CONFIG);
            assertThat(beforeLast.difference(opened)).isNull();
            assertThat(opened.recovered().notes()).singleElement().asString()
                    .startsWith("removed an unfinished write from /sim/wal/0000000000000003.wal");
            assertThat(damaged.subdirectory("wal").contents().keySet()).anyMatch(name -> name.endsWith(".torn"));
            for (long bit = 0; bit < 3584 * 8; bit += 3) {
                long flipped = bit;
                open("0000000000000003.wal", bit / 8, true, (wal, name) -> wal.file(name).flipBit(flipped));
            }
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void theFirstBatchOfASegmentCountsAsDurableWithoutASyncMark() {
        try (StorageNode node = threeSegments()) {
            write(node, HardState.EMPTY, entries(3, 36, 50));
            List<LogInspection.SegmentInfo> segments = new LogInspection(disk).segments();
            assertThat(segments.getLast().firstIndex()).isEqualTo(36);
            for (long bit = 0; bit < segments.getLast().usedBytes() * 8; bit++) {
                long flipped = bit;
                assertThat(open(segments.getLast().file(), bit / 8, false, (wal, name) -> wal.file(name).flipBit(flipped))).isNotNull();
            }
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aLogWithATruncatedFileIsRefusedOrComplete() {
        try (StorageNode node = threeSegments()) {
            node.log().writeSyncMark();
            int refusals = 0;
            for (String file : disk.subdirectory("wal").contents().keySet()) {
                byte[] content = disk.subdirectory("wal").file(file).content();
                for (int length = 0; length < content.length; length++) {
                    byte[] cut = Arrays.copyOf(content, length);
                    refusals += open(file, length, false, (wal, name) -> wal.replace(name, cut)) == null ? 0 : 1;
                }
            }
            assertThat(refusals).isGreaterThan(6_000);
        }
    }

    @Test
    void zeroedAndMisplacedSectorsNeverCauseWrongData() {
        try (StorageNode node = threeSegments()) {
            node.log().writeSyncMark();
            for (String file : disk.subdirectory("wal").contents().keySet()) {
                byte[] content = disk.subdirectory("wal").file(file).content();
                for (int to = 0; to < content.length; to += 512) {
                    for (int from = -512; from < content.length; from += 512) {
                        byte[] corrupted = content.clone();
                        System.arraycopy(from < 0 ? new byte[512] : Arrays.copyOfRange(content, from, from + 512), 0, corrupted, to, 512);
                        // a zeroed sync mark looks like the end of the log, but the last batch before it is still complete
                        open(file, to + 511, false, (wal, name) -> wal.replace(name, corrupted));
                    }
                }
            }
        }
    }

    @Test
    void aMissingSegmentIsRefused() throws Exception {
        threeSegments().close();
        SimDisk damaged = disk.copy();
        damaged.subdirectory("wal").delete("0000000000000002.wal");
        StorageException e = catchThrowableOfType(StorageException.class, () -> StorageNode.open(damaged, CONFIG));
        assertThat(e.code()).isEqualTo(StorageFault.CORRUPT);
        assertThat(e.getMessage()).contains("0000000000000002.wal", "missing");
    }

    @Test
    void aSegmentOfAnotherNodeOrClusterOrUnderAnotherNameIsRefused() {
        threeSegments().close();
        SimDisk other = new SimDisk();
        DataDir dir = DataDir.open(other, new Identity(1, 0xbad));
        CrashRecovery.open(dir, CONFIG).log().close();
        byte[] foreign = other.subdirectory("wal").file("0000000000000001.wal").content();
        for (byte[] content : List.of(foreign, disk.subdirectory("wal").file("0000000000000002.wal").content())) {
            SimDisk damaged = disk.copy();
            damaged.subdirectory("wal").replace("0000000000000001.wal", content);
            StorageException e = catchThrowableOfType(StorageException.class, () -> StorageNode.open(damaged, CONFIG));
            assertThat(e.code()).isEqualTo(StorageFault.CORRUPT);
            assertThat(e.getMessage()).contains("0000000000000001.wal");
        }
    }

    @Test
    void aFailedStartChangesNoFile() {
        try (StorageNode node = threeSegments()) {
            node.log().writeSyncMark();
            disk.subdirectory("wal").file("0000000000000002.wal").flipBit(600 * 8);
            SimDisk damaged = disk.copy();
            assertThat(catchThrowableOfType(StorageException.class, () -> StorageNode.open(damaged, CONFIG)).code())
                    .isEqualTo(StorageFault.CORRUPT);
            assertThat(damaged.contents()).usingRecursiveComparison().isEqualTo(disk.contents());
            assertThat(catchThrowableOfType(StorageException.class, () -> StorageNode.open(damaged, CONFIG)).code())
                    .as("the lock was released")
                    .isEqualTo(StorageFault.CORRUPT);
        }
    }

    @Test
    void damageWhileTheNodeRunsIsDetectedByReads() {
        StorageNode node = threeSegments();
        EntryInfo hit = dump().get(10);
        disk.subdirectory("wal").file(hit.file().substring("/sim/wal/".length())).flipBit((hit.offset() + 30) * 8);
        StorageException e = catchThrowableOfType(StorageException.class, () -> node.log().entries(5, 36, Long.MAX_VALUE));
        assertThat(e.code()).isEqualTo(StorageFault.CORRUPT);
        assertThat(e.damage().offset()).isEqualTo(hit.offset());
        assertThat(e.damage().firstIndex()).isEqualTo(hit.entry().index());
    }

    @Test
    void aLocalSnapshotBeyondTheLogIsRefusedAndAReceivedOneIsRemoved() {
        StorageNode node = threeSegments();
        SnapshotMetadata beyond = new SnapshotMetadata(Oracle.CONF, 50, 3);
        try (IncomingSnapshot receiver = node.snapshots().receive()) {
            receiver.write(ByteBuffer.wrap(LogScript.file(beyond)));
            receiver.commit();
        }
        node.close();
        StorageNode again = StorageNode.open(disk, CONFIG);
        assertThat(oracle.difference(again)).isNull();
        assertThat(again.snapshots().list()).isEmpty();
        assertThat(again.recovered().notes()).singleElement().asString().contains("but not installed");
        try (SnapshotWriter writer = again.snapshots().begin(beyond)) {
            writer.commit();
        }
        again.close();
        StorageException e = catchThrowableOfType(StorageException.class, () -> StorageNode.open(disk, CONFIG));
        assertThat(e.code()).isEqualTo(StorageFault.CORRUPT);
        assertThat(e.getMessage()).contains("its log ends at 35");
    }

    @Test
    void anOlderSnapshotIsUsedIfTheNewestIsDamagedAndTheLogCoversTheGap() {
        StorageNode node = threeSegments();
        for (long index : new long[]{10, 30}) {
            SnapshotMetadata metadata = new SnapshotMetadata(Oracle.CONF, index, node.log().term(index));
            try (SnapshotWriter writer = node.snapshots().begin(metadata)) {
                byte[] content = Oracle.content(index);
                writer.write(content, 0, content.length);
                writer.commit();
            }
            node.log().markSnapshot(metadata);
            node.log().sync();
        }
        node.close();
        String newest = node.snapshots().list().getFirst().file();
        for (long bit = 0; bit < disk.subdirectory("snap").file(newest).size() * 8L; bit += 7) {
            SimDisk damaged = disk.copy();
            damaged.subdirectory("snap").file(newest).flipBit(bit);
            StorageNode again = StorageNode.open(damaged, CONFIG);
            Oracle.checkConsistent(again);
            assertThat(again.recovered().snapshot().index()).isEqualTo(10);
            assertThat(again.recovered().notes()).isNotEmpty();
        }
        StorageNode undamaged = StorageNode.open(disk, CONFIG);
        undamaged.log().compact(30);
        assertThat(undamaged.log().firstIndex()).isGreaterThan(11);
        undamaged.close();
        disk.subdirectory("snap").file(newest).flipBit(2000);
        StorageException e = catchThrowableOfType(StorageException.class, () -> StorageNode.open(disk, CONFIG));
        assertThat(e.code()).isEqualTo(StorageFault.CORRUPT);
        assertThat(e.getMessage()).contains("no usable snapshot covers");
    }

    @Test
    void onlyTheNewestCopiesOfTornWritesAreKept() {
        SimDisk torn = new SimDisk();
        List<String> copies = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            StorageNode node = StorageNode.open(torn, CONFIG);
            torn.subdirectory("wal").contents().keySet().stream().filter(name -> name.endsWith(".torn") && !copies.contains(name))
                    .forEach(copies::add);
            long next = node.log().lastIndex() + 1;
            node.log().append(new HardState(1, 1, 0), StorageNode.entries(1, next, next));
            node.log().sync();
            LogInspection.SegmentInfo newest = new LogInspection(torn).segments().getLast();
            torn = torn.copy();
            torn.subdirectory("wal").file(newest.file()).flipBit((newest.usedBytes() - 512 + 100) * 8);
        }
        assertThat(copies).hasSize(11);
        assertThat(torn.subdirectory("wal").contents().keySet()).filteredOn(name -> name.endsWith(".torn"))
                .containsExactlyElementsOf(copies.subList(3, 11));
    }
}
