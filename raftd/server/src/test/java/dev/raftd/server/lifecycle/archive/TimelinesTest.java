package dev.raftd.server.lifecycle.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.ArchiveReport.ListedTimeline;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.BackupStatus.LostRevisions;
import dev.raftd.api.Bytes;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.memory.SpareStore;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.lifecycle.recover.ArchiveComparison;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.lifecycle.recover.TestTargets;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.restore.ArchiveReplay;
import dev.raftd.server.lifecycle.restore.ArchiveRestore;
import dev.raftd.server.lifecycle.restore.ClusterPosition;
import dev.raftd.server.lifecycle.restore.MemberArchive;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.server.start.command.Main;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.TimelineCommand;
import dev.raftd.server.store.log.Identity;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The cluster has put `a`, its volume was copied, and it has then put `lost1` and `lost2`, as the revisions 3 and 4.
final class TimelinesTest extends ArchiverFixture {
    private final FakeLeader beforeBackup;
    private final FakeLeader copy;
    private final String first;

    TimelinesTest(@TempDir Path dir) {
        super(dir);
        leader.put("a");
        beforeBackup = leader.copy();
        first = run(archiver).timeline();
        copy = leader.copy().elect();
        leader.put("lost1", "lost2");
        run(archiver);
    }

    private List<String> keys(String timeline, RestoreTarget moment) throws RecoveryException {
        try (ArchiveReplay replay = reader(timeline).replayTo(moment); StoreView store = replay.store().view()) {
            return store.range(Bytes.EMPTY, null, 99).stream().map(kv -> kv.key().asUtf8()).toList();
        }
    }

    private List<String> revertedKeys(FakeLeader member, long revision) throws Exception {
        List<String> keys = new ArrayList<>();
        AppliedState state = member.applied();
        SpareStore heap = new SpareStore(Long.MAX_VALUE);
        new MemberArchive(target, new MemberArchive.ReadingMember(member, RealDisk.openUnsynced(dir), heap), Duration.ZERO).keys(
                Bytes.EMPTY, revision, new ClusterPosition(state.index(), state.revision(), state.hash(), 0), _ -> {},
                kv -> keys.add(kv.key().asUtf8()));
        return keys;
    }

    private void outlastRetention(FakeLeader member) {
        Archiver writer = archiverOf(member.elect());
        for (int hour = 0; hour < 6; hour++) {
            member.put("new");
            assertThat(runAfter(Duration.ofHours(1), writer).needsAttention()).isFalse();
        }
    }

    @Test
    void rollbackIsFoundEvenAfterTheLogHasPassedTheArchiveAndWasTruncated() throws Exception {
        copy.put("new", "new", "new", "new").truncate();
        BackupStatus status = run(archiverOf(copy));
        assertThat(status.lost()).containsExactly(new LostRevisions(first, 3, 4, List.of("--timeline", first)));
        assertThat(status.revision()).isEqualTo(6);
        assertThat(reader(null).list().lines()).anyMatch(line -> line.startsWith("timeline " + first + "  first"))
                .anyMatch(line -> line.matches("  timeline " + status.timeline() + "  rollback at revision 2 .*\\(current\\)"));
    }

    @Test
    void failedCallsDoNotEndTheWaitOfClients() {
        Archiver writer = archiverOf(copy);
        target.fails = _ -> true;
        runAfter(Duration.ZERO, writer);
        assertThat(copy.waitMillis).isEqualTo(3_000);

        target.fails = _ -> false;
        runAfter(Duration.ZERO, writer);
        target.fails = _ -> true;
        runAfter(Duration.ofSeconds(1), writer);
        assertThat(copy.waitMillis).as("the writes that the store lacks are recent").isEqualTo(10_000);

        target.fails = _ -> false;
        assertThat(run(writer).lost()).hasSize(1);
        assertThat(copy.waitMillis).isZero();
    }

