package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OwnedDirectoryTest {
    @TempDir
    Path dir;

    private OwnedDirectory pinned() throws Exception {
        // the links keep the files in existence, as a member's descriptors do
        shell("mkdir -p d/wal d/snap; cd d; touch LOCK peers identity incarnation wal/1.wal snap/1.snap snap/2.snap;"
                + "seq 200 > wal/0000000000000003.wal; mkdir ../open; ln LOCK peers identity incarnation wal/* snap/* ../open");
        OwnedDirectory owned = new OwnedDirectory(RealDisk.open(dir.resolve("d")));
        owned.pin(() -> new LogPosition(3, 512));
        assertThat(owned.findLoss()).isNull();
        return owned;
    }

    private void shell(String script) throws Exception {
        assertThat(new ProcessBuilder("sh", "-ec", script).directory(dir.toFile()).start().waitFor()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rm -r d", "rm -r d/*", "mv d e; cp -a e d", "rm -r d; touch d", "rm -r d/wal", "mv d/wal w; cp -a w d/wal",
            "rm d/snap/*", "rm d/identity", "seq 100 > d/wal/0000000000000003.wal", "echo other > d/incarnation"})
    void aLossIsFoundAndEndsAllWriting(String mistake) throws Exception {
        OwnedDirectory owned = pinned();
        shell(mistake);
        assertThat(owned.findLoss()).contains(dir.resolve("d").toString());
        assertThatThrownBy(() -> owned.disk().open("exit", Disk.OpenMode.CREATE)).hasMessageContaining("lost its data directory");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"mv d e | ln -s e d", "mv d e; cp -a e d | rm -r d; mv e d", "mv d/wal w | mv w d/wal",
            "mv d/snap s | mv s d/snap", "mv d/identity i | mv i d/identity"})
    void aLossEndsWhenTheFilesAreBack(String mistake, String correction) throws Exception {
        OwnedDirectory owned = pinned();
        shell(mistake);
        assertThat(owned.check()).isNotNull();
        assertThat(owned.check()).isNotNull();
        shell(correction);
        assertThat(owned.check()).isNull();
        owned.disk().open("exit", Disk.OpenMode.CREATE).close();
    }

    @Test
    void anOverwrittenLogStaysLost() throws Exception {
        OwnedDirectory owned = pinned();
        shell("seq 100 > d/wal/0000000000000003.wal");
        assertThat(owned.check()).isNotNull();
        shell("seq 200 > d/wal/0000000000000003.wal");
        assertThat(owned.check()).isNotNull();
    }

    @Test
    void aDeletedDirectoryWithoutSnapshotsIsCreatedAgain() throws Exception {
        OwnedDirectory owned = pinned();
        Disk snapshots = owned.disk().directory("snap");
        snapshots.delete("1.snap");
        snapshots.delete("2.snap");
        shell("rmdir d/snap");
        assertThat(owned.check()).isNull();
        snapshots.open("3.tmp", Disk.OpenMode.CREATE).close();
    }

    @Test
    void aDirectoryStaysLockedWithoutItsLockFile() throws Exception {
        Disk root = RealDisk.open(dir.resolve("d"));
        try (DataDir first = DataDir.open(root, new Identity(1, 42)); SmallFile _ = first.peers(100)) {
            shell("rm d/LOCK");
            assertThatThrownBy(() -> DataDir.open(root, new Identity(1, 42))).hasMessageContaining("another raftd process");
        }
        assertThat(DataDir.isLocked(root)).isFalse();
    }

    @Test
    void anotherDirectoryGetsNoFileBeforeTheNextCheck() throws Exception {
        Disk wal = pinned().disk().directory("wal");
        shell("mv d e; mkdir -p d/wal");
        assertThatThrownBy(() -> wal.open("2.tmp", Disk.OpenMode.CREATE)).isInstanceOf(IOException.class);
        assertThat(dir.resolve("d/wal")).isEmptyDirectory();
    }

    @Test
    void ownChangesAndHarmlessOnesAreNoLoss() throws Exception {
        OwnedDirectory owned = pinned();
        shell("touch d/* d/notes; rm d/snap/1.snap d/LOCK; mv d e; ln -s e d");
        owned.disk().directory("wal").rename("1.wal", "1.spare");
        owned.disk().directory("wal").rename("1.spare", "2.wal");
        assertThat(owned.findLoss()).isNull();
        shell("rm d/wal/2.wal");
        assertThat(owned.findLoss()).contains("2.wal");
    }
}
