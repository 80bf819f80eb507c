package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.Damage;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Deletes, swaps, copies, truncates and overwrites the files of a log with released segments and two snapshots. It must open with the
/// correct data or report the damage and the next step. [DamageTest] tests a log without snapshots.
class DamagedFilesTest {
    private static final LogConfig CONFIG = StorageNode.config(4096);
    private static final int SECTOR_BYTES = 512;

    private final SimDisk disk = new SimDisk();
    /// Copies of the disk at earlier times.
    private final List<SimDisk> history = new ArrayList<>();
    private final Oracle oracle = new Oracle();
    private String older;
    private String newer;

    @BeforeEach
    void write() {
        StorageNode node = StorageNode.open(disk, CONFIG);
        for (int round = 0; round < 12; round++) {
            long next = oracle.last() + 1;
            HardState state = new HardState(1 + round / 4, round % 3, oracle.last());
            node.log().append(state, StorageNode.entries(1 + round / 4, next, next + 14));
            oracle.append(state, StorageNode.entries(1 + round / 4, next, next + 14));
            sync(node);
            if (round == 5 || round == 8) {
                takeSnapshot(node, next);
            }
        }
        node.log().compact(oracle.snapshot);
        oracle.compacted = oracle.snapshot;
        node.close();
        older = node.snapshots().list().getLast().file();
        newer = node.snapshots().list().getFirst().file();
        assertThat(node.log().firstIndex()).isBetween(2L, node.snapshots().list().getLast().metadata().index() + 1);
        assertThat(wal(disk)).hasSizeGreaterThanOrEqualTo(3);
    }

    private void sync(StorageNode node) {
        node.log().sync();
        history.add(disk.copy());
    }

    private void takeSnapshot(StorageNode node, long index) {
        SnapshotMetadata metadata = new SnapshotMetadata(Oracle.CONF, index, node.log().term(index));
        try (SnapshotWriter writer = node.snapshots().begin(metadata)) {
            byte[] content = Oracle.content(index);
            writer.write(content, 0, content.length);
            writer.commit();
        }
        node.log().markSnapshot(metadata);
        sync(node);
        if (oracle.snapshot > 0) {
            // the log is kept from the older snapshot on
            node.log().compact(oracle.snapshot);
        }
        oracle.snapshot = oracle.snapshot == 0 ? index : oracle.snapshot;
    }

    private static List<String> wal(SimDisk of) {
        return of.subdirectory("wal").contents().keySet().stream().filter(name -> name.endsWith(".wal")).toList();
    }

    private interface Corruption {
        void to(SimDisk wal, SimDisk snap) throws IOException;
    }

    /// @return the error; null if the node opened with complete data
    private StorageException open(String what, Corruption corruption) {
        SimDisk damaged = disk.copy();
        try {
            corruption.to(damaged.subdirectory("wal"), damaged.subdirectory("snap"));
            SimDisk before = damaged.copy();
            try (StorageNode node = StorageNode.open(damaged, CONFIG)) {
                Oracle.checkConsistent(node);
                assertThat(oracle.difference(node)).as(what).isNull();
                return null;
            } catch (StorageException e) {
                assertDescribesDamage(what, e);
                assertThat(isSame(damaged, before)).as("%s: a failed start changes no file", what).isTrue();
                assertThat(new LogInspection(damaged).verify()).as("%s: %s", what, e.getMessage()).isNotEmpty();
                return e;
            }
        } catch (IOException | RuntimeException e) {
            throw new AssertionError(what, e);
        }
    }

    private static boolean isSame(SimDisk a, SimDisk b) {
        Map<String, byte[]> others = b.contents();
        return a.contents().keySet().equals(others.keySet())
                && a.contents().entrySet().stream().allMatch(e -> Arrays.equals(e.getValue(), others.get(e.getKey())));
    }

