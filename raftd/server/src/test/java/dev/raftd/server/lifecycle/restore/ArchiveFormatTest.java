package dev.raftd.server.lifecycle.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.lifecycle.archive.DirectoryTarget;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.start.command.Main;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.testing.ReleaseArchives;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads a checked-in archive of format 1, so that a change of the code cannot make existing backups unreadable. The archive's `README.txt`
/// lists its changes.
final class ArchiveFormatTest {
    private static final KeyValue SMALL = new KeyValue(Bytes.utf8("config/db"), Bytes.utf8("primary"), 2, 2, 1, 0);
    private static final KeyValue LARGE = new KeyValue(Bytes.utf8("config/large"), Bytes.utf8("x".repeat(1_000)), 3, 3, 1, 0);
    /// Between the revisions 4 and 5.
    private static final long BEFORE_DELETION_MILLIS = 1_798_437_655_000L;

    private final Path dir;
    private final Path archive;

    ArchiveFormatTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        archive = ReleaseArchives.unpack("archive-format-1", dir);
    }

    private ArchiveReplay replay(RestoreTarget moment) throws RecoveryException {
        return ArchiveReader
                .open(new DirectoryTarget(archive), ScratchSpace.unlimited(() -> RealDisk.open(dir.resolve("scratch"))), _ -> {})
                .replayTo(moment);
    }

    private static List<KeyValue> keys(StoreView store) {
        return store.range(Bytes.EMPTY, null, 10);
    }

    private static KeyValue leasedKey(StoreView store) {
        assertThat(store.leases()).hasSize(1);
        Lease lease = store.leases().getFirst();
        return new KeyValue(Bytes.utf8("service/a"), Bytes.utf8("up"), 4, 4, 1, lease.id());
    }

    private static String succeed(String... arguments) {
        StringWriter text = new StringWriter();
        int status = Main.commandLine().setOut(new PrintWriter(text)).setErr(new PrintWriter(text)).execute(arguments);
        assertThat(status).as(text.toString()).isZero();
        return text.toString();
    }

    @Test
    void earlyRevisionLacksTheLaterKeysLeaseAndUser() throws Exception {
        try (ArchiveReplay replay = replay(new RestoreTarget.AtRevision(2)); StoreView store = replay.store().view()) {
            assertThat(keys(store)).containsExactly(SMALL);
            assertThat(store.leases()).isEmpty();
            assertThat(store.auth().users()).isEmpty();
        }
    }

    @Test
    void timeBeforeTheDeletionHasAllKeysTheLeaseAndTheUser() throws Exception {
        try (ArchiveReplay replay = replay(new RestoreTarget.AtTime(BEFORE_DELETION_MILLIS)); StoreView store = replay.store().view()) {
            assertThat(store.revision()).isEqualTo(4);
            assertThat(keys(store)).containsExactly(SMALL, LARGE, leasedKey(store));
            assertThat(store.auth().users()).containsOnlyKeys("alice");
        }
    }

    @Test
    void lastRevisionLacksTheDeletedKeys() throws Exception {
        try (ArchiveReplay replay = replay(new RestoreTarget.AtRevision(5)); StoreView store = replay.store().view()) {
            assertThat(keys(store)).containsExactly(leasedKey(store));
        }
    }

    @Test
    void replayEndsWithTheHashOfTheClusterThatWroteTheArchive() {
        assertThat(succeed("backup", "verify", archive.toString())).contains("revision 5 (index 16), hash 817d39f4e34e1b6a");
    }

    @Test
    void restoreCreatesADataDirectory() throws IOException {
        Path data = dir.resolve("data");
        assertThat(succeed("restore", archive.toString(), "--to-revision", "4", "--id", "1", "--data-dir", data.toString()))
                .contains("restored: revision 4,", "3 keys");
        try (Stream<Path> snapshots = Files.list(data.resolve("snap"))) {
            assertThat(snapshots).isNotEmpty();
        }
    }
}
