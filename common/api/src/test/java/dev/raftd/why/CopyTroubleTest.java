package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Advice;
import dev.raftd.api.Alarm;
import dev.raftd.api.FollowStatus;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CopyTroubleTest extends ThreeMembers {
    private static FollowStatus follow(String state, boolean leading, long lagMillis, String problem) {
        return new FollowStatus(state, new FollowStatus.SourceStatus(List.of("http://source"), "c2", null, 9, 0), leading, 7, 0, lagMillis,
                problem, false, null, List.of(), null, null, List.of());
    }

    private void all(String state, String problem) {
        one.follow = follow(state, true, 0, problem);
        two.follow = follow(state, false, 0, problem);
        three.follow = two.follow;
    }

    private HealthCheck.Severity severity() {
        return HealthCheck.of(new ClusterEvidence(List.of(one.evidence(), two.evidence(), three.evidence()), List.of())).severity();
    }

    @BeforeEach
    void followTheSource() {
        all(FollowStatus.STANDBY, null);
    }

    @Test
    void aLagIsAWarningAboveTenSeconds() {
        one.follow = follow(FollowStatus.STANDBY, true, 10_000, null);
        assertThat(newest().healthy()).isTrue();
        one.follow = follow(FollowStatus.STANDBY, true, 12_000, null);
        assertThat(newest().headline()).isEqualTo("the copy is 12 s behind its source, at revision 7");
        assertThat(severity()).isEqualTo(HealthCheck.Severity.WARNING);
    }

    @Test
    void aSourceThatIsDownIsReportedOnce() {
        all(FollowStatus.STANDBY, "no answer; check the source");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.COPY_BEHIND);
        assertThat(newest().first().sentence()).isEqualTo("copying from the source fails: no answer");
        assertThat(newest().first().next()).isEqualTo("check the source");
    }

    @Test
    void aFollowerThatCannotReachTheSourceIsNamed() {
        three.follow = follow(FollowStatus.STANDBY, false, 0, "no answer");
        assertThat(newest().first().member()).isEqualTo(3);
        assertThat(newest().headline()).isEqualTo("member 3 cannot use the source, so it could not take over the copying: no answer");
        assertThat(newest().first().next()).isEqualTo(CauseCode.COPY_BEHIND.next());
    }

    @Test
    void aStopIsCriticalAndIsAlsoReportedWithoutALeader() {
        all(FollowStatus.STOPPED, "the source was restored; start a new copy");
        assertThat(newest().causes()).extracting(Cause::sentence)
                .containsExactly("the copy has stopped at revision 7: the source was restored");
        assertThat(severity()).isEqualTo(HealthCheck.Severity.CRITICAL);
        two.lead = 0;
        List<SilentMember> down = List.of(silent(1, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), down, two).causes()).extracting(Cause::code).contains(CauseCode.COPY_STOPPED);
    }

    private void switching(String state, String step, String problem) {
        FollowStatus.SwitchStatus last = new FollowStatus.SwitchStatus(50, step, "", "77", 0, 0, 0, "", null);
        FollowStatus.SourceStatus source = follow(state, true, 0, null).source();
        one.follow = new FollowStatus(state, source, true, 7, 0, 0, problem, false, null, List.of(), last, null, List.of());
        two.follow = new FollowStatus(state, source, false, 7, 0, 0, null, false, null, List.of(), last, null, List.of());
        three.follow = two.follow;
    }

    private List<CauseCode> withoutQuorum() {
        two.lead = 0;
        List<SilentMember> down = List.of(silent(1, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.REFUSED));
        return why(new WhyQuestion.Newest(), down, two).causes().stream().map(Cause::code).toList();
    }

    @Test
    void aCopyThatForwardsOrSwitchesLagsAndFailsLikeAStandby() {
        for (String state : List.of(FollowStatus.FORWARDING, FollowStatus.SWITCHING)) {
            all(state, null);
            assertThat(newest().healthy()).isTrue();
            one.follow = follow(state, true, 12_000, null);
            assertThat(newest().headline()).startsWith("the copy is 12 s behind");
            all(state, "no answer");
            assertThat(newest().headline()).isEqualTo("copying from the source fails: no answer");
        }
    }

    @Test
    void aPauseWithoutAQuorumLeavesTheSourceFenced() {
        switching(FollowStatus.SWITCHING, FollowStatus.SwitchStatus.PAUSING, null);
        assertThat(newest().healthy()).isTrue();
        assertThat(withoutQuorum()).startsWith(CauseCode.SOURCE_FENCED);
        switching(FollowStatus.FORWARDING, FollowStatus.SwitchStatus.UNDOING, null);
        assertThat(withoutQuorum()).contains(CauseCode.SOURCE_FENCED);
        switching(FollowStatus.FORWARDING, FollowStatus.SwitchStatus.UNDONE, null);
        assertThat(withoutQuorum()).doesNotContain(CauseCode.SOURCE_FENCED);
    }

    @Test
    void aFenceThatCannotBeClearedIsCritical() {
        switching(FollowStatus.STANDBY, FollowStatus.SwitchStatus.UNDOING, null);
        assertThat(newest().healthy()).isTrue();
        switching(FollowStatus.STANDBY, FollowStatus.SwitchStatus.UNDOING, "no answer; check the source");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.SOURCE_FENCED);
        assertThat(newest().first().next()).contains("only after stopping all members of the copy for good");
        assertThat(newest().first().evidence()).anyMatch(line -> line.endsWith("member 77")).contains("no answer; check the source");
        assertThat(severity()).isEqualTo(HealthCheck.Severity.CRITICAL);
    }

    @Test
    void aSourceThatIsInUseAfterASwitchIsAWarning() {
        switching(FollowStatus.SWITCHED, FollowStatus.SwitchStatus.DONE, null);
        assertThat(newest().healthy()).isTrue();
        switching(FollowStatus.SWITCHED, FollowStatus.SwitchStatus.DONE, "lease 1 is kept alive; move that client");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.SOURCE_IN_USE);
        assertThat(newest().headline()).isEqualTo("this cluster has switched, but its source needs attention: lease 1 is kept alive");
        assertThat(newest().first().next()).isEqualTo("move that client");
        assertThat(severity()).isEqualTo(HealthCheck.Severity.WARNING);
        one.alarms = List.of(new Alarm("store_full", "the store is full", "delete keys", null, null));
        assertThat(newest().first().next()).startsWith("delete keys");
    }

    @Test
    void onlyAPromotedCopyIsAdvisedToDeleteKeys() {
        one.alarms = List.of(new Alarm("store_full", "the store is full", "delete keys", null, null));
        assertThat(newest().first().code()).isEqualTo(CauseCode.STORE_FULL);
        assertThat(newest().first().next()).startsWith("restart each member of the copy with a larger --quota");
        all(FollowStatus.PROMOTED, null);
        assertThat(newest().first().next()).startsWith("delete keys");
    }

    @Test
    void anAlarmOfTheSourceIsAnOutageOnlyWhileWritesAreForwarded() {
        for (String state : List.of(FollowStatus.STANDBY, FollowStatus.FORWARDING)) {
            all(state, null);
            one.follow = new FollowStatus(state, one.follow.source(), true, 7, 0, 0, null, false, null,
                    List.of(), null, null, List.of(new Advice("the source is full", "resolve it there")));
            assertThat(severity()).isEqualTo(state.equals(FollowStatus.STANDBY) ? HealthCheck.Severity.OK : HealthCheck.Severity.CRITICAL);
        }
    }
}