    private static void assertDescribesDamage(String what, StorageException e) {
        assertThat(e.code()).as("%s: %s", what, e.getMessage()).isEqualTo(StorageFault.CORRUPT);
        Damage damage = e.damage();
        assertThat(damage.file()).as(what).startsWith("/sim/");
        assertThat(damage.firstIndex()).as(e.getMessage()).isPositive();
        assertThat(damage.lastIndex() == Damage.UNKNOWN || damage.lastIndex() >= damage.firstIndex()).as(e.getMessage()).isTrue();
        assertThat(e.getMessage()).contains(damage.file(), "offset " + damage.offset(), damage.indexRange());
        assertThat(e.nextStep()).contains("replace this member");
    }

    private void assertRefused(String what, String named, Corruption corruption) {
        StorageException error = open(what, corruption);
        assertThat(error).as(what).isNotNull();
        assertThat(error.getMessage()).as(what).contains(named);
    }

    @Test
    void anUndamagedLogOpens() {
        assertThat(open("nothing", (wal, snap) -> {})).isNull();
        assertThat(new LogInspection(disk).verify()).isEmpty();
        assertThat(new LogInspection(disk).snapshots()).extracting(LogInspection.SnapshotInfo::file).containsExactly(older, newer);
    }

    @Test
    void aMissingSegmentIsRefusedUnlessASnapshotCoversIt() {
        for (String file : wal(disk).subList(1, wal(disk).size())) {
            assertRefused("without " + file, file, (wal, snap) -> wal.delete(file));
        }
        String first = wal(disk).getFirst();
        oracle.compacted = SnapshotFormat.index(newer);
        assertThat(open("like a released segment", (wal, snap) -> wal.delete(first))).isNull();
        assertRefused("without " + first, "no usable snapshot covers", (wal, snap) -> {
            wal.delete(first);
            snap.delete(newer);
        });
    }

    @Test
    void aMissingNewestSegmentIsDetectedEvenIfThePreviousOneHasNoEndMark() throws IOException {
        LogInspection.SegmentInfo before = new LogInspection(disk).segments().reversed().get(1);
        byte[] unmarked = disk.subdirectory("wal").file(before.file()).content();
        Arrays.fill(unmarked, (int) before.usedBytes(), (int) before.usedBytes() + SECTOR_BYTES, (byte) 0);
        disk.subdirectory("wal").replace(before.file(), unmarked);
        StorageNode.open(disk, CONFIG).close();
        String newest = wal(disk).getLast();
        assertRefused("without " + newest, newest, (wal, snap) -> wal.delete(newest));
    }

    @Test
    void theIndexRangeOfAMissingSegmentIsDerivedFromItsNeighbours() {
        List<LogInspection.SegmentInfo> segments = new LogInspection(disk).segments();
        for (int i = 1; i < segments.size(); i++) {
            LogInspection.SegmentInfo missing = segments.get(i);
            Damage damage = open("without " + missing.file(), (wal, snap) -> wal.delete(missing.file())).damage();
            assertThat(damage.firstIndex()).isBetween(segments.get(i - 1).firstIndex(), missing.firstIndex());
            if (i + 1 < segments.size()) {
                assertThat(damage.lastIndex()).isEqualTo(missing.lastIndex());
            }
            Damage header = open("header of " + missing.file(), (wal, snap) -> wal.file(missing.file()).flipBit(8 * 100)).damage();
            assertThat(header.firstIndex()).isEqualTo(damage.firstIndex());
            assertThat(header.lastIndex()).isEqualTo(damage.lastIndex());
        }
    }

    @Test
    void swappedAndCopiedSegmentsAreRefused() {
        for (String a : wal(disk)) {
            for (String b : wal(disk)) {
                if (!a.equals(b)) {
                    assertRefused(a + " over " + b, ".wal", (wal, snap) -> wal.replace(b, wal.file(a).content()));
                    assertRefused(a + " and " + b, ".wal", (wal, snap) -> {
                        byte[] content = wal.file(a).content();
                        wal.replace(a, wal.file(b).content());
                        wal.replace(b, content);
                    });
                }
            }
        }
    }

