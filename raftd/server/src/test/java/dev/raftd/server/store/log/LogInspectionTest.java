package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.server.store.log.LogInspection.EntryInfo;
import dev.raftd.server.store.log.LogInspection.SegmentInfo;
import dev.raftd.server.store.log.LogInspection.SegmentState;
import dev.raftd.simulation.disk.SimDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Inspects the log of a running node, without its lock and without changing any file.
class LogInspectionTest {
    private final SimDisk disk = new SimDisk();
    private final StorageNode node = StorageNode.open(disk, StorageNode.config(2048));

    private void write(long term, long from, long to) {
        node.log().append(new HardState(term, 0, from - 1), StorageNode.entries(term, from, to));
        node.log().sync();
    }

    private List<EntryInfo> dump(long from, long to) {
        List<EntryInfo> entries = new ArrayList<>();
        long before = disk.operations();
        new LogInspection(disk).dump(from, to, entries::add);
        assertThat(disk.operations()).as("no file is changed").isEqualTo(before);
        return entries;
    }

    private static List<Entry> entriesOf(List<EntryInfo> infos) {
        return infos.stream().map(EntryInfo::entry).toList();
    }

    @Test
    void anEmptyLogHasOneSegmentWithoutEntries() {
        assertThat(new LogInspection(disk).segments())
                .containsExactly(new SegmentInfo("0000000000000001.wal", 1, 0, 0, 2048, 512, SegmentState.ACTIVE));
        assertThat(dump(0, Long.MAX_VALUE)).isEmpty();
        assertThat(new LogInspection(disk).verify()).isEmpty();
    }

    @Test
    void aLogWithoutAnySegmentIsDamaged() throws Exception {
        disk.subdirectory("wal").delete("0000000000000001.wal");
        assertThat(new LogInspection(disk).verify()).singleElement()
                .satisfies(f -> assertThat(f.problem()).contains("contains no segment"));
    }

    @Test
    void segmentsReportTheirIndexRanges() {
        write(1, 1, 10);
        write(1, 11, 20);
        write(2, 15, 30);
        List<SegmentInfo> segments = new LogInspection(disk).segments();
        assertThat(segments).extracting(SegmentInfo::state).containsExactly(SegmentState.SEALED, SegmentState.SEALED, SegmentState.ACTIVE);
        assertThat(segments).extracting(SegmentInfo::firstIndex).containsExactly(1L, 11L, 15L);
        assertThat(segments).extracting(SegmentInfo::lastIndex).containsExactly(10L, 20L, 30L);
        assertThat(segments).allMatch(s -> s.usedBytes() <= s.sizeBytes());
    }

    @Test
    void entriesAreDumpedInOrderWithoutReplacedOnes() {
        write(1, 1, 10);
        write(1, 11, 20);
        write(2, 15, 30);
        List<Entry> expected = new ArrayList<>(StorageNode.entries(1, 1, 14));
        expected.addAll(StorageNode.entries(2, 15, 30));
        assertThat(entriesOf(dump(0, Long.MAX_VALUE))).isEqualTo(expected);
        assertThat(entriesOf(dump(9, 16))).isEqualTo(expected.subList(8, 16));
        assertThat(dump(31, 40)).isEmpty();
        assertThat(dump(1, 1).getFirst().file()).isEqualTo("/sim/wal/0000000000000001.wal");
        assertThat(dump(1, 1).getFirst().offset()).as("header, batch header, hard state").isEqualTo(512 + 36 + 36);
    }

    @Test
    void anUnfinishedTailIsReportedOnlyIfLaterDataProvesItDurable() {
        SimDisk other = new SimDisk();
        StorageNode running = StorageNode.open(other, StorageNode.config(8192));
        running.log().append(HardState.EMPTY, StorageNode.entries(1, 1, 3));
        running.log().sync();
        SegmentInfo active = new LogInspection(other).segments().getFirst();
        other.subdirectory("wal").file(active.file()).write((int) active.usedBytes(), ByteBuffer.wrap(new byte[]{1, 2, 3}), 3);
        assertThat(new LogInspection(other).segments()).containsExactly(active);
        assertThat(new LogInspection(other).verify()).isEmpty();
        other.subdirectory("wal").file(active.file()).flipBit((512 + 60) * 8);
        assertThat(new LogInspection(other).verify()).isEmpty();
        running.log().append(HardState.EMPTY, StorageNode.entries(1, 4, 5));
        running.log().sync();
        assertThat(new LogInspection(other).verify()).singleElement().extracting(LogInspection.LogProblem::offset).isEqualTo(512L + 36);
        assertThat(new LogInspection(other).segments()).extracting(SegmentInfo::state).containsExactly(SegmentState.DAMAGED);
    }

    @Test
    void damageIsReportedAndEarlierEntriesAreStillDumped() {
        write(1, 1, 10);
        write(1, 11, 20);
        write(1, 21, 30);
        EntryInfo hit = dump(15, 15).getFirst();
        disk.subdirectory("wal").file("0000000000000002.wal").flipBit((hit.offset() + 20) * 8);
        List<LogInspection.LogProblem> findings = new LogInspection(disk).verify();
        assertThat(findings).hasSize(1);
        assertThat(findings.getFirst().file()).isEqualTo(hit.file());
        assertThat(findings.getFirst().offset()).isEqualTo(hit.offset());
        assertThat(15L).isBetween(findings.getFirst().firstIndex(), findings.getFirst().lastIndex());
        assertThat(findings.getFirst().problem()).contains("checksum");
        List<EntryInfo> before = new ArrayList<>();
        StorageException e = catchThrowableOfType(StorageException.class,
                () -> new LogInspection(disk).dump(1, Long.MAX_VALUE, before::add));
        assertThat(e.code()).isEqualTo(StorageFault.CORRUPT);
        assertThat(entriesOf(before)).isEqualTo(StorageNode.entries(1, 1, 10));
    }
}
