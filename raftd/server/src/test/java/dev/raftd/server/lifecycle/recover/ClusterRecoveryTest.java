package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.backup.BackupReader;
import dev.raftd.backup.StoreTally;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterRecoveryTest {
    private static final BackupRestore.EtcdChecks ALL_CHECKS = new BackupRestore.EtcdChecks(BackupRestore.HashPolicy.REQUIRE, null);
    private static final Identity NEW = new Identity(9, 77);
    private static final ClusterRecovery.Consent NONE = new ClusterRecovery.Consent(false, false, false);

    private final SimDisk parent = new SimDisk();

    private static TargetDirectory target(Disk parent, long revisions) {
        return TestTargets.alone(parent, "new", NEW, "http://new", revisions, "2026-01-01T00:00:00Z");
    }

    private List<String> salvage(ClusterRecovery.Consent consent, TestDirectory from, TestDirectory... others) throws RecoveryException {
        return salvage(parent, consent, from, others);
    }

    private static List<String> salvage(Disk parent, ClusterRecovery.Consent consent, TestDirectory from, TestDirectory... others)
            throws RecoveryException {
        List<Survivor> survivors = new ArrayList<>();
        survivors.add(from.survivor());
        for (TestDirectory other : others) {
            survivors.add(other.survivor());
        }
        try {
            return ClusterRecovery.run(survivors, survivors.getFirst(), consent, target(parent, 0));
        } finally {
            survivors.forEach(Survivor::close);
        }
    }

    /// Opens the directory like the daemon.
    private static CrashRecovery.Recovered open(Disk dir) {
        return CrashRecovery.open(DataDir.open(dir, NEW), new LogConfig(64 << 20, 0, 0));
    }

    /// Reads the store like the recovery commands.
    private static KvStore store(SimDisk dir) throws RecoveryException {
        try (Survivor disk = Survivor.open("new", dir)) {
            return RecoveredStore.of(disk, Long.MAX_VALUE - 1);
        }
    }

    private static TestDirectory survivor() {
        return TestDirectory.of(1, 1, 2, 3).put(2, "a", "b", "c").remove(2, 3).write(5, 5);
    }

    @Test
    void theNewClusterHasOneMemberAndTheCompleteLog() throws RecoveryException {
        List<String> report = salvage(NONE, survivor());
        KvStore store = store(parent.subdirectory("new"));
        assertThat(store.appliedIndex()).isEqualTo(7);
        assertThat(store.publish().revision()).isEqualTo(4);
        assertThat(store.view().range(Bytes.EMPTY, null, 10)).extracting(kv -> kv.key() + "@" + kv.modRevision()).containsExactly("a@2",
                "b@3",
                "c@4");
        assertThat(store.publish().members()).containsOnlyKeys(9L).containsValue(new MemberInfo(9, "http://new", null));
        assertThat(store.publish().membership().removed().keySet()).as("all members of the old cluster count as removed")
                .containsExactly(1L, 2L, 3L);
        assertThat(store.lastSequence(1, 7)).as("proposals of the old cluster stay known").isEqualTo(6);
        CrashRecovery.Recovered opened = open(parent.subdirectory("new"));
        assertThat(opened.notes()).isEmpty();
        assertThat(opened.log().initialState().hardState()).isEqualTo(new HardState(2, 0, 7));
        assertThat(opened.log().initialState().confState()).isEqualTo(ConfState.of(List.of(9L)));
        assertThat(opened.log().firstIndex()).isEqualTo(8);
        assertThat(report).contains(
                "old cluster 000000000000002a, new cluster 000000000000004d; members of the old cluster cannot join the new one",
                "certainly committed, kept: indexes 1 to 5", "possibly committed, now treated as committed: indexes 6 to 7",
                "  6  term 2  put \"c\"", "  7  term 2  config remove 3", "removed member ids, which must not be reused: 1, 2, 3");
        assertThat(report.getLast()).startsWith("next: raftd start --id 9 --data-dir /sim/new --listen-peer http://new");
        assertThat(new String(parent.subdirectory("new").contents().get("recovery.txt"), StandardCharsets.UTF_8))
                .isEqualTo(String.join("\n", report) + "\n");
    }

    @Test
    void memberIdsArePrintedUnsigned() throws RecoveryException {
        List<String> report = salvage(NONE, TestDirectory.of(1, 1, -2, -1).put(2, "a").write(2, 3));
        assertThat(report).filteredOn(line -> line.startsWith("unknown: ") || line.startsWith("removed member ids")).hasSize(2)
                .allMatch(line -> line.contains("18446744073709551615"));
    }

    private static TestDirectory survivorWithAllCommands() {
        Bytes leased = Bytes.utf8("leased");
        Operation put = new Operation.Put(leased, Bytes.utf8("1"), 7L, false);
        Operation set = new Operation.Put(Bytes.utf8("set/1"), Bytes.utf8("2"));
        Command[] commands = {new Command.GrantLease(7, 60),
                new Write(List.of(Compare.modRevision(leased, 0)), List.of(put, set), List.of()),
                new Command.GrantLease(8, 60), new Command.ExpireLease(8, 6, 2),
                new Write(List.of(), List.of(new Operation.Delete(KeyRange.prefix(Bytes.utf8("set/")), false)), List.of()),
                new Command.Compact(3), new Command.OpenSession(), new Command.GrantLease(9, 60), new Command.RevokeLease(9)};
        return TestDirectory.of(1, 1, 2, 3).commands(2, commands).write(2, 3);
    }

    @Test
    void transactionsLeasesAndCompactionsAreRecoveredAndReported() throws RecoveryException {
        Bytes leased = Bytes.utf8("leased");
        List<String> report = salvage(NONE, survivorWithAllCommands());
        KvStore store = store(parent.subdirectory("new"));
        store.publish();
        try (StoreView view = store.view()) {
            assertThat(view.revision()).isEqualTo(3);
            assertThat(view.compactedRevision()).isEqualTo(3);
            assertThat(view.range(Bytes.EMPTY, null, 10)).extracting(KeyValue::key).containsExactly(leased);
            assertThat(view.leases()).containsExactly(new Lease(7, 60, 4));
            assertThat(view.leaseKeys(7)).containsExactly(leased);
        }
        assertThat(report).contains("  4  term 2  grant lease 7 60s", "  7  term 2  expire lease 8", "  9  term 2  compact 3",
                "  10  term 2  open session", "  12  term 2  revoke lease 9");
        assertThat(report).anyMatch(line -> line.startsWith("  5  term 2  ") && line.contains("put \"leased\"; put \"set/1\""))
                .anyMatch(line -> line.startsWith("  8  term 2  ") && line.contains("del \"set/\"..\"set0\""));
    }

    @Test
    void resultsOfIdempotentWritesAreKept() throws RecoveryException, IOException {
        TestDirectory old = survivor();
        salvage(NONE, old);
        try (Survivor before = old.survivor(); Survivor after = Survivor.open("new", parent.subdirectory("new"))) {
            KvStore recovered = RecoveredStore.of(after, 7);
            Proposal repeated = new Proposal(new ProposalOrigin(9, 1, 1), new RequestId.IdempotencyKey(Bytes.utf8("idempotent a")),
                    KeyWrite.put(Bytes.utf8("a"), Bytes.utf8("value of a"), KeyWrite.UNCONDITIONAL).command());
            assertThat(recovered.apply(new Entry(3, 8, EntryType.NORMAL, CommandCodec.encode(repeated))))
                    .isInstanceOfSatisfying(ApplyResult.AppliedWrite.class, write -> assertThat(write.index()).isEqualTo(4));
            assertThat(recovered.publish().revision()).isEqualTo(RecoveredStore.of(before, 7).publish().revision());
        }
    }

    @Test
    void committedOnlyDropsAndReportsUncommittedEntries() throws RecoveryException {
        List<String> report = salvage(new ClusterRecovery.Consent(true, false, false), survivor());
        KvStore store = store(parent.subdirectory("new"));
        assertThat(store.appliedIndex()).isEqualTo(5);
        assertThat(store.publish().usage().keys()).isEqualTo(2);
        assertThat(report).contains("possibly committed, dropped (log of member 1): indexes 6 to 7", "  6  term 2  put \"c\"");
    }

    @Test
    void aShorterLogIsUsedOnlyWithConsentAndLostEntriesAreReported() throws RecoveryException {
        TestDirectory shorter = TestDirectory.of(1, 1, 2, 3, 4, 5).put(1, "a").write(1, 6);
        TestDirectory longer = TestDirectory.of(2, 1, 2, 3, 4, 5).put(1, "a", "b", "c").write(1, 7);
        assertThatThrownBy(() -> salvage(NONE, shorter, longer)).isInstanceOf(RecoveryException.class)
                .hasMessageContaining("--i-accept-losing-writes").hasMessageContaining("/data/2 ends at index 8");
        assertThat(parent.contents()).isEmpty();
        List<String> report = salvage(new ClusterRecovery.Consent(false, true, false), shorter, longer);
        assertThat(store(parent.subdirectory("new")).appliedIndex()).isEqualTo(6);
        assertThat(report).contains("CERTAINLY COMMITTED, dropped (log of member 2): indexes 7 to 7", "  7  term 1  put \"b\"",
                "possibly committed, dropped (log of member 2): indexes 8 to 8", "  8  term 1  put \"c\"");
    }

    @Test
    void entriesMissingInTheBestLogAreReportedAsDropped() throws RecoveryException {
        TestDirectory best = TestDirectory.of(1, 1, 2, 3, 4, 5).put(1, "a").put(3, "new").write(3, 6);
        TestDirectory stale = TestDirectory.of(2, 1, 2, 3, 4, 5).put(1, "a", "old", "older").write(3, 6);
        assertThat(salvage(NONE, best, stale)).contains("never committed, dropped (log of member 2): indexes 7 to 8",
                "  7  term 1  put \"old\"", "  8  term 1  put \"older\"");
    }

    @Test
    void aClusterWithAQuorumIsNotForkedWithoutConsent() throws RecoveryException {
        TestDirectory one = TestDirectory.of(1, 1, 2, 3).write(1, 3);
        TestDirectory two = TestDirectory.of(2, 1, 2, 3).write(1, 3);
        assertThatThrownBy(() -> salvage(NONE, one, two)).isInstanceOf(RecoveryException.class)
                .hasMessageContaining("--i-accept-two-clusters");
        salvage(new ClusterRecovery.Consent(false, false, true), one, two);
        assertThat(parent.subdirectory("new")).isNotNull();
    }

    @Test
    void theNewClusterMayUseTheIdOfARemovedMember() throws RecoveryException {
        TestDirectory removed = TestDirectory.of(1, 1, 2, 9).remove(1, 9).write(1, 4);
        assertThat(salvage(NONE, removed)).contains("removed member ids, which must not be reused: 1, 2");
    }

    @Test
    void emptyAndDamagedLogsAreRejected() {
        assertThatThrownBy(() -> salvage(NONE, new TestDirectory(1).write(1, 0))).hasMessageContaining("nothing is stored in");
        assertThatThrownBy(() -> salvage(NONE, survivor().flip("wal", "0000000000000001.wal", 600)))
                .hasMessageContaining("is damaged at offset");
        assertThat(parent.contents()).isEmpty();
    }

    @Test
    void theSourceIsNotChanged() throws RecoveryException {
        TestDirectory one = survivor();
        Map<String, byte[]> before = one.disk.contents();
        salvage(NONE, one);
        assertThat(one.disk.contents()).usingRecursiveComparison().isEqualTo(before);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aPowerCutLeavesNoUsableDirectoryOrACompleteOne() throws RecoveryException {
        TestDirectory one = survivor();
        salvage(NONE, one);
        KvStore expected = store(parent.subdirectory("new"));
        long operations = parent.operations();
        assertThat(operations).isGreaterThan(10);
        int complete = 0;
        for (long at = 0; at < operations; at++) {
            for (int seed = 0; seed < 8; seed++) {
                SimDisk disk = new SimDisk().crashAt(at);
                assertThatThrownBy(() -> salvage(disk, NONE, one)).isInstanceOf(SimDisk.Crash.class);
                SimDisk after = disk.crash(new SplittableRandom(seed));
                if (!isUsable(after.subdirectory("new"))) {
                    salvage(after, NONE, one);
                } else {
                    complete++;
                }
                assertThat(store(after.subdirectory("new"))).usingRecursiveComparison().ignoringFieldsOfTypes(SourceValues.class)
                        .isEqualTo(expected);
                assertThat(open(after.subdirectory("new")).log().lastIndex()).isEqualTo(7);
            }
        }
        assertThat(complete).as("crashes after the commit").isPositive();
    }

    /// Whether a member would start on the directory with restored data. It must never start on a part of it.
    private static boolean isUsable(@Nullable SimDisk dir) {
        try {
            Identity identity = dir == null ? null : DataDir.identityOf(dir);
            if (dir != null && identity == null) {
                assertThat(dir.contents().keySet()).isSubsetOf("unfinished.tmp");
            }
            return identity != null;
        } catch (StorageException e) {
            assertThat(e.code()).isEqualTo(StorageException.StorageFault.UNFINISHED);
            return false;
        }
    }

    @Test
    void aFailureLeavesNoUsableDirectory() throws RecoveryException {
        TestDirectory one = survivor();
        salvage(NONE, one);
        for (long at = 0; at < parent.operations() - 1; at++) {
            SimDisk disk = new SimDisk().failAt(at);
            assertThatThrownBy(() -> salvage(disk, NONE, one)).isInstanceOf(StorageException.class);
            assertThat(isUsable(disk.subdirectory("new"))).isFalse();
            disk.failAt(Long.MAX_VALUE);
            salvage(disk, NONE, one);
            assertThat(store(disk.subdirectory("new")).appliedIndex()).isEqualTo(7);
        }
    }

    @Test
    void anExistingDirectoryIsNotReplaced() throws RecoveryException {
        salvage(NONE, survivor());
        assertThatThrownBy(() -> salvage(NONE, survivor())).isInstanceOf(RecoveryException.class).hasMessageContaining("not empty");
    }

    @Test
    void aConcurrentRecoveryIsDetected(@TempDir Path temporary) throws RecoveryException, IOException {
        Disk real = RealDisk.open(temporary);
        try (DataDirRewrite first = DataDirRewrite.lock(real.directory("new"))) {
            first.begin();
            CrashRecovery.open(first.create(new Identity(9, 78)), new LogConfig(64 << 10, 0, 0)).log().close();
            assertThatThrownBy(() -> salvage(real, NONE, survivor())).isInstanceOfSatisfying(StorageException.class,
                    e -> assertThat(e.code()).isEqualTo(StorageException.StorageFault.LOCKED));
            assertThat(temporary.resolve("new/identity")).as("the directory of the first recovery").content().contains(Identity.hex(78));
        }
        salvage(real, NONE, survivor());
        assertThat(DataDir.identityOf(RealDisk.openReadOnly(temporary.resolve("new")))).isEqualTo(NEW);
    }

    // backups

    private byte[] backup() throws RecoveryException {
        return backup(survivor());
    }

    private static byte[] backup(TestDirectory from) throws RecoveryException {
        SimDisk disk = new SimDisk();
        salvage(disk, NONE, from);
        return disk.contents().entrySet().stream().filter(e -> e.getKey().endsWith(".snap")).findFirst().orElseThrow().getValue();
    }

    private static SimDisk diskWith(byte[] bytes) {
        SimDisk disk = new SimDisk();
        disk.replace("b", bytes);
        return disk;
    }

    @Test
    void aRestoredBackupHasAnAdvancedRevisionAndUnchangedKeys() throws Exception {
        List<String> report = BackupRestore.run(diskWith(backup()), "b", ALL_CHECKS, target(parent, 1_000_000), _ -> {});
        KvStore store = store(parent.subdirectory("new"));
        assertThat(store.publish().revision()).isEqualTo(1_000_004);
        assertThat(store.view().compactedRevision()).isEqualTo(1_000_004);
        assertThat(store.view().get(Bytes.utf8("c")).modRevision()).isEqualTo(4);
        assertThat(store.publish().members()).containsOnlyKeys(9L);
        assertThat(report).contains("created from the snapshot /sim/b",
                "store: index 7, term 2, revision 1000004 (advanced by 1000000), 3 keys");
        assertThat(open(parent.subdirectory("new")).log().lastIndex()).isEqualTo(7);
    }

    @Test
    void aRestoredBackupKeepsTransactionsLeasesAndTheCompaction() throws Exception {
        BackupRestore.run(diskWith(backup(survivorWithAllCommands())), "b", ALL_CHECKS, target(parent, 0), _ -> {});
        KvStore store = store(parent.subdirectory("new"));
        store.publish();
        Bytes leased = Bytes.utf8("leased");
        try (StoreView view = store.view()) {
            assertThat(view.revision()).isEqualTo(3);
            assertThat(view.compactedRevision()).isEqualTo(3);
            assertThat(view.range(Bytes.EMPTY, null, 10)).containsExactly(new KeyValue(leased, Bytes.utf8("1"), 2, 2, 1, 7));
            assertThat(view.leases()).containsExactly(new Lease(7, 60, 4));
            assertThat(view.leaseKeys(7)).containsExactly(leased);
            List<String> events = new ArrayList<>();
            view.events(3, version -> events.add(version.toString()));
            assertThat(events).containsExactly("set/1 deleted at 3.0");
        }
    }

    @Test
    void theContentOfABackupCanBeCounted() throws Exception {
        SimDisk disk = diskWith(backup());
        try (DiskFile file = disk.open("b", Disk.OpenMode.READ)) {
            BackupReader reader = new BackupReader(file::read, file.size());
            assertThat(reader.clusterId()).isEqualTo(77);
            assertThat(reader.metadata().index()).isEqualTo(7);
            StoreTally total = new StoreTally();
            StoreTally byteByByte = new StoreTally();
            for (byte[] chunk = reader.next(); chunk != null; chunk = reader.next()) {
                total.add(chunk);
                for (byte b : chunk) {
                    byteByByte.add(new byte[]{b});
                }
            }
            for (StoreTally each : List.of(total, byteByByte)) {
                assertThat(List.of(each.revision(), each.appliedIndex(), each.keys())).containsExactly(4L, 7L, 3L);
            }
        }
    }

    @Test
    void damagedBackupsAreRejectedWithTheOffset() throws Exception {
        byte[] complete = backup();
        for (int bit = 0; bit < 8 * complete.length; bit++) {
            byte[] damaged = complete.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertRejected(damaged);
        }
        for (int size = 0; size < complete.length; size++) {
            assertRejected(Arrays.copyOf(complete, size));
        }
        assertRejected(Arrays.copyOf(complete, complete.length + 1));
        assertThat(parent.contents()).isEmpty();
    }

    private void assertRejected(byte[] bytes) {
        assertThatThrownBy(() -> BackupRestore.run(diskWith(bytes), "b", ALL_CHECKS, target(parent, 0), _ -> {}))
                .isInstanceOf(RecoveryException.class)
                .hasMessageStartingWith("/sim/b")
                .hasMessageMatching(".*(damaged at offset \\d+: |does not start with a snapshot header).*");
    }

    @Test
    void aMissingFileIsReported() {
        assertThatThrownBy(() -> BackupRestore.run(new SimDisk(), "b", ALL_CHECKS, target(parent, 0), _ -> {}))
                .isInstanceOf(RecoveryException.class)
                .hasMessageContaining("/sim/b");
    }

    @Test
    void committedOnlyDropsEntriesMissingInTheBestLog() throws RecoveryException {
        TestDirectory from = TestDirectory.of(1, 1, 2, 3, 4, 5).put(1, "a", "old", "older").write(3, 6);
        TestDirectory best = TestDirectory.of(2, 1, 2, 3, 4, 5).put(1, "a").put(3, "new").write(3, 7);
        salvage(new ClusterRecovery.Consent(true, true, false), from, best);
        assertThat(store(parent.subdirectory("new")).appliedIndex()).isEqualTo(6);
    }
}
