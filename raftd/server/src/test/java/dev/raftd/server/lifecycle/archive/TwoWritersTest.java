package dev.raftd.server.lifecycle.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.BackupStatus;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Production has written the archive until a moment ago, and staging has its data and its `--backup-to`.
final class TwoWritersTest extends ArchiverFixture {
    private static final List<String> HERE = List.of("http://production");
    private static final List<String> ELSEWHERE = List.of("http://staging");

    private final String first;

    TwoWritersTest(@TempDir Path dir) {
        super(dir);
        leader.peerUrls = HERE;
        leader.put("a");
        first = String.valueOf(run(archiver).timeline());
    }

    private FakeLeader staging(boolean isRestored, boolean isElsewhere) {
        FakeLeader staging = leader.copy().elect().put("test");
        staging.clusterId += isRestored ? 1 : 0;
        staging.peerUrls = isElsewhere ? ELSEWHERE : HERE;
        return staging;
    }

    private void runTogether(int seconds, Archiver... writers) {
        for (int i = 0; i < seconds; i++) {
            now = now.plusSeconds(1);
            for (Archiver writer : writers) {
                var _ = runAfter(Duration.ZERO, writer);
            }
        }
    }

    private static void assertStaysOut(Archiver writer) {
        BackupStatus status = writer.status();
        assertThat(status.contested()).isTrue();
        assertThat(status.problem()).contains("raftctl backup take-over");
        assertThat(status.timeline()).isNull();
        assertThat(status.foreign()).isFalse();
        assertThat(status.lost()).isEmpty();
    }

    private static void assertWrites(Archiver writer) {
        BackupStatus status = writer.status();
        assertThat(status.problem()).isNull();
        assertThat(status.lagEntries()).isZero();
        assertThat(status.lost()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void stagingStaysOutBesideAnIdleClusterAndWhileThatRestarts(boolean isRestored, boolean isElsewhere) throws IOException {
        FakeLeader staging = staging(isRestored, isElsewhere);
        Archiver beside = archiverOf(staging);
        runTogether(5, archiver, beside);
        assertStaysOut(beside);

        Archiver restarted = archiverOf(staging.elect().put("more"));
        runTogether(60, restarted);
        assertStaysOut(restarted);
        Archiver returned = archiverOf(leader.elect());
        runTogether(1, returned);
        assertWrites(returned);
        assertThat(TimelineTree.read(target).timelines()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, true, false", "true, false, true", "false, true, true", "false, true, false"})
    void productionGetsItsArchiveBackAfterARestart(boolean isRestored, boolean isElsewhere, boolean stagingRuns) throws Exception {
        FakeLeader staging = staging(isRestored, isElsewhere);
        Archiver beside = archiverOf(staging);
        runTogether(40, beside);
        assertWrites(beside);

        Archiver returned = archiverOf(leader.elect());
        runTogether(20, stagingRuns ? new Archiver[]{beside, returned} : new Archiver[]{returned});
        assertWrites(returned);
        assertThat(reader(null).list().timeline()).isEqualTo(first);
        Archiver later = archiverOf(staging.elect());
        runTogether(10, later);
        assertStaysOut(later);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClusterThatReturnsAfterHoursDoesNotStopTheBackupOfItsSuccessor(boolean hasKeptItsLeader) {
        Archiver successor = archiverOf(staging(true, true));
        var _ = run(successor);
        var _ = runAfter(Duration.ofMinutes(61), successor);
        Archiver returned = hasKeptItsLeader ? archiver : archiverOf(leader.elect());
        runTogether(10, successor, returned);
        assertStaysOut(returned);
        assertWrites(successor);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCommandHandsTheArchiveOverAndBack(boolean isRestored) throws IOException {
        FakeLeader staging = staging(isRestored, true);
        Archiver beside = archiverOf(staging);
        leader.put("b");
        runTogether(5, archiver, beside);
        assertThat(Takeover.record(target, leader, now.toEpochMilli())).isFalse();

        assertThat(Takeover.record(target, staging, now.toEpochMilli())).isTrue();
        runTogether(10, archiver, beside);
        assertWrites(beside);
        assertStaysOut(archiver);

        assertThat(Takeover.record(target, leader, now.toEpochMilli())).isTrue();
        runTogether(10, archiver, beside);
        assertWrites(archiver);
        assertStaysOut(beside);
    }

    @Test
    void aRestoredClusterContinuesOnceTheLastMarkIsFourSecondsOld() {
        Archiver restored = archiverOf(staging(true, false));
        runTogether(3, restored);
        assertThat(restored.status().needsAttention()).isFalse();
        runTogether(1, restored);
        assertWrites(restored);
    }

    @Test
    void aFollowerThatBecomesLeaderDoesNotWait() {
        FakeLeader follower = leader.copy();
        follower.peerUrls = HERE;
        follower.leadingTerm = 0;
        Archiver next = archiverOf(follower);
        runTogether(1, archiver, next);
        follower.elect();
        runTogether(1, next);
        assertWrites(next);
    }

    @Test
    void aLateMarkOfTheFormerLeaderIsNoSecondWriter() throws IOException {
        Archiver restarted = archiverOf(leader.copy().elect());
        runTogether(1, restarted);
        target.create(new CompletionMark(leader.applied().index(), now.toEpochMilli() + 2_000).name(), new byte[0]);
        runTogether(6, restarted);
        assertWrites(restarted);
    }

    @Test
    void productionReportsAnEarlierReleaseThatKeepsWritingBesideIt() throws IOException {
        ArchivedTimeline other = new ArchivedTimeline(7, 43, ArchivedTimeline.BranchCause.RESTORE, Long.parseUnsignedLong(first, 16),
                new StorePoint(1, 1), now.toEpochMilli() + 1);
        target.create(other.name(), new byte[0]);
        for (int i = 0; i < 3; i++) {
            other.filesIn(target).create(new CompletionMark(1, now.toEpochMilli() + 2).name(), new byte[0]);
            var _ = run(archiver);
        }
        assertThat(archiver.status().contested()).isTrue();
        assertThat(archiver.status().timeline()).isEqualTo(first);
        var _ = run(archiver);
        assertWrites(archiver);
    }

    @Test
    void stagingBeginsAnArchiveOfItsOwnInAnEmptiedTarget() throws IOException {
        FakeLeader staging = staging(true, true);
        Archiver beside = archiverOf(staging);
        runTogether(5, archiver, beside);
        Files.move(root, dir.resolve("production"));
        Files.createDirectory(root);
        var _ = new MissingPast(target, staging).accept();
        runTogether(2, beside);
        assertWrites(beside);
    }
}
