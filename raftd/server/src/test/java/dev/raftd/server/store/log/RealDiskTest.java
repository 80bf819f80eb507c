package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.DiskIo;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Storage on real files.
class RealDiskTest {
    private static final LogConfig CONFIG = StorageNode.config(4096);

    @TempDir
    private Path temporary;

    private static StorageFault openError(Runnable open) {
        StorageException e = catchThrowableOfType(StorageException.class, open::run);
        assertThat(e.nextStep()).endsWith(".");
        return e.code();
    }

    @Test
    void entriesAreReadBackAfterReopening() {
        Path path = temporary.resolve("a/b/data");
        try (StorageNode node = StorageNode.open(RealDisk.open(path), CONFIG)) {
            for (int i = 1; i <= 100; i++) {
                node.log().append(new HardState(1, 1, i), StorageNode.entries(1, i, i));
                node.log().sync();
            }
        }
        try (StorageNode node = StorageNode.open(RealDisk.open(path), CONFIG)) {
            assertThat(node.all()).isEqualTo(StorageNode.entries(1, 1, 100));
            assertThat(node.log().initialState().hardState()).isEqualTo(new HardState(1, 1, 100));
        }
    }

    @Test
    void otherUsersCannotReadTheFiles() throws IOException {
        Path path = temporary.resolve("data");
        StorageNode.open(RealDisk.open(path), CONFIG).close();
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).as(file.toString())
                        .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------");
            }
        }
    }

    @Test
    void segmentsArePreallocated() throws IOException {
        StorageNode.open(RealDisk.open(temporary), CONFIG).close();
        assertThat(Files.size(temporary.resolve("wal/0000000000000001.wal"))).isEqualTo(4096);
    }

    @Test
    void aLockedDirectoryIsRefused() {
        try (StorageNode node = StorageNode.open(RealDisk.open(temporary), CONFIG)) {
            assertThat(node.dir().isNew()).isFalse();
            assertThat(openError(() -> StorageNode.open(RealDisk.open(temporary), CONFIG))).isEqualTo(StorageFault.LOCKED);
        }
        StorageNode.open(RealDisk.open(temporary), CONFIG).close();
    }

    @Test
    void aFileInPlaceOfTheDirectoryIsRefused() throws IOException {
        Path file = Files.writeString(temporary.resolve("file"), "text");
        assertThat(openError(() -> RealDisk.open(file))).isEqualTo(StorageFault.NOT_A_DIRECTORY);
        assertThat(openError(() -> RealDisk.openReadOnly(file))).isEqualTo(StorageFault.NOT_A_DIRECTORY);
        assertThat(openError(() -> RealDisk.open(file.resolve("data")))).isEqualTo(StorageFault.NOT_A_DIRECTORY);
    }

    @Test
    void aMissingDirectoryIsReportedAndNotCreated() {
        assertThat(openError(() -> RealDisk.openReadOnly(temporary.resolve("none")))).isEqualTo(StorageFault.MISSING);
        assertThat(temporary.resolve("none")).doesNotExist();
    }

    @Test
    void anUnwritableDirectoryIsRefused() {
        assertThat(openError(() -> RealDisk.open(Path.of("/proc/raftd-data")))).isIn(StorageFault.NOT_WRITABLE, StorageFault.MISSING,
                StorageFault.IO);
    }

    @Test
    void readOnlyAccessChangesNothing() throws IOException {
        try (StorageNode node = StorageNode.open(RealDisk.open(temporary), CONFIG)) {
            node.log().append(HardState.EMPTY, StorageNode.entries(1, 1, 9));
            node.log().sync();
            List<Path> before = walk();
            Disk disk = RealDisk.openReadOnly(temporary);
            assertThat(new LogInspection(disk).segments()).hasSize(1);
            assertThat(new LogInspection(disk).verify()).isEmpty();
            assertThat(DataDir.identityOf(disk)).isEqualTo(StorageNode.IDENTITY);
            assertThatThrownBy(() -> disk.open("x", Disk.OpenMode.CREATE)).isInstanceOf(DiskException.class);
            assertThatThrownBy(() -> disk.delete("identity")).isInstanceOf(DiskException.class);
            assertThatThrownBy(() -> disk.rename("identity", "x")).isInstanceOf(DiskException.class);
            assertThat(disk.lock("LOCK")).as("held by the running member").isNull();
            assertThat(walk()).isEqualTo(before);
        }
    }

    @Test
    void aReadOnlyProcessWithTheLockPreventsAStart() throws IOException {
        StorageNode.open(RealDisk.open(temporary), CONFIG).close();
        Disk disk = RealDisk.openReadOnly(temporary);
        try (Closeable lock = disk.lock("LOCK")) {
            assertThat(lock).isNotNull();
            assertThat(openError(() -> StorageNode.open(RealDisk.open(temporary), CONFIG))).isEqualTo(StorageFault.LOCKED);
        }
        Files.delete(temporary.resolve("LOCK"));
        try (Closeable lock = disk.lock("LOCK")) {
            assertThat(lock).as("a copy without the lock file can be locked, too").isNotNull();
            assertThat(temporary.resolve("LOCK")).doesNotExist();
        }
        StorageNode.open(RealDisk.open(temporary), CONFIG).close();
    }

    private List<Path> walk() throws IOException {
        try (Stream<Path> files = Files.walk(temporary)) {
            return files.sorted().toList();
        }
    }

    @Test
    void filesCanBeWrittenReadRenamedAndDeleted() throws IOException {
        Disk disk = RealDisk.open(temporary);
        try (DiskFile file = disk.open("f", Disk.OpenMode.CREATE)) {
            assertThat(DiskIo.write(file, ByteBuffer.wrap(new byte[]{1, 2, 3, 4}), 2)).isEqualTo(6);
            file.sync();
            ByteBuffer read = ByteBuffer.allocate(10);
            assertThat(DiskIo.read(file, read, 1)).isEqualTo(5);
            assertThat(read.array()).startsWith(0, 1, 2, 3, 4);
            assertThat(file.read(ByteBuffer.allocate(1), 6)).isEqualTo(-1);
            file.truncate(3);
            assertThat(file.size()).isEqualTo(3);
        }
        disk.rename("f", "g");
        disk.sync();
        assertThat(disk.list()).containsExactly(new Disk.FileSize("g", 3));
        assertThat(disk.freeBytes()).isPositive();
        disk.delete("g");
        assertThat(disk.list()).isEmpty();
        assertThat(catchThrowableOfType(DiskException.class, () -> disk.open("g", Disk.OpenMode.READ)).kind())
                .isEqualTo(DiskException.DiskFaultKind.MISSING);
    }

    private interface Replacement {
        void of(Path file, Path elsewhere) throws Exception;
    }

    /// Moves a file of a log with several segments away, and puts something else in its place.
    private void assertRefused(String file, StorageFault code, String named, Replacement replacement) throws Exception {
        Path data = Files.createTempDirectory(temporary, "data");
        try (StorageNode node = StorageNode.open(RealDisk.open(data), CONFIG)) {
            writeSegments(node);
            assertThat(node.log().stats().segments()).isGreaterThan(3);
        }
        Path elsewhere = temporary.resolve(data.getFileName() + "-elsewhere");
        Files.move(data.resolve(file), elsewhere);
        replacement.of(data.resolve(file), elsewhere);
        StorageException e = catchThrowableOfType(StorageException.class, () -> StorageNode.open(RealDisk.open(data), CONFIG));
        assertThat(e.code()).isEqualTo(code);
        assertThat(e.getMessage()).contains(named);
        assertThat(e.nextStep()).endsWith(".");
    }

    private static final List<Replacement> NOT_REGULAR_FILES = List.of((file, elsewhere) -> Files.createSymbolicLink(file, elsewhere),
            (file, elsewhere) -> Files.createSymbolicLink(file, file.resolveSibling("nowhere")),
            (file, elsewhere) -> Files.createDirectory(file),
            (file, elsewhere) -> new ProcessBuilder("mkfifo", file.toString()).start().waitFor());

    @Test
    void aSegmentThatIsNotARegularFileCountsAsMissing() throws Exception {
        for (Replacement replacement : NOT_REGULAR_FILES) {
            assertRefused("wal/0000000000000001.wal", StorageFault.CORRUPT, "the log starts", replacement);
            assertRefused("wal/0000000000000002.wal", StorageFault.CORRUPT, "0000000000000002.wal", replacement);
        }
    }

    @Test
    void aMissingNewestSegmentIsDetected() throws Exception {
        String newest = "wal/" + newestSegment();
        for (Replacement replacement : NOT_REGULAR_FILES) {
            assertRefused(newest, StorageFault.CORRUPT, newest, replacement);
        }
        assertRefused(newest, StorageFault.CORRUPT, newest, (file, elsewhere) -> {});
    }

    private static void writeSegments(StorageNode node) {
        for (int i = 1; i < 200; i += 10) {
            node.log().append(new HardState(1, 1, i), StorageNode.entries(1, i, i + 9));
            node.log().sync();
        }
    }

    private String newestSegment() throws Exception {
        Path data = temporary.resolve("newest");
        try (StorageNode node = StorageNode.open(RealDisk.open(data), CONFIG)) {
            writeSegments(node);
        }
        return new LogInspection(RealDisk.openReadOnly(data)).segments().getLast().file();
    }

    @Test
    void unexpectedFileTypesAreReported() throws Exception {
        assertRefused("wal", StorageFault.IO, "wal is not a directory", (file, elsewhere) -> Files.writeString(file, "text"));
        assertRefused("snap", StorageFault.IO, "snap is not a directory", (file, elsewhere) -> Files.writeString(file, "text"));
        for (Replacement replacement : NOT_REGULAR_FILES) {
            assertRefused("LOCK", StorageFault.IO, "LOCK is not a regular file", replacement);
            assertRefused("identity", StorageFault.CORRUPT, "'identity' is missing", replacement);
        }
    }

    @Test
    void aLogDirectoryMayBeALinkToAnotherDisk() throws Exception {
        Path data = temporary.resolve("data");
        StorageNode.open(RealDisk.open(data), CONFIG).close();
        Files.move(data.resolve("wal"), temporary.resolve("fast"));
        Files.createSymbolicLink(data.resolve("wal"), temporary.resolve("fast"));
        StorageNode.open(RealDisk.open(data), CONFIG).close();
    }
}
