package dev.raftd.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.disk.StorageException.StorageFault;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.disk.SimFile;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotStoreTest {
    private static final long CLUSTER = StorageNode.IDENTITY.clusterId();
    private static final int LARGE_BYTES = 3 << 20;

    private final SimDisk disk = new SimDisk();

    private static SnapshotStore open(SimDisk disk) {
        try {
            return SnapshotStore.open(disk, CLUSTER);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static SnapshotMetadata metadata(long index) {
        return new SnapshotMetadata(Oracle.CONF, index, 2);
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(length).nextBytes(bytes);
        return bytes;
    }

    private static void write(SnapshotStore store, long index, byte[] content) {
        try (SnapshotWriter writer = store.begin(metadata(index))) {
            writer.write(content, 0, content.length);
            writer.commit();
        }
    }

    private static byte[] read(SnapshotStore store, long index) {
        try (SnapshotReader reader = store.open(metadata(index))) {
            assertThat(reader.metadata()).isEqualTo(metadata(index));
            return Oracle.readAll(reader);
        }
    }

    private static byte[] raw(SnapshotStore store, long index) {
        try (RawSnapshot raw = store.openRaw(metadata(index))) {
            ByteBuffer bytes = ByteBuffer.allocate((int) raw.sizeBytes());
            assertThat(raw.read(bytes, 0)).isEqualTo(bytes.capacity());
            assertThat(raw.read(ByteBuffer.allocate(1), raw.sizeBytes())).isEqualTo(-1);
            return bytes.array();
        }
    }

    /// Writes two steps and a part of the third, so that two syncs overlap with writes.
    private static byte[] writeForCatchUp(SnapshotStore store) {
        byte[] content = bytes(17 << 20);
        try (SnapshotWriter writer = store.begin(metadata(1), Pacer.forCatchUp())) {
            writer.write(content, 0, content.length);
            writer.commit();
        }
        return content;
    }

    @Test
    void aSnapshotWhoseSyncsOverlapWithItsWritesIsReadBack(@TempDir Path dir) throws IOException {
        SnapshotStore store = SnapshotStore.open(RealDisk.open(dir), CLUSTER);
        byte[] content = writeForCatchUp(store);
        assertThat(read(store, 1)).isEqualTo(content);
    }

    /// The kernel reports a failure to one sync only, so the last sync succeeds.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theFailureOfAnOverlappingSyncFailsTheSnapshot(int failingSync) throws IOException {
        Disk failing = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{Disk.class}, (_, method, arguments) -> {
            Object result = method.invoke(disk, arguments);
            return result instanceof DiskFile file ? failingLater(file, failingSync) : result;
        });
        SnapshotStore store = SnapshotStore.open(failing, CLUSTER);
        assertThat(catchThrowableOfType(StorageException.class, () -> writeForCatchUp(store)).code()).isEqualTo(StorageFault.IO);
        assertThat(disk.list()).isEmpty();
    }

    private static DiskFile failingLater(DiskFile file, int failingSync) {
        AtomicInteger started = new AtomicInteger();
        DiskFile.PendingSync failure = () -> {
            throw new IOException("Input/output error");
        };
        return (DiskFile) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{DiskFile.class}, (_, method, arguments) -> {
            boolean fails = method.getName().equals("startSync") && started.incrementAndGet() == failingSync;
            return fails ? failure : method.invoke(file, arguments);
        });
    }

    @Test
    void aSecondCopyReplacesASnapshotOnlyIfNoValuesAreReadFromIt() {
        SnapshotStore leader = open(new SimDisk());
        write(leader, 1, bytes(1000));
        SnapshotStore store = open(disk);
        Runnable receive = () -> {
            try (IncomingSnapshot incoming = store.receive()) {
                incoming.write(ByteBuffer.wrap(raw(leader, 1)));
                assertThat(incoming.commit()).isEqualTo(metadata(1));
            }
        };
        receive.run();
        String name = store.list().getFirst().file();
        Object first = disk.file(name);
        ValueFile values = store.openValues(metadata(1));
        receive.run();
        assertThat(disk.file(name)).isSameAs(first);
        assertThat(disk.list()).hasSize(1);

        values.close();
        disk.file(name).flipBit(4_000);
        receive.run();
        assertThat(read(store, 1)).isEqualTo(bytes(1000));
    }

    @Test
    void listDoesNotWaitForTheDisk() throws IOException {
        AtomicReference<SnapshotStore> opened = new AtomicReference<>();
        Disk slow = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{Disk.class}, (proxy, method, arguments) -> {
            if (method.getName().equals("delete")) {
                assertThat(CompletableFuture.supplyAsync(() -> opened.get().list())).succeedsWithin(30, TimeUnit.SECONDS);
            }
            return method.invoke(disk, arguments);
        });
        SnapshotStore store = SnapshotStore.open(slow, CLUSTER);
        opened.set(store);
        write(store, 1, bytes(10));
        write(store, 2, bytes(10));
        store.retain(1, 2, Pacer.none());
        assertThat(store.list()).hasSize(1);
    }

    /// The error for a full disk implies that nothing has changed.
    @Test
    void aSnapshotWhoseNameMayNotBeDurableIsNotReportedAsAFullDisk() {
        SnapshotStore store = open(disk);
        long before = disk.operations();
        write(store, 1, bytes(10));
        disk.fullAt(2 * disk.operations() - before - 1);
        StorageException e = catchThrowableOfType(StorageException.class, () -> write(store, 2, bytes(10)));
        assertThat(e.code()).isEqualTo(StorageFault.IO);
        assertThat(open(disk).list()).as("the file has its name").hasSize(2);
    }

    @Test
    void contentOfAnyLengthIsReadBack() {
        int chunk = SnapshotFormat.CHUNK_BYTES;
        int index = 0;
        for (int length : new int[]{0, 1, 1000, chunk - 1, chunk, chunk + 1, 2 * chunk, 3 * chunk + 77}) {
            SnapshotStore store = open(disk);
            write(store, ++index, bytes(length));
            assertThat(read(store, index)).isEqualTo(bytes(length));
            assertThat(read(open(disk), index)).isEqualTo(bytes(length));
            assertThat(store.list().getFirst().metadata()).isEqualTo(metadata(index));
        }
    }

    @Test
    void singleBytesCanBeWrittenAndRead() {
        SnapshotStore store = open(disk);
        try (SnapshotWriter writer = store.begin(metadata(1))) {
            writer.write(7);
            writer.write(255);
            writer.commit();
        }
        try (SnapshotReader reader = store.open(metadata(1))) {
            assertThat(List.of(reader.read(), reader.read(), reader.read(), reader.read())).containsExactly(7, 255, -1, -1);
        }
    }

    @Test
    void withoutACommitNoFileIsLeft() {
        SnapshotStore store = open(disk);
        try (SnapshotWriter writer = store.begin(metadata(1)); IncomingSnapshot receiver = store.receive()) {
            writer.write(bytes(1000), 0, 1000);
            receiver.write(ByteBuffer.wrap(bytes(10)));
        }
        assertThat(store.list()).isEmpty();
        assertThat(disk.contents()).isEmpty();
        assertThat(catchThrowableOfType(StorageException.class, () -> store.open(metadata(1))).code()).isEqualTo(StorageFault.MISSING);
    }

    @Test
    void concurrentlyReceivedSnapshotsDoNotMix() {
        SnapshotStore from = open(new SimDisk());
        write(from, 5, bytes(300_000));
        write(from, 6, bytes(1000));
        SnapshotStore to = open(disk);
        byte[] five = raw(from, 5);
        byte[] six = raw(from, 6);
        try (IncomingSnapshot first = to.receive(); IncomingSnapshot second = to.receive(); IncomingSnapshot same = to.receive()) {
            for (int at = 0; at < five.length; at += 7777) {
                first.write(ByteBuffer.wrap(five, at, Math.min(7777, five.length - at)));
                assertThat(first.receivedBytes()).isEqualTo(Math.min(at + 7777, five.length));
            }
            second.write(ByteBuffer.wrap(six));
            same.write(ByteBuffer.wrap(five));
            assertThat(second.commit()).isEqualTo(metadata(6));
            assertThat(first.commit()).isEqualTo(metadata(5));
            assertThat(same.commit()).isEqualTo(metadata(5));
        }
        assertThat(read(to, 5)).isEqualTo(bytes(300_000));
        assertThat(to.list()).extracting(i -> i.metadata().index()).containsExactly(6L, 5L);
        assertThat(to.list()).allMatch(SnapshotStore.Info::received);
    }

    @Test
    void theNewestSnapshotsAreKeptAndOpenOnesStayReadable() {
        SnapshotStore store = open(disk);
        for (int index = 1; index <= 4; index++) {
            write(store, index, bytes(100 * index));
        }
        try (SnapshotReader reader = store.open(metadata(1))) {
            store.retain(2, 4, Pacer.none());
            assertThat(Oracle.readAll(reader)).isEqualTo(bytes(100));
        }
        assertThat(store.list()).extracting(i -> i.metadata().index()).containsExactly(4L, 3L);
        assertThat(open(disk).list()).isEqualTo(store.list());
    }

    @Test
    void snapshotsNotYetInTheLogDoNotReplaceOlderOnes() {
        SnapshotStore store = open(disk);
        for (int index = 1; index <= 5; index++) {
            write(store, index, bytes(100 * index));
        }
        store.retain(2, 3, Pacer.none());
        assertThat(store.list()).extracting(i -> i.metadata().index()).containsExactly(5L, 4L, 3L, 2L);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void damagedSnapshotsAreNeitherReadNorSentNorReceived() {
        SnapshotStore store = open(disk);
        write(store, 3, bytes(700));
        String name = store.list().getFirst().file();
        byte[] file = disk.file(name).content();
        for (int bit = 0; bit < file.length * 8; bit++) {
            byte[] damaged = file.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertRefused(damaged, name);
        }
        for (int length = 0; length < file.length; length++) {
            assertRefused(Arrays.copyOf(file, length), name);
        }
        assertRefused(Arrays.copyOf(file, file.length + 1), name);
    }

    private static void assertRefused(byte[] damaged, String name) {
        SimDisk other = new SimDisk();
        other.replace(name, damaged);
        SnapshotStore store = open(other);
        if (!store.list().isEmpty()) {
            assertThat(catchThrowableOfType(StorageException.class, () -> read(store, 3)).code()).isEqualTo(StorageFault.CORRUPT);
            assertThat(catchThrowableOfType(StorageException.class, () -> raw(store, 3)).code()).isEqualTo(StorageFault.CORRUPT);
        }
        try (IncomingSnapshot receiver = store.receive()) {
            receiver.write(ByteBuffer.wrap(damaged));
            assertThat(catchThrowableOfType(StorageException.class, receiver::commit).code()).isEqualTo(StorageFault.CORRUPT);
        }
        assertThat(other.contents().keySet()).as("no file is added or deleted").containsExactly(name);
    }

    @Test
    void aSnapshotOfAnotherClusterIsRefused() throws IOException {
        SnapshotStore from = SnapshotStore.open(new SimDisk(), 0xbad);
        write(from, 1, bytes(10));
        try (IncomingSnapshot receiver = open(disk).receive()) {
            receiver.write(ByteBuffer.wrap(raw(from, 1)));
            assertThat(catchThrowableOfType(StorageException.class, receiver::commit).code()).isEqualTo(StorageFault.OTHER_CLUSTER);
        }
        assertThat(disk.contents()).isEmpty();
    }

    @Test
    void aCrashLeavesTheOldSnapshotsAndACompleteNewOneOrNone() {
        for (long operation = 0;; operation++) {
            for (int clone = 0; clone < 8; clone++) {
                SimDisk crashing = new SimDisk().crashAt(operation);
                long committed = writeUntilCrash(crashing);
                if (committed == 9) {
                    return;
                }
                SnapshotStore store = open(crashing.crash(new SplittableRandom(operation << 8 ^ clone)));
                List<Long> found = store.list().stream().map(i -> i.metadata().index()).toList();
                assertThat(found.isEmpty() ? 0 : found.getFirst()).as("%d %d", operation, clone).isBetween(committed, committed + 1);
                found.forEach(index -> assertThat(read(store, index)).isEqualTo(bytes(100 + index.intValue())));
            }
        }
    }

    /// Returns the index of the newest committed snapshot.
    private static long writeUntilCrash(SimDisk disk) {
        long committed = 0;
        try {
            SnapshotStore store = open(disk);
            for (int index = 1; index <= 9; index++) {
                write(store, index, bytes(100 + index));
                committed = index;
                store.retain(2, index, Pacer.none());
            }
        } catch (SimDisk.Crash expected) {
            // the caller checks the disk
        }
        return committed;
    }

    @Test
    void aFullOrFailingDiskLeavesNoPartialSnapshot() {
        SnapshotStore store = open(disk.bytesMax(1000));
        assertThat(catchThrowableOfType(StorageException.class, () -> write(store, 1, bytes(5000))).code())
                .isEqualTo(StorageFault.NO_SPACE);
        assertThat(disk.contents()).isEmpty();
        disk.bytesMax(Long.MAX_VALUE);
        for (int i = 0; i < 4; i++) {
            disk.failAt(disk.operations() + i);
            assertThat(catchThrowableOfType(StorageException.class, () -> write(store, 1, bytes(5000))).code()).isEqualTo(StorageFault.IO);
            assertThat(store.list()).isEmpty();
        }
        disk.failAt(Long.MAX_VALUE);
        write(store, 1, bytes(5000));
        assertThat(read(store, 1)).isEqualTo(bytes(5000));
    }

    @Test
    void oldSnapshotsWithDamagedHeadersAreDeleted() {
        SnapshotStore store = open(disk);
        for (int index = 1; index <= 4; index++) {
            write(store, index, bytes(100));
        }
        disk.file(disk.list().getFirst().name()).flipBit(0);
        SnapshotStore again = open(disk);
        assertThat(again.unreadable()).hasSize(1);
        again.retain(2, 4, Pacer.none());
        assertThat(disk.list()).hasSize(2);
    }

    @Test
    void aPacedSnapshotPausesWhileItIsWrittenAndVerified() {
        SnapshotStore store = open(disk);
        AtomicInteger pauses = new AtomicInteger();
        byte[] content = bytes(8 * SnapshotFormat.CHUNK_BYTES);
        try (SnapshotWriter writer = store.begin(metadata(1), new Pacer(content.length, pauses::incrementAndGet))) {
            writer.write(content, 0, content.length);
            assertThat(pauses).as("between chunks").hasValue(7);
            writer.commit();
        }
        assertThat(pauses).as("before the trailer, and after every fourth verified chunk").hasValue(7 + 1 + 2);
        assertThat(read(store, 1)).isEqualTo(content);
    }

    /// @param pause the third is during the writing, the ninth during the verification
    @ParameterizedTest
    @ValueSource(ints = {3, 9})
    void aCancelledSnapshotLeavesNoFile(int pause) throws IOException {
        SnapshotStore store = open(disk);
        AtomicInteger pauses = new AtomicInteger();
        Pacer[] pacer = new Pacer[1];
        pacer[0] = new Pacer(0, () -> {
            if (pauses.incrementAndGet() == pause) {
                pacer[0].cancel();
            }
        });
        byte[] content = bytes(8 * SnapshotFormat.CHUNK_BYTES);
        SnapshotWriter writer = store.begin(metadata(1), pacer[0]);
        assertThatThrownBy(() -> {
            writer.write(content, 0, content.length);
            writer.commit();
        }).isInstanceOf(CancellationException.class);
        assertThat(pauses).as("the file is freed in steps").hasValueGreaterThan(pause);
        assertThat(store.list()).isEmpty();
        assertThat(disk.list()).isEmpty();
    }

    @Test
    void aDeletedSnapshotIsFreedInStepsAfterItsDeletionIsDurable() {
        SnapshotStore store = open(disk);
        write(store, 1, bytes(LARGE_BYTES));
        write(store, 2, bytes(10));
        SimFile old = disk.file(store.list().getLast().file());
        List<Long> mebibytes = new ArrayList<>();
        store.retain(1, 2, new Pacer(0, () -> {
            mebibytes.add((long) old.size() >> 20);
            assertThat(open(disk.crash(new SplittableRandom(mebibytes.size()))).list()).isEqualTo(store.list()).hasSize(1);
        }));
        assertThat(mebibytes).containsExactly(2L, 1L, 0L, 0L);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void theStepsGrowWithTheDeletedSnapshotEvenIfTheNewOneIsSmall() {
        SnapshotStore store = open(disk);
        write(store, 1, new byte[80 << 20]);
        write(store, 2, bytes(10));
        AtomicInteger pauses = new AtomicInteger();
        store.retain(1, 2, new Pacer(0, pauses::incrementAndGet));
        assertThat(pauses).as("steps of a 64th of the file, not of 1 MiB").hasValueBetween(64, 65);
    }

    @Test
    void aSnapshotThatIsBeingReadIsNotFreedInSteps() {
        SnapshotStore store = open(disk);
        write(store, 1, bytes(LARGE_BYTES));
        write(store, 2, bytes(10));
        try (SnapshotReader reader = store.open(metadata(1))) {
            store.retain(1, 2, new Pacer(0, () -> {}));
            assertThat(store.list()).hasSize(1);
            assertThat(Oracle.readAll(reader)).isEqualTo(bytes(LARGE_BYTES));
        }
    }

    @Test
    void aHardLinkKeepsTheContentsOfADeletedSnapshot(@TempDir Path dir) throws IOException {
        SnapshotStore store = SnapshotStore.open(RealDisk.open(dir.resolve("snap")), CLUSTER);
        write(store, 1, bytes(LARGE_BYTES));
        write(store, 2, bytes(10));
        SnapshotStore.Info old = store.list().getLast();
        Path link = Files.createLink(dir.resolve("link"), Path.of(store.path(old.file())));
        store.retain(1, 2, new Pacer(0, () -> {}));
        assertThat(store.list()).hasSize(1);
        assertThat(link).hasSize(old.sizeBytes());
    }

    @Test
    void anotherProcessDoesNotReportASnapshotAsDamagedWhileItIsFreed() throws IOException {
        SnapshotStore store = open(disk);
        write(store, 1, bytes(LARGE_BYTES));
        write(store, 2, bytes(10));
        Disk deletesAfterOpening = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{Disk.class},
                (_, method, arguments) -> {
                    Object result = method.invoke(disk, arguments);
                    if (result instanceof DiskFile) {
                        store.retain(1, 2, new Pacer(0, () -> {}));
                    }
                    return result;
                });
        assertThat(new SnapshotInspection(deletesAfterOpening, CLUSTER).check()).singleElement().matches(checked -> checked.isValid());
    }

    @Test
    void aSnapshotIsNotFreedInStepsAfterPacingHasStopped() {
        SnapshotStore store = open(disk);
        write(store, 1, bytes(LARGE_BYTES));
        write(store, 2, bytes(10));
        SimFile old = disk.file(store.list().getLast().file());
        Pacer[] pacer = new Pacer[1];
        pacer[0] = new Pacer(0, () -> pacer[0].stopPacing());
        store.retain(1, 2, pacer[0]);
        assertThat(old.size() >> 20).as("MiB left for closing the file to free").isEqualTo(2);
    }

    @Test
    void aScrubDoesNotReportASnapshotAsMissingWhileItIsDeleted() throws IOException {
        SnapshotScrub[] scrub = new SnapshotScrub[1];
        List<Long> scrubbedBytes = new ArrayList<>();
        Disk scrubsAfterDeleting = (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{Disk.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("open")) {
                        return disk.open((String) arguments[0], (Disk.OpenMode) arguments[1]);
                    }
                    Object result = method.invoke(disk, arguments);
                    if (method.getName().equals("delete")) {
                        scrubbedBytes.add(scrub[0].step(Long.MAX_VALUE));
                    }
                    return result;
                });
        SnapshotStore store = SnapshotStore.open(scrubsAfterDeleting, CLUSTER);
        write(store, 1, bytes(10));
        write(store, 2, bytes(10));
        scrub[0] = new SnapshotScrub(store);
        scrub[0].rewind();
        store.retain(1, 2, Pacer.none());
        assertThat(scrubbedBytes).singleElement().matches(bytes -> bytes > 0);
    }
}
