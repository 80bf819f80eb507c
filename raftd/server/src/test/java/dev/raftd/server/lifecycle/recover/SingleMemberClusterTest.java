package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SingleMemberClusterTest {
    private static final String KEPT = "cluster-000000000000002a";

    private static SimDisk member() {
        return TestDirectory.of(1, 1, 2, 3).put(2, "a", "b").write(2, 4).disk;
    }

    private static @Nullable String force(Disk data) throws RecoveryException {
        return SingleMemberCluster.make(data, 77, "2026-01-01T00:00:00Z", () -> SeenRevision.NONE);
    }

    private static KvStore store(Disk data) throws RecoveryException {
        try (Survivor member = Survivor.open("data", data)) {
            return RecoveredStore.of(member, Long.MAX_VALUE - 1);
        }
    }

    private static void assertConverted(Disk data) throws RecoveryException, IOException {
        assertThat(DataDir.identityOf(data)).isEqualTo(new Identity(1, 77));
        StoreState state = store(data).publish();
        assertThat(state.revision()).isEqualTo(1_000_000_003);
        assertThat(state.position().compacted()).as("watchers must read their keys again").isEqualTo(1_000_000_003);
        assertThat(state.usage().keys()).isEqualTo(2);
        assertThat(state.members().values()).containsExactly(new MemberInfo(1, "http://peer1", null));
        assertThat(state.membership().removed()).containsOnlyKeys(2L, 3L);
        assertThat(DataDir.identityOf(data.directory(KEPT))).as("the former data").isEqualTo(new Identity(1, TestDirectory.CLUSTER));
        assertThat(store(data.directory(KEPT)).hash()).isEqualTo(store(member()).hash());
    }

    @Test
    void theMemberKeepsItsIdAndDataAndLosesTheOthers() throws Exception {
        SimDisk data = member();
        data.replace("etcd.conf", new byte[]{1});
        assertThat(force(data)).isEqualTo("/sim/" + KEPT);
        assertConverted(data);
        assertThat(data.contents()).as("the operator's file stays").containsKey("etcd.conf");
        assertThat(force(data)).as("the flag may stay in the command line").isNull();
        assertConverted(data);
    }

    @ParameterizedTest
    @CsvSource({"2, 1000000003", "5000, 1000000003", "1000000010, 2000000003"})
    void theRevisionPassesEarlierData(long seen, long expected) throws Exception {
        SimDisk data = member();
        SingleMemberCluster.make(data, 77, "now", () -> new SeenRevision(seen, "earlier data", false));
        assertThat(store(data).revision()).isEqualTo(expected);
    }

    @Test
    void aCrashLeavesTheFormerClusterOrOneThatTheNextStartCompletes() throws Exception {
        SimDisk counted = member().copy();
        force(counted);
        int completed = 0;
        for (long at = 0; at < counted.operations(); at++) {
            for (int seed = 0; seed < 4; seed++) {
                SimDisk disk = member().copy().crashAt(at);
                assertThatThrownBy(() -> force(disk)).isInstanceOf(SimDisk.Crash.class);
                SimDisk after = seed == 0 ? disk.killProcess() : disk.crash(new SplittableRandom(4 * at + seed));
                if (SingleMemberCluster.finish(after, 77, "now", SeenRevision.NONE) != null) {
                    completed++;
                } else if (new Identity(1, TestDirectory.CLUSTER).equals(DataDir.identityOf(after))) {
                    assertThat(store(after).hash()).isEqualTo(store(member()).hash());
                    force(after);
                }
                try (DataDir started = DataDir.open(after, new Identity(1, 77))) {
                    started.start(1, 1);
                }
                // once the member has started, no power cut may undo a step
                assertConverted(after.crash(new SplittableRandom(at)));
            }
        }
        assertThat(completed).isPositive();
    }

    @Test
    void anUnfinishedDirectoryIsNeitherOpenedNorOverwritten() throws Exception {
        SimDisk data = member();
        try (DataDirRewrite rewrite = DataDirRewrite.lock(data)) {
            rewrite.beginReplacement(KEPT);
        }
        assertThatThrownBy(() -> DataDir.open(data, new Identity(1, TestDirectory.CLUSTER))).hasMessageContaining("has not finished");
        assertThat(DataDirRewrite.hasData(data)).isTrue();
    }

    @Test
    void earlierFormerDataIsKept() throws Exception {
        SimDisk data = member();
        ((SimDisk) data.directory(KEPT)).replace("identity", new byte[1]);
        assertThat(force(data)).isEqualTo("/sim/" + KEPT + "-2");
        assertThat(data.subdirectory(KEPT).contents()).containsOnlyKeys("identity");
    }

    @Test
    void damagedDataIsNotMoved() {
        SimDisk data = TestDirectory.of(1, 1, 2).put(2, "a").write(2, 3).flip("wal", "0000000000000001.wal", 600).disk;
        Map<String, byte[]> before = data.contents();
        assertThatThrownBy(() -> force(data)).hasMessageContaining("is damaged");
        assertThat(data.contents()).usingRecursiveComparison().isEqualTo(before);
    }

    @Test
    void linksStayLinksAndTheDataStaysBehindThem(@TempDir Path dir) throws Exception {
        Path volume = Files.createDirectories(dir.resolve("disk/volume"));
        Path log = Files.createDirectory(dir.resolve("log"));
        Files.createSymbolicLink(volume.resolve("wal"), log);
        Files.createDirectory(volume.resolve("snap"));
        for (Map.Entry<String, byte[]> file : member().contents().entrySet()) {
            Files.write(volume.resolve(file.getKey()), file.getValue());
        }
        Path link = Files.createSymbolicLink(dir.resolve("data"), volume);
        force(RealDisk.open(link));
        assertConverted(RealDisk.openReadOnly(volume));
        assertThat(link).isSymbolicLink();
        assertThat(volume.resolve("wal")).isSymbolicLink();
        assertThat(RealDisk.names(dir)).containsExactly("data", "disk", "log");
        assertThat(RealDisk.names(dir.resolve("disk"))).containsExactly("volume");
    }
}