    @Test
    void aCopyOfASegmentUnderAnotherNameIsRefused() {
        for (String file : wal(disk)) {
            for (String name : List.of("0000000000000099.wal", "9999999999999999.wal", "0000000000000000.wal")) {
                assertRefused(file + " as " + name, ".wal", (wal, snap) -> wal.replace(name, wal.file(file).content()));
            }
        }
    }

    @Test
    void otherFilesInTheDirectoryAreIgnored() {
        byte[] junk = new byte[700];
        new SplittableRandom(1).nextBytes(junk);
        for (String name : List.of("notes.txt", "1.wal", "000000000000000x.wal", "0000000000000003.wal.bak", "x.tmp", "x.spare", ".hidden",
                "0000000000000003.snap", "-1.snap", "99999999999999999999-1.snap", "0000000000000003-0000000000000001.torn")) {
            assertThat(open("beside: " + name, (wal, snap) -> {
                wal.replace(name, junk);
                snap.replace(name, junk);
                snap.replace("empty-" + name, new byte[0]);
            })).isNull();
        }
    }

    @Test
    void unfinishedFilesAreRemovedAtStart() {
        SimDisk interrupted = disk.copy();
        interrupted.subdirectory("wal").replace("0000000000000077.tmp", new byte[100]);
        interrupted.subdirectory("snap").replace("3.tmp", new byte[100]);
        StorageNode.open(interrupted, CONFIG).close();
        assertThat(interrupted.contents().keySet()).noneMatch(name -> name.endsWith(".tmp"));
    }

    /// A misdirected write: a sector contains the data of another sector, possibly from another file.
    @Test
    void misdirectedSectorsAreFound() {
        List<byte[]> sectors = new ArrayList<>();
        for (byte[] content : disk.contents().values()) {
            for (int at = 0; at + SECTOR_BYTES <= content.length; at += SECTOR_BYTES) {
                sectors.add(Arrays.copyOfRange(content, at, at + SECTOR_BYTES));
            }
        }
        for (String file : wal(disk)) {
            for (int at = 0; at < disk.subdirectory("wal").file(file).size(); at += SECTOR_BYTES) {
                for (byte[] sector : sectors) {
                    overwrite(file, at, sector);
                }
            }
        }
    }

    /// A lost write: a sector still contains earlier data, possibly from before the file was recycled.
    @Test
    void staleSectorsAreFound() {
        TreeSet<String> seen = new TreeSet<>();
        for (SimDisk past : history) {
            for (String file : wal(disk)) {
                byte[] former = past.subdirectory("wal").contents().get(file);
                byte[] current = disk.subdirectory("wal").file(file).content();
                for (int at = 0; former != null && at < current.length; at += SECTOR_BYTES) {
                    byte[] sector = Arrays.copyOfRange(former, at, at + SECTOR_BYTES);
                    if (!Arrays.equals(sector, Arrays.copyOfRange(current, at, at + SECTOR_BYTES))
                            && seen.add(file + at + Arrays.hashCode(sector))) {
                        overwrite(file, at, sector);
                    }
                }
            }
        }
        assertThat(seen).hasSizeGreaterThan(10);
    }

    @Test
    void garbageAndZerosInDurableSectorsAreFound() {
        SplittableRandom random = new SplittableRandom(5);
        byte[] garbage = new byte[SECTOR_BYTES];
        for (String file : wal(disk)) {
            for (int at = 0; at < disk.subdirectory("wal").file(file).size(); at += SECTOR_BYTES) {
                overwrite(file, at, new byte[SECTOR_BYTES]);
                for (int i = 0; i < 20; i++) {
                    random.nextBytes(garbage);
                    overwrite(file, at, garbage);
                }
            }
        }
    }

    private void overwrite(String file, int at, byte[] sector) {
        StorageException error = open(file + " at " + at, (wal, snap) -> {
            byte[] content = wal.file(file).content();
            System.arraycopy(sector, 0, content, at, SECTOR_BYTES);
            wal.replace(file, content);
        });
        if (error != null) {
            assertThat(error.damage().offset()).as(error.getMessage()).isLessThan(at + SECTOR_BYTES);
        }
    }

