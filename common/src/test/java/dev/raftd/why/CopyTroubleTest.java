package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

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
                problem, false, null, List.of());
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
        assertThat(newest().headline()).isEqualTo("the copy is 12.0 s behind its source, at revision 7");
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

    @Test
    void onlyAPromotedCopyIsAdvisedToDeleteKeys() {
        one.alarms = List.of(new Alarm("store_full", "the store is full", "delete keys"));
        assertThat(newest().first().code()).isEqualTo(CauseCode.STORE_FULL);
        assertThat(newest().first().next()).startsWith("restart each member of the copy with a larger --quota");
        all(FollowStatus.PROMOTED, null);
        assertThat(newest().first().next()).startsWith("delete keys");
    }
}
