package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.simulation.disk.SimDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The offline commands leave large values in their source.
final class SourceValuesTest {
    private static final BackupRestore.EtcdChecks ALL_CHECKS = new BackupRestore.EtcdChecks(BackupRestore.HashPolicy.REQUIRE, null);
    private static final Identity NEW = new Identity(9, 77);
    /// The last one spans three chunks of a snapshot.
    private static final List<Bytes> VALUES = List.of(value(257), value(3_000), value(600_000));

    private static Bytes value(int size) {
        byte[] bytes = new byte[size];
        new SplittableRandom(size).nextBytes(bytes);
        return Bytes.of(bytes);
    }

    private static SimDisk member() {
        TestDirectory member = TestDirectory.of(1, 1, 2, 3);
        for (int i = 0; i < VALUES.size(); i++) {
            member.commands(2, KeyWrite.put(Bytes.utf8("key " + i), VALUES.get(i), KeyWrite.UNCONDITIONAL).command());
        }
        return member.write(2, member.last()).disk;
    }

    private static void assertValuesStayOnDisk(Disk data) throws RecoveryException {
        try (Survivor survivor = Survivor.open("data", data)) {
            KvStore store = RecoveredStore.of(survivor, Long.MAX_VALUE);
            store.publish();
            List<Bytes> values = new ArrayList<>();
            try (StoreView view = store.view()) {
                view.versions(KeyRange.ALL, version -> version.isOnDisk() && values.add(version.value()));
            }
            assertThat(values).isEqualTo(VALUES);
        }
    }

    /// A directory with the file `backup`.
    private static SimDisk backup() throws RecoveryException {
        SimDisk data = member();
        SingleMemberCluster.make(data, 76, "now", () -> SeenRevision.NONE);
        SimDisk disk = new SimDisk();
        disk.replace("backup", data.subdirectory("snap").contents().values().iterator().next());
        return disk;
    }

    @Test
    void aNewClusterGetsTheValuesOfTheLogButNotTheIndexFile() throws Exception {
        SimDisk data = member();
        data.subdirectory("snap").replace("index", new byte[]{1});
        assertValuesStayOnDisk(data);
        SingleMemberCluster.make(data, 77, "now", () -> SeenRevision.NONE);
        assertValuesStayOnDisk(data);
        assertThat(data.subdirectory("snap").contents()).hasSize(1).doesNotContainKey("index");
    }

    @Test
    void aRestoredBackupHasTheValues() throws Exception {
        SimDisk parent = new SimDisk();
        BackupRestore.run(backup(), "backup", ALL_CHECKS, TestTargets.alone(parent, "new", NEW, null, 0, "now"), _ -> {});
        assertValuesStayOnDisk(parent.subdirectory("new"));
    }

    @Test
    void aBackupThatChangesAfterItWasVerifiedLeavesNoData() throws Exception {
        SimDisk source = backup();
        SimDisk data = new SimDisk();
        TargetDirectory target = new TargetDirectory("new", () -> {
            try (DiskFile file = source.open("backup", Disk.OpenMode.WRITE)) {
                file.write(ByteBuffer.allocate(16), 400_000);
            }
            return data;
        }, Founders.alone(NEW, null), TargetDirectory.RevisionBump.DEFAULT, "now");

        assertThatThrownBy(() -> BackupRestore.run(source, "backup", ALL_CHECKS, target, _ -> {}))
                .isInstanceOfSatisfying(StorageException.class, e -> {
                    assertThat(e.code()).isEqualTo(StorageException.StorageFault.CORRUPT);
                    assertThat(e).hasMessageContainingAll("/sim/backup changed at offset", "600000 bytes does not match its checksum");
                });
        Map<String, byte[]> left = data.contents();
        assertThat(left).containsOnlyKeys("unfinished");
        assertThatThrownBy(() -> DataDir.open(data, NEW)).hasMessageContaining("has not finished");
    }
}