    @Test
    void alarmAndLostWritesOutlastRestartsAndRetention() throws Exception {
        run(archiverOf(copy));
        outlastRetention(copy.truncate());
        assertThat(run(archiverOf(copy.elect())).lost()).hasSize(1);
        copy.run(new TimelineCommand.ClearLosses());
        outlastRetention(copy);
        assertThat(run(archiverOf(copy.elect())).lost()).isEmpty();
        assertThat(keys(first, new RestoreTarget.AtEnd())).containsExactly("a", "lost1", "lost2");
        assertThat(keys(null, new RestoreTarget.AtEnd())).containsExactly("a", "new");
    }

    @Test
    void secondRollbackToTheSameCopyNamesBothLostTimelines() {
        FakeLeader again = copy.copy().elect();
        String second = run(archiverOf(copy.put("lost3"))).timeline();
        assertThat(run(archiverOf(again)).lost()).map(LostRevisions::timeline).containsExactly(first, second);
    }

    @Test
    void secondRollbackToBeforeTheFirstBackupNamesBothLostTimelines() {
        String second = run(archiverOf(beforeBackup.copy().elect().put("lost3"))).timeline();
        assertThat(run(archiverOf(beforeBackup.elect())).lost()).map(LostRevisions::timeline).containsExactly(first, second);
    }

    @Test
    void rollbackIsFoundAlthoughNoFileNamesTheClusterOfTheFirstTimeline() throws Exception {
        FakeLeader again = copy.copy().elect();
        String second = run(archiverOf(copy.put("lost3"))).timeline();
        for (String name : List.of(ArchiveOwner.NAME, ArchiveNames.CHANGES, ArchiveNames.SNAPSHOTS)) {
            Files.move(root.resolve(name), dir.resolve("gone-" + name));
        }
        assertThat(TimelineTree.read(target).timelines().getFirst().clusterId()).isZero();
        assertThat(run(archiverOf(again)).lost()).map(LostRevisions::timeline).containsExactly(first, second);
        assertThat(reader(null).list().timelines()).map(ListedTimeline::cause).containsExactly("first", "rollback", "rollback");
    }

    @Test
    void laterCopyDoesNotContinueATimelineThatAnEarlierCopyHasContinued() throws Exception {
        FakeLeader earlier = leader.copy().elect();
        leader.put("b", "b", "b", "b", "b").truncate();
        assertThat(run(archiverOf(earlier.put("other"))).timeline()).isEqualTo(first);
        assertThat(run(archiverOf(leader.elect())).lost()).containsExactly(new LostRevisions(first, 5, 5, List.of("--timeline", first)));
    }

    @Test
    void leaderStopsAppendingWhenACopyOfItsClusterTakesOver() throws Exception {
        run(archiverOf(leader.copy().elect().put("other")));
        leader.put("own");
        assertThat(run(archiver).timeline()).isNotEqualTo(first);
        assertThat(faults(leader)).isEmpty();
    }

    @Test
    void newLeaderContinuesAfterAGapWithoutAnAlarm() throws Exception {
        leader.put("b").elect().truncate();
        assertThat(run(archiverOf(leader))).returns(first, BackupStatus::timeline).returns(List.of(), BackupStatus::lost)
                .returns(5L, BackupStatus::revision);
    }

    @Test
    void newLeaderReportsTheWholeOutageAsLag() {
        target.fails = _ -> true;
        leader.put("b");
        now = now.plusSeconds(600);
        assertThat(run(archiverOf(leader.elect())).lagMillis()).isGreaterThanOrEqualTo(605_000);
    }

    @Test
    void leaderWithoutAnyProofBranchesAndKeepsTheWholeParent() throws Exception {
        for (TenureMark mark : TenureMark.since(target, 0)) {
            target.delete(mark.name());
        }
        outlastRetention(copy.put("new", "new", "new").truncate());
        assertThat(reader(null).list().timelines()).map(ListedTimeline::cause).containsExactly("first", "unproven");
        assertThat(keys(first, new RestoreTarget.AtRevision(3))).containsExactly("a", "lost1");
    }

