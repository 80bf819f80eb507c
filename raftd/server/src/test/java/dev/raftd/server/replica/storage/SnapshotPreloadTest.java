package dev.raftd.server.replica.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.log.SnapshotStore.Info;
import dev.raftd.server.store.log.SnapshotWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotPreloadTest {
    private static final Identity IDENTITY = new Identity(1, 42);
    private static final LogConfig CONFIG = new LogConfig(4096, 0, 0);

    @TempDir
    Path data;
    private SnapshotStore snapshots;
    private Info older;
    private Info newest;

    @BeforeEach
    void writeTwoSnapshots() {
        try (DataDir dir = DataDir.open(RealDisk.openUnsynced(data), IDENTITY)) {
            CrashRecovery.Recovered fresh = CrashRecovery.open(dir, CONFIG);
            snapshots = fresh.snapshots();
            KvStore store = new KvStore();
            for (long index = 1; index <= 2; index++) {
                Entry entry = new Entry(1, index, EntryType.NORMAL, new byte[0]);
                fresh.log().append(new HardState(1, 0, index), List.of(entry));
                fresh.log().sync();
                store.apply(entry);
                store.publish();
                try (SnapshotWriter writer = snapshots.begin(new SnapshotMetadata(ConfState.EMPTY, index, 1));
                        StoreView view = store.view()) {
                    SnapshotEncoder.encode(view, writer);
                    writer.commit();
                }
            }
            fresh.log().close();
        }
        newest = snapshots.list().getFirst();
        older = snapshots.list().getLast();
    }

    private SnapshotPreload preload() {
        return new SnapshotPreload(RealDisk.openReadOnly(data), IDENTITY.clusterId());
    }

    private Path newestFile() {
        return data.resolve("snap").resolve(newest.file());
    }

    private void damageNewest() throws IOException {
        byte[] bytes = Files.readAllBytes(newestFile());
        bytes[bytes.length - 1] ^= 1;
        Files.write(newestFile(), bytes);
    }

    private CrashRecovery.Recovered recover(SnapshotPreload preload) {
        try (DataDir dir = DataDir.open(RealDisk.openUnsynced(data), IDENTITY)) {
            CrashRecovery.Recovered recovered = CrashRecovery.open(dir, CONFIG, preload::isVerified);
            recovered.log().close();
            return recovered;
        }
    }

    @Test
    void theNewestSnapshotIsReadOnlyOnce() throws IOException {
        try (SnapshotPreload preload = preload()) {
            assertThat(preload.isVerified(newest)).isTrue();
            // a second read would notice this
            damageNewest();
            CrashRecovery.Recovered recovered = recover(preload);
            assertThat(preload.snapshot(new SnapshotFiles(recovered.snapshots()), recovered.snapshot()).appliedIndex()).isEqualTo(2);
            assertThat(preload.isVerified(newest)).as("the store is no longer referenced").isFalse();
        }
    }

    @Test
    void recoveryFallsBackIfTheNewestSnapshotIsDamaged() throws IOException {
        damageNewest();
        try (SnapshotPreload preload = preload()) {
            CrashRecovery.Recovered recovered = recover(preload);
            assertThat(recovered.notes()).singleElement().asString().contains(newest.file(), "is damaged");
            assertThat(preload.snapshot(new SnapshotFiles(recovered.snapshots()), recovered.snapshot()).appliedIndex()).isEqualTo(1);
        }
    }

    @Test
    void thePreloadedStoreIsDroppedIfAnotherSnapshotIsChosen() {
        try (SnapshotPreload preload = preload()) {
            assertThat(preload.isVerified(older)).isFalse();
            assertThat(preload.snapshot(new SnapshotFiles(snapshots), older.metadata()).appliedIndex()).isEqualTo(1);
            assertThat(preload.isVerified(newest)).isFalse();
        }
    }

    @Test
    void anIndexFileSavesReadingTheSnapshot() throws IOException {
        writeIndex(newest);
        byte[] bytes = Files.readAllBytes(newestFile());
        bytes[bytes.length - 30] ^= 1;
        Files.write(newestFile(), bytes);
        try (SnapshotPreload preload = preload()) {
            assertThat(preload.isVerified(newest)).isTrue();
            assertThat(preload.index(new SnapshotFiles(snapshots), newest.metadata()).store().appliedIndex()).isEqualTo(2);
        }
        snapshots.deleteIndex();
        try (SnapshotPreload preload = preload()) {
            assertThat(recover(preload).snapshot()).isEqualTo(older.metadata());
        }
    }

    @Test
    void theIndexFileOfAnotherSnapshotIsIgnored() {
        writeIndex(older);
        try (SnapshotPreload preload = preload()) {
            assertThat(preload.index(new SnapshotFiles(snapshots), newest.metadata())).isNull();
        }
    }

    private void writeIndex(Info base) {
        try (StoreView view = new SnapshotFiles(snapshots).load(base.metadata()).view()) {
            IndexFile.write(snapshots, view, base.metadata(), IndexFile.BaseSnapshot.of(snapshots, base.metadata()), 0);
        }
    }

    @Test
    void aReceivedSnapshotIsNotPreloaded() throws IOException {
        String name = newest.file().replace(".snap", "-received.snap");
        Files.move(newestFile(), newestFile().resolveSibling(name));
        try (SnapshotPreload preload = preload()) {
            assertThat(preload.isVerified(new Info(newest.metadata(), true, name, newest.sizeBytes()))).isFalse();
        }
    }
}
