package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.BackupStatus.LostRevisions;
import dev.raftd.api.Member;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.archive.TimelineSites;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.MemberSite.LogEnd;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.PeerState.Phase;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The advice of member 1, whose options still list member 3, although member 4 has replaced it.
class DisasterRulesTest {
    private static final long CLUSTER = 42;
    private static final MemberLaunch LAUNCH = new MemberLaunch(false, "1", Map.of("http://a", "1", "http://b", "2", "http://c", "3"), "t",
            MemberLaunch.S3Access.NONE);
    private static final List<Member> MEMBERS = List.of(new Member(1, "http://a", null, false, false, null, null, List.of()),
            new Member(2, "http://b", null, false, false, null, null, List.of()),
            new Member(4, "http://d", null, false, false, null, null, List.of()));
    private static final ArchiveFinding ARCHIVE = archive(CLUSTER, 7);

    private final Map<String, PeerState> states = new TreeMap<>();

    private static ArchiveFinding archive(long clusterId, long directoryId) {
        return new ArchiveFinding.Present("/backup", clusterId, Set.of(directoryId),
                new ArchiveFinding.RestorableEnd(100, 3, 90, 0, List.of("--to-revision", "90"), 0));
    }

    private static PeerState running(String key, long index, long term) {
        return new PeerState(Phase.RUNNING, CLUSTER, MEMBERS, null, 0).withSite(
                new MemberSite(key, "/disk1/raftd-" + key, null, "/kept", "intact", new LogEnd(CLUSTER, index, term, Set.of(7L))));
    }

    private RecoveryAdvice advice(long index, long term, ArchiveFinding archive) {
        PeerState own = running("1", index, term);
        states.put("http://a", own);
        return new DisasterRules(new RestoreScript(LAUNCH, Seat.of(LAUNCH, own.site(), states)), true, "/backup", archive).advice();
    }

    private static List<String> commands(RecoveryAdvice advice) {
        return advice.script().stream().flatMap(String::lines).filter(line -> !line.startsWith("#")).toList();
    }

    @ParameterizedTest
    @CsvSource({"99, 3, archive", "100, 3, survivor", "101, 4, survivor", "500, 2, archive", "99, 4, archive"})
    void theSurvivorIsAdvisedOnlyIfItsLogCoversTheArchive(long index, long term, String source) {
        RecoveryAdvice advice = advice(index, term, ARCHIVE);
        assertThat(advice.source()).isEqualTo(source);
        assertThat(advice.evidence()).contains("member 1: its log ends at entry " + index + " of term " + term,
                "the archive /backup ends at entry 100 of term 3 (revision 90, 1970-01-01T00:00:00Z); later entries are missing or "
                        + "damaged, as 'raftd backup verify' shows");
    }

    /// The archive ends at entry 100, in tenure 7.
    @ParameterizedTest
    @CsvSource({"120, 7, 100, LOG", "120, 7, 99, DIVERGED", "100, 8, 120, DIVERGED", "50, 6, 120, LOG"})
    void aLongerLogCoversTheArchiveUnlessItsHistoryDiffers(long applied, long tenure, long tenureEnd, ArchiveComparison.Newer newer) {
        LogEnd log = new LogEnd(CLUSTER, 120, 4, Set.of(), new MemberSite.AppliedPast(applied, Map.of(tenure, tenureEnd)));
        ArchiveFinding archive = new ArchiveFinding.Present("/backup", CLUSTER, Set.of(),
                new ArchiveFinding.RestorableEnd(100, 3, 90, 0, List.of(), 7));
        assertThat(new ArchiveComparison(log, "/backup", archive).newer()).isEqualTo(newer);
    }

    @Test
    void nothingIsAdvisedWithoutAComparison() {
        states.put("http://b", new PeerState(Phase.LOST, 0, List.of(), null, 0)
                .withSite(new MemberSite("2", "/two\nlines", null, "/kept", "damaged", null)));
        for (ArchiveFinding archive : List.of(new ArchiveFinding.Absent(), new ArchiveFinding.Unknown("503", false), archive(43, 7),
                archive(CLUSTER, 8))) {
            RecoveryAdvice advice = advice(1, 1, archive);
            assertThat(advice.source()).isEqualTo(RecoveryAdvice.UNDECIDED);
            assertThat(commands(advice)).isEmpty();
        }
    }

    @Test
    void nothingIsAdvisedWhileAMajorityHasData() {
        states.put("http://b", running("2", 1, 1));
        assertThat(advice(1, 1, ARCHIVE).script()).isEmpty();
    }

    @Test
    void theCommandsNameTheCurrentMembersAndKeepTheSurvivorsData() {
        String restore = "raftd restore /backup --to-revision 90 --id N --data-dir /disk1/raftd-N "
                + "--peers 1=http://a,2=http://b,4=http://d --cluster-token=t";
        answerEmpty();
        assertThat(commands(advice(1, 1, ARCHIVE))).containsExactly(restore.replace("N", "1") + " --set-aside", restore.replace("N", "2"),
                restore.replace("N", "4"));
    }