    @Test
    void restoreFollowsTheAncestorsAndNamesTheTimelineThatHasAnotherMoment() throws Exception {
        run(archiverOf(copy.put("new").truncate()));
        assertThat(keys(null, new RestoreTarget.AtRevision(2))).containsExactly("a");
        assertThat(keys(null, new RestoreTarget.AtRevision(3))).containsExactly("a", "new");
        assertThat(keys(first.substring(0, 6), new RestoreTarget.AtRevision(3))).containsExactly("a", "lost1");
        assertThatThrownBy(() -> keys(null, new RestoreTarget.AtRevision(4))).hasMessageEndingWith("--timeline " + first);
        assertThatThrownBy(() -> reader("xyz")).hasMessageContainingAll("'xyz' matches no timeline", first);
        TargetDirectory directory = TestTargets.alone(new SimDisk(), "new", new Identity(1, 2), null, 0, "now");
        assertThat(ArchiveRestore.run(reader(null), new RestoreTarget.AtRevision(3), directory, false, _ -> {}))
                .anyMatch(line -> line.endsWith("--timeline " + first + " has another store at this moment"));
    }

    @Test
    void timelineThatWasWrittenLastIsTheNewest() throws Exception {
        run(archiverOf(copy));
        assertThat(run(archiver).timeline()).isEqualTo(first);
        assertThat(reader(null).list().timeline()).isEqualTo(first);
    }

    @Test
    void ancestorExpiresOnlyIfNoClusterContinuesIt() throws Exception {
        ArchiveTail tail = ArchiveTail.read(target);
        StorePoint end = new StorePoint(4, 4);
        assertThat(RetentionRules.ancestorExpiry(tail, end, now.toEpochMilli() + 1)).isEqualTo(new RetentionRules.Expiry(4, null));
        assertThat(RetentionRules.ancestorExpiry(tail, end, now.toEpochMilli() - 1)).isNull();
    }

    @Test
    void revertReadsOnlyTheSharedPastEvenBeforeTheBranch() throws Exception {
        copy.put("new", "new", "new").truncate();
        assertThat(revertedKeys(copy, 2)).containsExactly("a");
        assertThatThrownBy(() -> revertedKeys(copy, 3)).hasMessageContaining("only in another history");
    }

    @Test
    void clusterThatIsFoundedAgainNeitherWritesNorReverts() throws Exception {
        FakeLeader other = new FakeLeader(clock).put("v", "w", "x", "y", "z").truncate();
        other.directoryIds = Set.of(9L);
        assertRefused(other, "another cluster with the same id");
        assertThatThrownBy(() -> revertedKeys(other, 3)).hasMessageContaining("another cluster with the same id");
    }

    @Test
    void cutOwnerStopsNeitherTheRestoreNorTheBackup() throws Exception {
        Path owner = root.resolve(ArchiveOwner.NAME);
        String text = Files.readString(owner);
        Files.writeString(owner, text.substring(0, 30));
        leader.put("b");
        assertThat(run(archiver).problem()).contains("owner is damaged", "delete it");
        assertThat(keys(null, new RestoreTarget.AtEnd())).contains("b");
        Files.delete(owner);
        assertThat(run(archiver).problem()).isNull();
        assertThat(owner).hasContent(text);
    }

    @Test
    void volumesOfASupersededSiblingRaiseTheAlarm() {
        FakeLeader b = leader.copy().elect().put("b");
        b.clusterId = 43;
        run(archiverOf(b));
        copy.clusterId = 44;
        BackupStatus c = run(archiverOf(copy.put("c")));
        assertThat(c.lost()).isEmpty();

        BackupStatus returned = run(archiverOf(b.elect()));

        assertThat(returned.lost()).containsExactly(new LostRevisions(c.timeline(), 3, 3, List.of("--timeline", c.timeline())));
        b.run(new TimelineCommand.ClearLosses());
        assertThat(run(archiverOf(b.elect())).lost()).isEmpty();
        assertThat(run(archiverOf(copy.elect())).lost()).map(LostRevisions::timeline).containsExactly(returned.timeline());
    }

