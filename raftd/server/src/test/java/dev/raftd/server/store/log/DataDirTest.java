package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Opening data directories, and the reasons to refuse one.
class DataDirTest {
    private static final LogConfig CONFIG = StorageNode.config(2048);

    private final SimDisk disk = new SimDisk();

    private StorageFault openError(Identity identity) {
        StorageException e = catchThrowableOfType(StorageException.class, () -> DataDir.open(disk, identity));
        assertThat(e.getMessage()).contains("/sim");
        assertThat(e.nextStep()).endsWith(".");
        return e.code();
    }

    @Test
    void aNewDirectoryGetsTheNodesIdentity() {
        assertThat(DataDir.identityOf(disk)).isNull();
        try (DataDir dir = DataDir.open(disk, StorageNode.IDENTITY)) {
            assertThat(dir.isNew()).isTrue();
            CrashRecovery.open(dir, CONFIG).log().close();
            assertThat(dir.isNew()).isFalse();
        }
        assertThat(DataDir.identityOf(disk)).isEqualTo(StorageNode.IDENTITY);
        assertThat(new String(disk.file("identity").content(), StandardCharsets.US_ASCII))
                .startsWith("raftd data directory, format 1\nnode 1\ncluster 0000000000c0ffee\nchecksum ");
        try (DataDir dir = DataDir.open(disk, StorageNode.IDENTITY)) {
            assertThat(dir.isNew()).isFalse();
            assertThat(dir.identity()).isEqualTo(StorageNode.IDENTITY);
        }
    }

    @Test
    void theDirectoryOfAnotherNodeOrClusterIsRefused() {
        StorageNode.open(disk, CONFIG).close();
        assertThat(openError(new Identity(2, 0xc0ffee))).isEqualTo(StorageFault.OTHER_MEMBER);
        assertThat(openError(new Identity(1, 0xbad))).isEqualTo(StorageFault.OTHER_CLUSTER);
        StorageNode.open(disk, CONFIG).close();
    }

    @Test
    void nodeIdsAndClusterIdsUseAllBits() {
        Identity identity = new Identity(-5, Long.MIN_VALUE);
        DataDir dir = DataDir.open(disk, identity);
        CrashRecovery.open(dir, CONFIG).log().close();
        dir.close();
        assertThat(DataDir.identityOf(disk)).isEqualTo(identity);
    }

    @Test
    void aSecondProcessIsRefusedWhileTheFirstRuns() {
        StorageNode node = StorageNode.open(disk, CONFIG);
        assertThat(openError(StorageNode.IDENTITY)).isEqualTo(StorageFault.LOCKED);
        node.close();
        StorageNode.open(disk, CONFIG).close();
    }

    @Test
    void aNewerFormatIsRefused() {
        StorageNode.open(disk, CONFIG).close();
        String text = "raftd data directory, format 9\nnode 1\nwhatever comes\n";
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        String checksum = String.format("checksum %08x\n", PositionChecksum.plain(ByteBuffer.wrap(bytes), 0, bytes.length));
        disk.replace("identity", (text + checksum).getBytes(StandardCharsets.US_ASCII));
        assertThat(openError(StorageNode.IDENTITY)).isEqualTo(StorageFault.NEWER_FORMAT);
    }

    @Test
    void theVersionIsRaisedButNeverLowered() {
        StorageNode.open(disk, CONFIG).close();
        try (DataDir dir = DataDir.open(disk, StorageNode.IDENTITY)) {
            dir.raiseVersion(2);
            dir.raiseVersion(1);
        }
        assertThat(new String(disk.file("identity").content(), StandardCharsets.US_ASCII)).startsWith("raftd data directory, format 2\n");
        assertThat(DataDir.identityOf(disk)).isEqualTo(StorageNode.IDENTITY);
    }

    @Test
    void startsAreCountedInTheEpochFileIfThereIsOne() throws IOException {
        StorageNode.open(disk, CONFIG).close();
        try (DataDir dir = DataDir.open(disk, StorageNode.IDENTITY)) {
            dir.start(7, 1);
            disk.rename("incarnation", "other");
            dir.start(8, 2);
            disk.rename("other", "epoch");
            assertThat(dir.start(9, 3)).isEqualTo(new StartRecord(7, 2, 3, List.of(1L)));
        }
    }

    @Test
    void anIdentityWithAFlippedBitIsRefused() {
        StorageNode.open(disk, CONFIG).close();
        for (int bit = 0; bit < disk.file("identity").size() * 8; bit++) {
            disk.file("identity").flipBit(bit);
            assertThat(openError(StorageNode.IDENTITY)).isEqualTo(StorageFault.CORRUPT);
            disk.file("identity").flipBit(bit);
        }
        StorageNode.open(disk, CONFIG).close();
    }

    @Test
    void aDirectoryThatLostItsLogOrItsIdentityIsRefused() throws Exception {
        StorageNode node = StorageNode.open(disk, CONFIG);
        node.log().append(new HardState(3, 1, 0), List.of());
        node.log().sync();
        node.close();
        SimDisk withoutLog = disk.copy();
        withoutLog.subdirectory("wal").delete("0000000000000001.wal");
        assertThat(catchThrowableOfType(StorageException.class, () -> StorageNode.open(withoutLog, CONFIG)).code())
                .isEqualTo(StorageFault.CORRUPT);
        SimDisk withoutIdentity = disk.copy();
        withoutIdentity.delete("identity");
        assertThat(catchThrowableOfType(StorageException.class, () -> StorageNode.open(withoutIdentity, CONFIG)).code())
                .isEqualTo(StorageFault.CORRUPT);
    }

    /// Self-repair may get another id after a crash.
    @Test
    void aCreationThatEndedBeforeTheIdentityCanBeRepeatedWithAnotherOne() throws Exception {
        StorageNode.open(disk, CONFIG).close();
        disk.delete("identity");
        Identity other = new Identity(2, 0xbad);
        try (DataDir dir = DataDir.open(disk, other)) {
            CrashRecovery.open(dir, CONFIG).log().close();
        }
        assertThat(DataDir.identityOf(disk)).isEqualTo(other);
    }

    @Test
    void aLogWithoutItsIdentityIsRefusedToAnotherOneToo() throws Exception {
        StorageNode node = StorageNode.open(disk, CONFIG);
        node.log().append(new HardState(3, 1, 0), List.of());
        node.log().sync();
        node.close();
        disk.delete("identity");
        try (DataDir dir = DataDir.open(disk, new Identity(2, 0xbad))) {
            assertThat(catchThrowableOfType(StorageException.class, () -> CrashRecovery.open(dir, CONFIG)))
                    .hasMessageContaining("the file 'identity' is missing");
        }
        assertThat(disk.contents()).containsKey("wal/0000000000000001.wal");
    }

    @Test
    void theRemovalMarkSurvivesACrash() {
        Disk disk = SimDisks.fresh();
        assertThat(DataDir.isMarkedRemoved(disk)).isFalse();
        try (DataDir dir = DataDir.open(disk, new Identity(1, 7))) {
            dir.markRemoved();
        }
        assertThat(DataDir.isMarkedRemoved(SimDisks.crash(disk, 3))).isTrue();
    }

    @Test
    void onlyTheLastStartsAreRemembered() {
        try (StorageNode node = StorageNode.open(new SimDisk(), StorageNode.config(4096))) {
            for (long start = 1; start <= 100; start++) {
                StartRecord record = node.dir().start(7, start);
                assertThat(record.startCount()).isEqualTo(start);
                assertThat(record.previous()).hasSize((int) Math.min(start - 1, StartRecord.STARTS_KEPT - 1));
            }
        }
    }
}
