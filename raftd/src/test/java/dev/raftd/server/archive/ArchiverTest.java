package dev.raftd.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.ArchiveReport;
import dev.raftd.api.ArchiveReport.ArchiveProblem;
import dev.raftd.api.BackupStatus;
import dev.raftd.server.archive.ArchiveSource.AppliedState;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.restore.ArchiveReader;
import dev.raftd.server.restore.ArchiveVerifier;
import dev.raftd.server.restore.ClusterPosition;
import dev.raftd.server.restore.ScratchSpace;
import dev.raftd.server.storage.RealDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The writer of the continuous backup, with a fake member and a fake clock.
final class ArchiverTest {
    private static final Duration RETENTION = Duration.ofHours(2);

    private final Path dir;
    private final Path root;
    private final FailingTarget target;
    private Instant now = Instant.parse("2026-03-05T00:00:00Z");
    private Duration clockError = Duration.ZERO;
    private final InstantSource clock = () -> now.plus(clockError);
    private final FakeLeader leader = new FakeLeader(clock);
    private final Archiver archiver;

    /// A directory whose calls fail if `fails` accepts a text such as `delete changes/NAME`.
    private static final class FailingTarget implements ArchiveTarget {
        private final DirectoryTarget directory;
        private Predicate<String> fails = _ -> false;

        FailingTarget(Path root) {
            directory = new DirectoryTarget(root, 2);
        }

        private void check(String call) throws IOException {
            if (fails.test(call)) {
                throw new IOException("cannot " + call);
            }
        }

        @Override
        public String location() {
            return directory.location();
        }

        @Override
        public void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException {
            check("list " + folder);
            directory.list(folder, after, visitor);
        }

        @Override
        public InputStream read(String name) throws IOException {
            check("read " + name);
            return directory.read(name);
        }

        @Override
        public boolean create(String name, long sizeBytes, InputStream content) throws IOException {
            check("create " + name);
            boolean isCreated = directory.create(name, sizeBytes, content);
            check("acknowledge " + name);
            return isCreated;
        }

        @Override
        public void createRoot() throws IOException {
            directory.createRoot();
        }

        @Override
        public void delete(String name) throws IOException {
            check("delete " + name);
            directory.delete(name);
        }
    }

    ArchiverTest(@TempDir Path dir) {
        this.dir = dir;
        root = dir.resolve("archive");
        target = new FailingTarget(root);
        archiver = archiverOf(leader);
    }

    private Archiver archiverOf(FakeLeader member) {
        return new Archiver(new ArchiveSettings(target, RETENTION), member, member.timeline, clock, () -> now.toEpochMilli());
    }

    /// Lets time pass, and runs both tasks once.
    private BackupStatus runAfter(Duration time, Archiver writer) {
        now = now.plus(time);
        writer.writeChanges(false);
        writer.keepUp();
        return writer.status();
    }

    private BackupStatus run(Archiver writer) {
        return runAfter(Duration.ofSeconds(5), writer);
    }

    private ArchiveCatalog catalog() throws IOException {
        return ArchiveCatalog.read(target.directory);
    }

