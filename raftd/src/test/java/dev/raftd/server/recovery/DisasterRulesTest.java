package dev.raftd.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Member;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.archive.ArchiveFinding;
import dev.raftd.server.repair.MemberSite;
import dev.raftd.server.repair.MemberSite.LogEnd;
import dev.raftd.server.repair.PeerState;
import dev.raftd.server.repair.PeerState.Phase;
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
    private static final List<Member> MEMBERS = List.of(new Member(1, "http://a", null, false, false),
            new Member(2, "http://b", null, false, false), new Member(4, "http://d", null, false, false));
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
        assertThat(commands(advice(1, 1, ARCHIVE))).containsExactly("raftd recover set-aside /disk1/raftd-1", restore.replace("N", "1"),
                restore.replace("N", "2"), restore.replace("N", "4"));
    }

    @Test
    void theOperatorChoosesBetweenClustersThatHaveWrittenAtTheSameTime() {
        MemberSite own = new MemberSite("1", "/data", null, "/kept", MemberSite.EMPTY, null);
        ArchiveFinding.Present original = (ArchiveFinding.Present) ARCHIVE;
        ArchiveFinding both = new ArchiveFinding.Present("/backup", 43, Set.of(), original.end(), List.of(original), Set.of());
        RecoveryAdvice advice = new DisasterRules(new RestoreScript(LAUNCH, List.of(new Seat("http://a", own, false))), true, "/backup",
                both)
                .advice();
        assertThat(commands(advice)).isEmpty();
        assertThat(advice.script()).filteredOn(line -> line.startsWith("# For cluster ")).hasSize(2);
    }
}
