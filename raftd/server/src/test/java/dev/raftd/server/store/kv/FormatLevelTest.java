package dev.raftd.server.store.kv;

import static dev.raftd.server.store.kv.StoreDriver.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.backup.BackupException;
import dev.raftd.backup.StoreTally;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.kv.Command.CheckpointLeases;
import dev.raftd.server.store.kv.Command.CheckpointLeases.IdleLease;
import dev.raftd.server.store.mvcc.ValueFiles;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FormatLevelTest {
    /// After the length and the kind of the head record.
    private static final int SNAPSHOT_FORMAT_OFFSET = 2;

    private final StoreDriver driver = new StoreDriver();

    @ParameterizedTest
    @CsvSource({"0, 1, command format 0", "10, 1, command format 10", "6, 35, command kind 35 in format 6",
            "7, 40, command kind 40 in format 7",
            "5, 26, command kind 26 in format 5",
            "3, 22, command kind 22 in format 3", "255, 1, command format 255",
            "1, 4, command kind 4 in format 1",
            "2, 0, command kind 0 in format 2", "2, 9, command kind 9 in format 2", "3, 200, command kind 200 in format 3"})
    void anUnknownFormatOrKindIsNeverSkipped(int format, int kind, String description) {
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, 1), null, put("k", "v")));
        data[0] = (byte) format;
        data[1] = (byte) kind;
        assertThat(driver.store.apply(new Entry(1, 1, EntryType.NORMAL, data))).isEqualTo(new ApplyResult.NewerFormat(format, description));
        assertThat(driver.store.appliedIndex()).isZero();
        assertThat(CommandCodec.isKnown(data)).isFalse();
    }

    @Test
    void theFirstCommandOfALevelRaisesTheStoreAndItsSnapshots() throws CodecException {
        driver.apply(put("a", "1"));
        assertThat(StoreDriver.snapshot(driver.store)[SNAPSHOT_FORMAT_OFFSET]).isEqualTo((byte) 9);
        assertThat(StoreDriver.decode(StoreDriver.snapshot(driver.store), 7).publish().level()).isEqualTo(FormatLevel.BASE);
        driver.level = FormatLevel.ROLLBACKS;
        driver.apply(put("b", "1"));
        driver.level = FormatLevel.BASE;
        driver.apply(put("proposed before the level rose", "1"));
        byte[] snapshot = StoreDriver.snapshot(driver.store);
        assertThat(snapshot[SNAPSHOT_FORMAT_OFFSET]).isEqualTo((byte) 10);
        StoreState loaded = StoreDriver.decode(snapshot, 7).publish();
        assertThat(loaded.level()).isEqualTo(FormatLevel.ROLLBACKS);
        assertThat(loaded.usage().keys()).isEqualTo(3);
    }

    @Test
    void becomingACopyDoesNotLowerTheLevel() {
        driver.level = FormatLevel.ROLLBACKS;
        driver.apply(new Command.GrantLease(1, 60));
        driver.store.follow(new FollowState.Contact(7, List.of("http://source"), 1, 1, 1));
        assertThat(driver.store.publish().level()).isEqualTo(FormatLevel.ROLLBACKS);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, false, 2", "20, 0, false, 3", "0, 0, true, 3", "0, 5, false, 6", "20, 5, true, 6"})
    void anImportHasTheHighestLevelThatItsPartsNeed(long remainingSeconds, long bumpRecord, boolean hasUsers, int level) {
        StoreImport imported = new StoreImport(ValueFiles.NONE);
        imported.lease(1, 600, remainingSeconds);
        imported.bumpRecord(bumpRecord);
        imported.auth(hasUsers ? new ImportedUsers(false, 7, List.of(), List.of()) : ImportedUsers.NONE);
        StoreState state = imported.finish(0).publish();
        assertThat(state.level()).isEqualTo(level);
        assertThat(state.leaseCount()).isEqualTo(1);
    }

    @Test
    void bothReadersAcceptTheNewestSnapshotAndRejectALaterOne() throws BackupException {
        driver.level = FormatLevel.NEWEST;
        driver.apply(put("a", "1"));
        byte[] snapshot = StoreDriver.snapshot(driver.store);
        StoreTally newest = new StoreTally();
        newest.add(snapshot);
        newest.requireKnownFormat();
        assertThat(newest.keys()).isEqualTo(1);

        snapshot[SNAPSHOT_FORMAT_OFFSET]++;
        StoreTally later = new StoreTally();
        later.add(snapshot);
        assertThatThrownBy(later::requireKnownFormat).hasMessageContaining("format 11");
        SnapshotDecoder decoder = new SnapshotDecoder();
        assertThatThrownBy(() -> decoder.add(snapshot)).hasMessageContaining("unsupported snapshot format 11");
        assertThat(decoder.isNewerFormat()).isTrue();
    }

    @Test
    void leaseCheckpointsAreInSnapshotsAndEndWithTheirLease() throws CodecException {
        driver.level = FormatLevel.AUTH;
        for (long id = 1; id <= 4; id++) {
            driver.apply(new Command.GrantLease(id, 60));
        }
        driver.apply(new CheckpointLeases(StoreDriver.TERM, 1_000, List.of(), List.of(new IdleLease(1, 1, 50_000),
                new IdleLease(2, 2, 50_000), new IdleLease(3, 3, 50_000), new IdleLease(4, 99, 50_000), new IdleLease(5, 5, 50_000))));
        driver.apply(new CheckpointLeases(StoreDriver.TERM, 20_500, List.of(2L), List.of()));
        driver.apply(new CheckpointLeases(StoreDriver.TERM - 1, 49_000, List.of(1L), List.of()));
        driver.apply(new Command.RevokeLease(3));
        try (StoreView view = StoreDriver.decode(StoreDriver.snapshot(driver.store), 7).view()) {
            assertThat(view.leaseCheckpoints()).isEqualTo(new LeaseCheckpoints(20_500, Map.of(1L, 50_000L)));
            assertThat(view.leases().stream().map(view.leaseCheckpoints()::remainingSeconds)).containsExactly(30L, 0L, 0L);
        }
    }

    /// The versions take 1,000 bytes, and their tombstones as many.
    @ParameterizedTest
    @CsvSource({"1000, 4000, false", "999, 4000, true", "1000, 3998, true", "2000, 100, false"})
    void importedTombstonesCountOnlyTowardsTheHeap(long indexBytesMax, long heapBytes, boolean exceeds) {
        StoreImport imported = new StoreImport(ValueFiles.NONE);
        for (int i = 0; i < 10; i++) {
            Bytes key = Bytes.utf8("%012d".formatted(i));
            imported.put(new KeyValue(key, Bytes.EMPTY, 2, 2, 1, 0), i, 0, 0);
            imported.delete(key, 3, i);
        }
        assertThat(imported.exceeds(indexBytesMax, heapBytes)).isEqualTo(exceeds);
    }

    @Test
    void anImportedLeaseKeepsItsRemainingTime() {
        StoreImport imported = new StoreImport(ValueFiles.NONE);
        imported.lease(1, 600, 20);
        imported.lease(2, 600, 0);
        try (StoreView view = new StoreDriver(imported.finish(0)).view()) {
            assertThat(view.leases().stream().map(view.leaseCheckpoints()::remainingSeconds)).containsExactly(20L, 0L);
        }
    }

    /// Applies a limit of 10,000 bytes, and deletes 60 keys. Each version and each tombstone takes 100 bytes.
    private void deleteManyKeys(int level, boolean limitsIndex) {
        driver.level = level;
        driver.store.applyConfChange(new Entry(1, 1, EntryType.CONF_CHANGE, new byte[0]),
                new ConfChange(0, ConfChangeType.ADD_NODE, 1, Bytes.utf8("http://1").array()));
        Command announce = new Command.Announce(1, "name", "http://c", limitsIndex ? 0 : 10_000, limitsIndex ? 10_000 : 0);
        driver.store.apply(
                new Entry(1, 2, EntryType.NORMAL, CommandCodec.encode(new Proposal(new ProposalOrigin(1, 77, 2), null, announce), level)));
        for (int i = 0; i < 60; i++) {
            driver.applied(put("%012d".formatted(i), ""));
        }
        driver.applied(Write.of(new Operation.Delete(KeyRange.ALL, false)));
    }

    @ParameterizedTest
    @CsvSource({"false, STORE_FULL", "true, INDEX_FULL"})
    void tombstonesCountBelowTheirLevel(boolean limitsIndex, StoreRefusal refusal) {
        deleteManyKeys(FormatLevel.SWITCH, limitsIndex);
        StoreState state = driver.store.publish();
        assertThat(List.of(state.countedBytes(), state.countedIndexBytes())).containsOnly(12_000L);
        assertThat(state.isFull()).isTrue();
        assertThat(driver.refusal(put("k", ""))).isEqualTo(refusal);

        driver.level = FormatLevel.FREE_TOMBSTONES;
        assertThat(driver.refusal(put("k", ""))).as("the command that raises the level").isNull();
    }

    @ParameterizedTest
    @CsvSource({"false, STORE_FULL", "true, INDEX_FULL"})
    void freeTombstonesLeaveExactlyTheRoomOfTheStoreBeforeTheDeletion(boolean limitsIndex, StoreRefusal refusal) throws CodecException {
        deleteManyKeys(FormatLevel.FREE_TOMBSTONES, limitsIndex);
        StoreDriver loaded = new StoreDriver(StoreDriver.decode(StoreDriver.snapshot(driver.store), 7));
        for (StoreDriver each : List.of(driver, loaded)) {
            StoreState state = each.store.publish();
            assertThat(state.usage().bytes()).isEqualTo(12_000);
            assertThat(List.of(state.countedBytes(), state.countedIndexBytes())).containsOnly(6_000L);
            assertThat(state.isFull()).isFalse();
            assertThat(each.refusal(put("k".repeat(4_001 - 88), ""))).isEqualTo(refusal);
            assertThat(each.refusal(put("k".repeat(4_000 - 88), ""))).isNull();
            each.apply(new Command.Compact(state.revision()));
            assertThat(each.store.publish().countedBytes()).isEqualTo(4_000);
        }
    }
}