    /// The older snapshot and the log after it replace the newer one.
    @Test
    @Tag("full")
    @Tag("gate")
    void theOlderSnapshotIsUsedIfTheNewerIsDamaged() {
        byte[] whole = disk.subdirectory("snap").file(newer).content();
        for (int bit = 0; bit < whole.length * 8; bit += bit < 800 ? 1 : 7) {
            int flipped = bit;
            assertOpens("bit " + bit, newer, (wal, snap) -> snap.file(newer).flipBit(flipped));
        }
        for (int length = 0; length < whole.length; length += length < 100 ? 1 : 3) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertOpens("cut at " + length, newer, (wal, snap) -> snap.replace(newer, cut));
        }
        for (int at = 0; at < whole.length; at += SECTOR_BYTES) {
            byte[] zeroed = whole.clone();
            Arrays.fill(zeroed, at, Math.min(at + SECTOR_BYTES, zeroed.length), (byte) 0);
            assertOpens("zeros at " + at, newer, (wal, snap) -> snap.replace(newer, zeroed));
        }
        assertOpens("longer", newer, (wal, snap) -> snap.replace(newer, Arrays.copyOf(whole, whole.length + 1)));
        assertOpens("missing", null, (wal, snap) -> snap.delete(newer));
        assertOpens("copied", newer, (wal, snap) -> snap.replace(newer, snap.file(older).content()));
        assertOpens("swapped with a received one", null, (wal, snap) -> snap.rename(newer, newer.replace(".snap", "-received.snap")));
        String more = SnapshotFormat.name(new SnapshotMetadata(Oracle.CONF, 99, 9), SnapshotFormat.SnapshotSource.OWN);
        assertOpens("copied to another name", more, (wal, snap) -> snap.replace(more, snap.file(newer).content()));
    }

    /// @param warned the file that a warning must name, null if none is expected
    private void assertOpens(String what, String warned, Corruption corruption) {
        assertThat(open(what, corruption)).as(what).isNull();
        SimDisk damaged = disk.copy();
        try {
            corruption.to(damaged.subdirectory("wal"), damaged.subdirectory("snap"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        try (StorageNode node = StorageNode.open(damaged, CONFIG)) {
            if (warned != null) {
                assertThat(node.recovered().notes()).as(what).anyMatch(note -> note.contains(warned));
                assertThat(damaged.subdirectory("snap").contents()).as("the damaged file is kept").containsKey(warned);
            }
        }
    }

    @Test
    void aCompactedLogWithoutAnIntactSnapshotIsRefused() {
        byte[] whole = disk.subdirectory("snap").file(older).content();
        for (int bit = 0; bit < whole.length * 8; bit += 5) {
            int flipped = bit;
            assertRefused("bits " + bit, "no usable snapshot covers", (wal, snap) -> {
                snap.file(older).flipBit(flipped);
                snap.delete(newer);
            });
        }
        assertRefused("both missing", "no usable snapshot covers", (wal, snap) -> {
            snap.delete(older);
            snap.delete(newer);
        });
        assertRefused("swapped", "no usable snapshot covers", (wal, snap) -> {
            byte[] content = snap.file(older).content();
            snap.replace(older, snap.file(newer).content());
            snap.replace(newer, content);
        });
    }

    @Test
    void aLocalSnapshotBeyondTheLogIsRefused() {
        SnapshotMetadata beyond = new SnapshotMetadata(Oracle.CONF, oracle.last() + 5, 3);
        String name = SnapshotFormat.name(beyond, SnapshotFormat.SnapshotSource.OWN);
        StorageException error;
        SimDisk damaged = disk.copy();
        damaged.subdirectory("snap").replace(name, LogScript.file(beyond));
        try (StorageNode node = StorageNode.open(damaged, CONFIG)) {
            throw new AssertionError("opened " + node);
        } catch (StorageException e) {
            error = e;
        }
        assertDescribesDamage("beyond", error);
        assertThat(error.getMessage()).contains(name, "its log ends at " + oracle.last());
    }
}