    /// The codes of the faults that a replay up to the member's state finds.
    private List<String> faults(FakeLeader member) throws RecoveryException {
        AppliedState state = member.applied();
        ArchiveReport report = ArchiveVerifier.verify(
                ArchiveReader.open(target.directory, ScratchSpace.unlimited(() -> RealDisk.openUnsynced(dir)), _ -> {}),
                new ClusterPosition(state.index(), state.revision(), state.hash(), 0));
        return report.faults().stream().map(ArchiveProblem::code).toList();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.sorted().toList();
        }
    }

    private void putEachHour(int hours) {
        for (int hour = 0; hour < hours; hour++) {
            leader.put("k" + hour);
            runAfter(Duration.ofHours(1), archiver);
        }
    }

    private void assertRefused(FakeLeader member, String reason) throws IOException {
        List<Path> before = files();
        Archiver other = archiverOf(member);
        assertThat(run(other).problem()).contains(root.toString(), reason, "use another --backup-to");
        member.put("later", "and later", "still later").truncate();
        assertThat(runAfter(RETENTION.multipliedBy(2), other).problem()).contains(reason);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void leaderArchivesItsEntriesAndAFirstSnapshot() throws Exception {
        leader.put("a", "b", "c");
        assertThat(run(archiver)).isEqualTo(new BackupStatus(root.toString(), true, 3, 4, 0, 0, null));
        assertThat(catalog().snapshots()).extracting(ArchivedSnapshot::index).containsExactly(3L);
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void followerDoesNotTouchTheTarget() {
        leader.put("a").leadingTerm = 0;
        assertThat(run(archiver)).isEqualTo(BackupStatus.standby(root.toString()));
        assertThat(root).doesNotExist();
    }

    @Test
    void idleLeaderExtendsTheRestorableTimeOnlyWhileAQuorumConfirmsIt() throws Exception {
        leader.put("a");
        run(archiver);
        int count = files().size();
        run(archiver);
        long confirmed = now.toEpochMilli();
        leader.hasQuorum = false;
        run(archiver);
        assertThat(catalog().ranges().getLast().completeMillis()).isEqualTo(confirmed);
        assertThat(files()).hasSize(count);
    }

    @Test
    void outageShowsAsLagAndTheLeaderCatchesUpFromItsLog() throws Exception {
        leader.put("a");
        run(archiver);
        target.fails = _ -> true;
        leader.put("b", "c");
        assertThat(runAfter(Duration.ofSeconds(61), archiver))
                .isEqualTo(new BackupStatus(root.toString(), true, 1, 2, 2, 61_000, "cannot read owner"));
        target.fails = _ -> false;
        assertThat(run(archiver)).isEqualTo(new BackupStatus(root.toString(), true, 3, 4, 0, 0, null));
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void callThatHangsShowsAsLagWithoutAnyWrite() {
        leader.put("a");
        run(archiver);
        now = now.plusSeconds(20);
        assertThat(archiver.status().lagMillis()).isEqualTo(20_000);
    }

    @Test
    void targetThatIsAbsentFromTheStartGetsEverythingLater() throws Exception {
        Files.writeString(root, "not a directory");
        leader.put("a", "b");
        BackupStatus status = run(archiver);
        assertThat(status.problem()).contains(root.toString());
        assertThat(status.lagEntries()).isEqualTo(2);
        Files.delete(root);
        assertThat(run(archiver).needsAttention()).isFalse();
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void outageThatOutlastsTheLogLeavesANamedGapAndANewRange() throws Exception {
        leader.put("a", "b");
        run(archiver);
        long completeMillis = now.toEpochMilli();
        now = now.plusSeconds(1);
        leader.put("c", "d").truncate().put("e");
        assertThat(run(archiver).needsAttention()).isFalse();
        assertThat(catalog().gaps()).containsExactly(new ArchiveGap(3, 4, true));
        assertThat(catalog().ranges()).extracting(RestorableRange::lastIndex).containsExactly(2L, 5L);
        assertThat(catalog().ranges().getFirst().completeMillis()).isEqualTo(completeMillis);
        assertThat(faults(leader)).containsExactly("gap");

        putEachHour(4);
        assertThat(faults(leader)).isEmpty();
        assertThat(root.resolve("gaps")).isEmptyDirectory();
    }

    @Test
    void archiveOfAnOlderClusterStartsAtASnapshotAndLagsUntilThatIsUploaded() throws Exception {
        leader.put("a", "b").truncate();
        target.fails = call -> call.startsWith("create snapshots/");
        run(archiver);
        assertThat(run(archiver).lagMillis()).isEqualTo(5_000);
        target.fails = _ -> false;
        assertThat(run(archiver)).isEqualTo(new BackupStatus(root.toString(), true, 2, 3, 0, 0, null));
        assertThat(faults(leader)).isEmpty();
        assertThat(leader.openSnapshots).isZero();
    }

    @Test
    void retentionKeepsEveryMomentOfItsPeriodAndDeletesTheRest() throws Exception {
        putEachHour(1);
        Path foreign = Files.writeString(root.resolve("changes/0-notes.txt"), "not the archive's");
        putEachHour(7);
        ArchiveCatalog catalog = catalog();
        assertThat(catalog.ranges()).extracting(RestorableRange::firstMillis).containsExactly(now.minus(RETENTION).toEpochMilli());
        assertThat(catalog.snapshots()).extracting(ArchivedSnapshot::index).containsExactly(7L, 8L);
        assertThat(catalog.chunks()).extracting(ArchivedChunk::lastIndex).containsExactly(8L);
        assertThat(foreign).exists();
        assertThat(faults(leader)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clockThatJumpsForwardDeletesNothing(boolean isNewLeader) throws Exception {
        putEachHour(4);
        List<ArchivedSnapshot> before = catalog().snapshots();
        clockError = Duration.ofDays(1);
        run(isNewLeader ? archiverOf(leader) : archiver);
        assertThat(catalog().snapshots()).hasSizeGreaterThan(1).isEqualTo(before);
    }

    @Test
    void clockThatWasAheadLeavesOneRecordOfTheUnreliablePeriod() throws Exception {
        putEachHour(1);
        clockError = Duration.ofDays(1);
        run(archiver);
        long wrongMillis = clock.millis();
        clockError = Duration.ZERO;
        run(archiver);
        ClockJump expected = new ClockJump(clock.millis(), wrongMillis);
        putEachHour(1);
        assertThat(ClockJump.list(target)).containsExactly(expected);
    }

    @Test
    void catalogRefusesMoreChunksThanItsReaderHasRoomFor() throws Exception {
        run(archiverOf(leader.put("a")));
        run(archiverOf(leader.put("b")));
        assertThat(ArchiveCatalog.read(target, 2).chunks()).hasSize(2);
        assertThatThrownBy(() -> ArchiveCatalog.read(target, 1)).hasMessageContaining("more than 1 chunks");
    }

    @Test
    void idleClusterStaysRestorableBeyondTheRetentionPeriod() throws Exception {
        putEachHour(2);
        runAfter(Duration.ofDays(30), archiver);
        assertThat(catalog().snapshots()).hasSize(1);
        assertThat(catalog().ranges().getLast().completeMillis()).isEqualTo(now.toEpochMilli());
        assertThat(faults(leader)).isEmpty();

        assertThat(run(archiverOf(leader.put("next"))).problem()).isNull();
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void retentionDeletesNothingThatOnlyADamagedSnapshotWouldReplace() throws Exception {
        putEachHour(2);
        ArchivedSnapshot newest = catalog().snapshots().getLast();
        Files.write(root.resolve(newest.name()), new byte[(int) newest.sizeBytes()]);
        putEachHour(1);
        assertThat(archiver.status().problem()).contains(newest.name() + " is damaged");
        assertThat(catalog().ranges()).extracting(RestorableRange::firstIndex).containsExactly(1L);

        putEachHour(1);
        assertThat(archiver.status().problem()).isNull();
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void targetThatForbidsDeletingIsReportedAndStillGetsAllChanges() throws Exception {
        target.fails = call -> call.startsWith("delete");
        putEachHour(4);
        assertThat(archiver.status().problem()).startsWith("cannot delete");
        assertThat(archiver.status().lagMillis()).isZero();
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void anotherClusterLeavesTheArchiveAlone() throws Exception {
        putEachHour(2);
        FakeLeader other = new FakeLeader(clock).put("k0", "k1");
        other.clusterId = 43;
        assertRefused(other, "belongs to cluster 000000000000002a");
    }

    @Test
    void clusterThatIsFoundedAgainWithTheSameIdLeavesTheArchiveAlone() throws Exception {
        putEachHour(2);
        FakeLeader other = new FakeLeader(clock).put("k0", "k1");
        other.directoryIds = Set.of(9L);
        assertRefused(other, "another cluster with the same id");
    }

    @Test
    void memberThatWasRolledBackLeavesTheArchiveAlone() throws Exception {
        putEachHour(2);
        assertRefused(new FakeLeader(clock).put("k0"), "reaches entry 2, but this cluster has only 1");
        assertRefused(new FakeLeader(clock).put("k0", "other"), "has another entry 2");
    }

    @Test
    void archiveWithoutItsOwnerFileIsNotTakenOver() throws Exception {
        putEachHour(2);
        Files.delete(root.resolve(ArchiveOwner.NAME));
        FakeLeader other = new FakeLeader(clock).put("x", "y", "z").truncate();
        other.directoryIds = Set.of(9L);
        assertRefused(other, "no file 'owner'");
    }

    @Test
    void writerStopsIfItsArchiveIsReplacedByThatOfAnotherCluster() throws Exception {
        putEachHour(1);
        Files.delete(root.resolve(ArchiveOwner.NAME));
        new ArchiveOwner(43, 1).create(target);
        List<Path> before = files();
        putEachHour(4);
        assertThat(archiver.status().problem()).contains("belongs to cluster 000000000000002b");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void archiveStaysWithAClusterThatReplacesAllItsMembers() throws Exception {
        putEachHour(1);
        leader.directoryIds = Set.of(1L, 2L);
        run(archiver);
        FakeLeader successor = new FakeLeader(clock).put("k0", "k1");
        successor.directoryIds = Set.of(2L);
        assertThat(run(archiverOf(successor)).problem()).isNull();
        assertThat(faults(successor)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void failedCallsAndLeadersThatOverlapLeaveNoGap(long seed) throws Exception {
        Random random = new Random(seed);
        List<FakeLeader> members = List.of(leader, new FakeLeader(clock));
        List<Archiver> writers = List.of(archiver, archiverOf(members.getLast()));
        target.fails = _ -> random.nextInt(12) == 0;
        for (int step = 0; step < 40; step++) {
            members.forEach(member -> member.put("k" + member.applied().index() % 7));
            int chosen = random.nextInt(2);
            members.get(chosen).leadingTerm += random.nextInt(4) == 0 ? 1 : 0;
            runAfter(Duration.ofMinutes(random.nextInt(20)), writers.get(chosen));
        }
        target.fails = _ -> false;
        writers.forEach(writer -> assertThat(runAfter(Duration.ofMinutes(1), writer).problem()).isNull());
        assertThat(faults(leader)).isEmpty();
        assertThat(catalog().ranges().getFirst().firstMillis()).isLessThanOrEqualTo(now.minus(RETENTION).toEpochMilli());
        assertThat(members).allMatch(member -> member.openSnapshots == 0);
    }
}
