package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence.Lag;
import dev.raftd.api.Evidence.Loop;
import dev.raftd.api.Evidence.RecentSyncs;
import dev.raftd.api.Evidence.Writer;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.HealthCheck.Severity;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class HealthCheckTest extends ThreeMembers {
    private static Severity severity(List<SilentMember> silent, EvidenceBuilder... members) {
        return HealthCheck.of(new ClusterEvidence(Stream.of(members).map(EvidenceBuilder::evidence).toList(), silent)).severity();
    }

    private Severity severity() {
        return severity(List.of(), one, two, three);
    }

    @Test
    void entriesInFlightAreOk() {
        assertThat(severity()).isEqualTo(Severity.OK);
        one.committed = two.committed = three.committed = 118;
        one.applied = two.applied = three.applied = 118;
        one.match(2, 118).match(3, 118);
        assertThat(newest().first().code()).isEqualTo(CauseCode.IN_FLIGHT);
        assertThat(severity()).isEqualTo(Severity.OK);
    }

    @Test
    void aDeadMinorityIsAWarningAndADeadMajorityIsCritical() {
        one.link(3, "connection_refused", "").lastHeard(3, 60_000);
        assertThat(severity(List.of(silent(3, FailureKind.REFUSED)), one, two)).isEqualTo(Severity.WARNING);
        one.link(2, "connection_refused", "").lastHeard(2, 60_000);
        assertThat(severity(List.of(silent(2, FailureKind.REFUSED), silent(3, FailureKind.REFUSED)), one)).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void noLeaderIsCritical() {
        one.lead = two.lead = three.lead = 0;
        assertThat(severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void membersThatOnlyTheCheckCannotReachAreAWarning() {
        assertThat(severity(List.of(silent(1, FailureKind.UNREACHABLE)), two, three)).isEqualTo(Severity.WARNING);
        assertThat(severity(List.of(silent(2, FailureKind.UNREACHABLE), silent(3, FailureKind.UNREACHABLE)), one))
                .isEqualTo(Severity.WARNING);
    }

    @Test
    void diskTroubleIsCriticalOnAMajority() {
        three.writer = new Writer(true, 0, 4, 0, new RecentSyncs(3, 3, 0), null);
        assertThat(severity()).isEqualTo(Severity.WARNING);
        two.writer = new Writer(false, 1 << 30, 4, 8_000, new RecentSyncs(3, 3, 0), null);
        assertThat(severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void syncsOnAMajorityAreCriticalOnlyIfWritesTimeOut() {
        two.writer = three.writer = new Writer(false, 1 << 30, 4, 1_500, new RecentSyncs(2_000, 2_000, 0), null);
        assertThat(severity()).isEqualTo(Severity.WARNING);
        two.writer = three.writer = new Writer(false, 1 << 30, 4, 1_500, new RecentSyncs(8_000, 8_000, 0), null);
        assertThat(severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void slowOrNearlyFullDisksAreAWarningEvenOnAllMembers() {
        one.writer = two.writer = three.writer = new Writer(false, 8 << 20, 0, 0, new RecentSyncs(3, 3, 0), null);
        one.steadySyncMillis = two.steadySyncMillis = three.steadySyncMillis = 200;
        assertThat(severity()).isEqualTo(Severity.WARNING);
    }

    @Test
    void aStuckLoopIsCriticalOnTheLeader() {
        three.loop = new Loop(7, false, 5_000, 118, 0, -1);
        assertThat(severity()).isEqualTo(Severity.WARNING);
        one.loop = three.loop;
        three.loop = two.loop;
        assertThat(severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void followersThatAreSecondsBehindAreCriticalIfWritesNeedThem() {
        one.committed = two.committed = three.committed = 100;
        one.applied = two.applied = three.applied = 100;
        one.match(2, 100).match(3, 100).inflightsFull = true;
        one.lags = List.of(new Lag(2, 20, 1 << 20, false, 9_000), new Lag(3, 20, 1 << 20, false, 1_000));
        assertThat(severity()).isEqualTo(Severity.WARNING);
        one.lags = List.of(new Lag(2, 20, 1 << 20, false, 9_000), new Lag(3, 20, 1 << 20, false, 9_000));
        assertThat(severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void aFullStoreIsCriticalAndOtherAlarmsAreWarnings() {
        one.alarms = List.of(new Alarm("something_new", "it is unusual", "look at it", null, null));
        assertThat(severity()).isEqualTo(Severity.WARNING);
        one.alarms = List.of(new Alarm("store_full", "the store is full", "delete keys", null, null));
        assertThat(severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void membersThatAllWaitForARepairAreCritical() {
        assertThat(severity(List.of(new SilentMember(0, "http://client1", FailureKind.OTHER, "repair_waiting: no data"))))
                .isEqualTo(Severity.CRITICAL);
    }

    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void noAlarmAndNoRefusalOfAnyMemberIsOk(ErrorCode code) {
        for (EvidenceBuilder member : List.of(one, three)) {
            member.alarms = List.of(new Alarm(code.toString(), "detail", "next", null, null));
            assertThat(severity()).isNotEqualTo(Severity.OK);
            member.alarms = List.of();
            member.notServingReason = code.toString();
            assertThat(severity()).isNotEqualTo(Severity.OK);
            member.notServingReason = null;
        }
    }

    @Test
    void aQuorumOfMembersThatOnlyVoteIsCritical() {
        one.notServingReason = two.notServingReason = "state_differs";
        assertThat(severity()).isEqualTo(Severity.WARNING);
        three.notServingReason = "state_differs";
        assertThat(severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void aFenceIsCriticalEvenIfTheLeaderDoesNotAnswer() {
        one.alarms = two.alarms = three.alarms = List.of(new Alarm("corrupt_alarm", "fenced", "use the copy", null, null));
        assertThat(newest().causes()).extracting(Cause::next).containsExactly("use the copy");
        assertThat(severity()).isEqualTo(Severity.CRITICAL);
        assertThat(severity(List.of(silent(1, FailureKind.UNREACHABLE)), two, three)).isEqualTo(Severity.CRITICAL);
    }
}
