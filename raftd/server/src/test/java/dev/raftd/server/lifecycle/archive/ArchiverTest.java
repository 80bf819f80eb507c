package dev.raftd.server.lifecycle.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.BackupStatus;
import dev.raftd.server.base.disk.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The writer of the continuous backup, with a fake member and a fake clock. Its first run adds an entry that begins the tenure.
final class ArchiverTest extends ArchiverFixture {
    ArchiverTest(@TempDir Path dir) {
        super(dir);
    }

    @Test
    void leaderArchivesItsEntriesAndAFirstSnapshot() throws Exception {
        leader.put("a", "b", "c");
        assertThat(run(archiver)).isEqualTo(status(4, 4, 0, 0, null));
        assertThat(catalog().snapshots()).extracting(ArchivedSnapshot::index).containsExactly(4L);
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
                .isEqualTo(status(2, 2, 2, 61_000, "cannot read owner"));
        target.fails = _ -> false;
        assertThat(run(archiver)).isEqualTo(status(4, 4, 0, 0, null));
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void unreadableLogShowsAsAFaultOfTheDiskAndNoEntryIsSkipped() throws Exception {
        leader.put("a");
        run(archiver);
        leader.put("b", "c");
        leader.onLogRead = () -> {
            throw new StorageException(StorageException.StorageFault.CORRUPT, "1.wal is damaged", "Replace the member.");
        };
        archiver.writeChanges(false);
        assertThat(archiver.status().problem()).isEqualTo("1.wal is damaged; check this member's disk, and let another member lead");
        leader.onLogRead = () -> {};
        assertThat(run(archiver)).isEqualTo(status(4, 4, 0, 0, null));
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void callThatHangsShowsAsLagWithoutAnyWrite() {
        leader.put("a");
        run(archiver);
        now = now.plusSeconds(20);
        clockError = Duration.ofHours(-1);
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
        assertThat(catalog().gaps()).containsExactly(new ArchiveGap(4, 5, true));
        assertThat(catalog().ranges()).extracting(RestorableRange::lastIndex).containsExactly(3L, 6L);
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
        assertThat(run(archiver).lagMillis()).isEqualTo(10_000);
        target.fails = _ -> false;
        assertThat(run(archiver)).isEqualTo(status(3, 3, 0, 0, null));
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
        assertThat(catalog.snapshots()).extracting(ArchivedSnapshot::index).containsExactly(8L, 9L);
        assertThat(chunks()).extracting(ArchivedChunk::lastIndex).containsExactly(9L);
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
        assertThat(catalog().ranges()).extracting(RestorableRange::firstIndex).containsExactly(0L);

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
    void archiveWithoutItsOwnerFileIsNotTakenOver() throws Exception {
        putEachHour(2);
        Files.delete(root.resolve(ArchiveOwner.NAME));
        FakeLeader other = new FakeLeader(clock).put("x", "y", "z").truncate();
        other.directoryIds = Set.of(9L);
        assertRefused(other, "belongs to another cluster");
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
    void failedCallsAndChangesOfTheLeaderLeaveNoGap(long seed) throws Exception {
        Random random = new Random(seed);
        List<FakeLeader> members = List.of(leader, new FakeLeader(clock));
        List<Archiver> writers = List.of(archiver, archiverOf(members.getLast()));
        leader.peer = members.getLast();
        leader.peer.peer = leader;
        leader.peer.leadingTerm = 0;
        target.fails = _ -> random.nextInt(12) == 0;
        for (int step = 0; step < 40; step++) {
            leader.put("k" + step % 7);
            int chosen = random.nextInt(2);
            if (random.nextInt(4) == 0) {
                members.get(chosen).elect();
            }
            runAfter(Duration.ofMinutes(random.nextInt(20)), writers.get(chosen));
        }
        target.fails = _ -> false;
        leader.elect();
        runAfter(Duration.ofMinutes(1), archiver);
        assertThat(run(archiver).problem()).isNull();
        run(writers.getLast());
        assertThat(faults(leader)).isEmpty();
        assertThat(catalog().ranges().getFirst().firstMillis()).isLessThanOrEqualTo(now.minus(RETENTION).toEpochMilli());
        assertThat(members).allMatch(member -> member.openSnapshots == 0);
    }

    @Test
    void fullTargetDoesNotAdvanceTheReportedRevision() throws Exception {
        leader.put("a");
        run(archiver);
        target.fails = call -> call.matches("create (changes|snapshots)/.*");
        leader.put("b", "c").truncate();
        run(archiver);
        assertThat(run(archiver)).returns(2L, BackupStatus::revision).returns(2L, BackupStatus::lagEntries)
                .returns(10_000L, BackupStatus::lagMillis).matches(BackupStatus::needsAttention);
        target.fails = _ -> false;
        assertThat(run(archiver)).satisfies(this::hasCaughtUpAfterAGap);
    }

    private void hasCaughtUpAfterAGap(BackupStatus found) throws IOException {
        assertThat(found).usingRecursiveComparison().ignoringFields("gap").isEqualTo(status(4, 4, 0, 0, null));
        assertThat(found.gap()).endsWith("lacks the entries 3 to 4");
    }

    @Test
    void retentionFreesAFullTarget() throws Exception {
        putEachHour(2);
        target.fails = call -> call.startsWith("create");
        putEachHour(3);
        assertThat(catalog().snapshots()).extracting(ArchivedSnapshot::index).containsExactly(3L);
    }

    @Test
    void deletedChunkLowersTheReportedRevisionUntilASnapshotReplacesIt() throws Exception {
        for (String key : List.of("a", "b", "c")) {
            leader.put(key);
            run(archiver);
        }
        Files.delete(root.resolve(chunks().get(2).name()));
        target.fails = call -> call.startsWith("create snapshots/");
        assertThat(runAfter(Duration.ofMinutes(1), archiver).revision()).isEqualTo(2);
        target.fails = _ -> false;
        assertThat(run(archiver)).satisfies(this::hasCaughtUpAfterAGap);
    }

    @Test
    void failingUploadKeepsItsFileAndItsFaultAndBacksOff() throws Exception {
        List<String> attempts = new ArrayList<>();
        target.fails = call -> (call.startsWith("create snapshots/") && attempts.add(call))
                || (call.startsWith("create changes/") && now.getEpochSecond() % 10 == 9);
        for (int second = 0; second < 80; second++) {
            leader.put("k");
            assertThat(runAfter(Duration.ofSeconds(1), archiver).problem()).isNotNull();
        }
        assertThat(attempts).hasSize(6).containsOnly(attempts.getFirst());
        assertThat(leader.takenSnapshots).isEqualTo(1);
        target.fails = _ -> false;
        assertThat(runAfter(Duration.ofMinutes(1), archiver).problem()).isNull();
        assertThat(leader.openSnapshots).isZero();
    }

    @Test
    void serverThatIgnoresIfNoneMatchIsNamed() {
        target.ignoresConditions = true;
        leader.put("a");
        assertThat(run(archiver).notice()).contains("ignores If-None-Match");
        assertThat(archiver.status().needsAttention()).isFalse();
    }
}