    private void answerEmpty() {
        Map.of("http://b", "2", "http://d", "4").forEach((url, key) -> states.put(url, new PeerState(Phase.LOST, 0, List.of(), null, 0)
                .withSite(new MemberSite(key, "/disk1/raftd-" + key, null, "/kept", MemberSite.EMPTY, null))));
    }

    @ParameterizedTest
    @CsvSource({"99", "100"})
    void noCommandIsReadyWhileAMemberThatMayHaveLaterWritesIsSilent(long index) {
        RecoveryAdvice advice = advice(index, 3, ARCHIVE);
        assertThat(commands(advice)).isEmpty();
        assertThat(advice.script().getFirst()).contains("member 2 and member 4", "lose the writes");
    }

    @Test
    void theSurvivorsDataMovesOnlyIfItCanBeRead() {
        answerEmpty();
        assertThat(String.join(" ", commands(advice(100, 3, ARCHIVE)))).startsWith(
                "raftd recover inspect /disk1/raftd-1 --entries 0 && raftd recover set-aside /disk1/raftd-1 && raftd recover apply ");
    }

    /// The survivor has applied entry 50. In the archive, tenure 6 ends at entry 60, and tenure 7 at entry 100.
    @ParameterizedTest
    @CsvSource({"42, 6, 9999, true", "42, 6, 40, false", "42, 5, 9999, false", "43, 6, 9999, false"})
    void aNewerArchiveReplacesALogOnlyIfItContainsThatLog(long archivedCluster, long tenure, long tenureEnd, boolean isReady) {
        answerEmpty();
        MemberSite own = new MemberSite("1", "/data", null, "/kept", "intact",
                new LogEnd(CLUSTER, 50, 2, Set.of(7L), new MemberSite.AppliedPast(50, Map.of(tenure, tenureEnd))));
        states.put("http://a", new PeerState(Phase.RUNNING, CLUSTER, MEMBERS, null, 0).withSite(own));
        ArchiveFinding archive = new ArchiveFinding.Present("/backup", archivedCluster, Set.of(7L),
                new ArchiveFinding.RestorableEnd(100, 3, 90, 0, List.of(), 7, Map.of(6L, 60L, 7L, 100L)), List.of(), Set.of(7L), "t",
                TimelineSites.NONE);
        RecoveryAdvice advice = new DisasterRules(new RestoreScript(LAUNCH, Seat.of(LAUNCH, own, states)), true, "/backup", archive)
                .advice();
        assertThat(commands(advice)).hasSize(isReady ? 3 : 0);
    }

    /// The archive has the revisions 12 to 31, and the newest log ends at entry 20.
    @ParameterizedTest
    @CsvSource({"20, 11, t, true, true", "20, 12, t, true, false", "19, 11, t, true, false", "20, 11, parent, true, false",
            "20, 11, t, false, false"})
    void aRollbackIsUndoneUnaskedOnlyIfNoKeyHasChangedSince(long applied, long revision, String written, boolean allAnswer,
            boolean isReady) {
        PeerState own = running("1", applied, 4);
        states.putAll(Map.of("http://a", own, "http://b", running("2", 20, 4)));
        if (allAnswer) {
            states.put("http://d", running("4", 19, 4));
        }
        RecoveryAdvice advice = new DisasterRules(new RestoreScript(LAUNCH, Seat.of(LAUNCH, own.site(), states)), true, "/backup", ARCHIVE)
                .advice(List.of(new LostRevisions("t", 12, 31, List.of("--timeline", "t"))),
                        new DisasterRules.AdvisingStore(applied, revision, Set.of(written)));
        assertThat(commands(advice)).hasSize(isReady ? 3 : 0).allMatch(command -> command.endsWith(" --set-aside"));
        assertThat(advice.script().getFirst().contains("lose this cluster's writes from revision 12 on")).isEqualTo(!isReady);
    }

    @Test
    void theOperatorChoosesBetweenClustersThatHaveWrittenAtTheSameTime() {
        MemberSite own = new MemberSite("1", "/data", null, "/kept", MemberSite.EMPTY, null);
        ArchiveFinding.Present original = (ArchiveFinding.Present) ARCHIVE;
        ArchiveFinding both = new ArchiveFinding.Present("/backup", 43, Set.of(), original.end(), List.of(original), Set.of(), "t",
                TimelineSites.NONE);
        RecoveryAdvice advice = new DisasterRules(new RestoreScript(LAUNCH, List.of(new Seat("http://a", own, false))), true, "/backup",
                both)
                .advice();
        assertThat(commands(advice)).isEmpty();
        assertThat(advice.script()).filteredOn(line -> line.startsWith("# For cluster ")).hasSize(2);
    }
}