    @Test
    void volumesFromBeforeTheFirstStartOfARestoredClusterNameLaterSiblings() {
        String b = restoreAndPut("b");
        copy.clusterId = 44;
        String c = run(archiverOf(copy.put("c"))).timeline();
        leader.clusterId = 43;

        assertThat(run(archiverOf(leader.elect())).lost()).map(LostRevisions::timeline).containsExactly(b, c);
    }

    /// Starts a timeline of another cluster at the end of the first one, as a restore does.
    private String restoreAndPut(String key) {
        FakeLeader restored = leader.copy().elect().put(key);
        restored.clusterId = 43;
        return run(archiverOf(restored)).timeline();
    }

    @Test
    void rollbackToBeforeARestoreNamesTheRestoredClustersTimeline() {
        String restored = restoreAndPut("later");
        assertThat(run(archiverOf(leader.elect())).lost()).map(LostRevisions::timeline).containsExactly(restored);
    }

    @Test
    void rollbackToTheMomentOfARestoreIsFound() {
        String restored = restoreAndPut("later");
        FakeLeader again = leader.copy().elect();
        again.clusterId = 43;
        assertThat(run(archiverOf(again)).lost()).map(LostRevisions::timeline).containsExactly(restored);
    }

    @Test
    void restoreBesideARunningClusterRaisesNoAlarmThere() {
        restoreAndPut("rehearsal");
        run(archiver);
        assertThat(run(archiverOf(leader.elect()))).returns(first, BackupStatus::timeline).returns(List.of(), BackupStatus::lost);
    }

    @Test
    void survivorIsComparedWithItsOwnTimelineEvenIfARehearsalWroteLater() {
        FakeLeader rehearsal = leader.copy().elect();
        rehearsal.clusterId = 43;
        run(archiverOf(rehearsal));
        run(archiver);
        run(archiverOf(rehearsal));
        ArchiveComparison comparison = new ArchiveComparison(new MemberSite.LogEnd(42, 2, 2, Set.of()), "", ArchiveProbe.probe(target));
        assertThat(comparison.newer()).isEqualTo(ArchiveComparison.Newer.ARCHIVE);
        assertThat(comparison.restoreOptions()).containsExactly("--timeline", first);
    }

    @Test
    void damagedLastChunkLeavesTheEarlierRevisionsToRestore() throws Exception {
        Files.write(root.resolve(chunks().getLast().name()), new byte[9]);
        ArchiveComparison comparison = new ArchiveComparison(null, "", ArchiveProbe.probe(target));
        assertThat(comparison.restoreOptions()).containsExactly("--timeline", first, "--to-revision", "2");
        assertThat(comparison.archiveText()).contains("later entries are missing or damaged");
    }

    @Test
    void timelineThatHasNotReachedItsBranchPointIsNotTheNewest() throws Exception {
        FakeLeader later = leader.copy().elect();
        leader.put("b");
        run(archiver);
        target.fails = call -> call.matches("create timeline-.*/changes/(?!0+1-).*");
        assertThat(run(archiverOf(later)).revision()).isEqualTo(2);
        assertThat(reader(null).list().timeline()).isEqualTo(first);
    }

    @Test
    void survivorFromBeforeARestoreIsOlderThanTheArchive() {
        String restored = restoreAndPut("later");
        ArchiveComparison comparison = new ArchiveComparison(new MemberSite.LogEnd(42, 99, 9, Set.of(1L)), "", ArchiveProbe.probe(target));
        assertThat(comparison.newer()).isEqualTo(ArchiveComparison.Newer.ARCHIVE);
        assertThat(comparison.restoreOptions()).containsExactly("--timeline", restored);
    }

    @Test
    void listingTakesTheArchiveFromAMembersConfiguration() throws IOException {
        Path file = Files.writeString(dir.resolve("m.yml"), "id: 1\nbackup-to: " + root);
        StringWriter out = new StringWriter();
        assertThat(Main.commandLine().setOut(new PrintWriter(out)).execute("backup", "list", "--config-file", file.toString())).isZero();
        assertThat(out.toString()).contains("restorable: revisions 1 to 4");
    }
}
