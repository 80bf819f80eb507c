package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence.Writer;
import dev.raftd.api.Evidence;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import static org.assertj.core.api.Assertions.tuple;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks which cause is reported first. Integration tests check the evidence of running members.
class WhyTest extends ThreeMembers {
    @Test
    void aHealthyClusterHasNoCause() {
        assertThat(newest().healthy()).isTrue();
        assertThat(newest().answer()).isEqualTo("entry 120, the newest, is committed and applied everywhere");
    }

    @Test
    void theNextStepIsNeverDestructive() {
        assertThat(CauseCode.LOST_DATA.next()).contains("--dry-run");
        assertThat(CauseCode.values()).extracting(CauseCode::next).noneMatch(next -> next.contains("recover"));
    }

    @Test
    void aConnectionAlarmNamesItsMember() {
        two.alarms = List.of(new Alarm("too_many_connections", "member 2 rejects new clients", "close unused connections", null, null));
        assertThat(newest().first().code()).isEqualTo(CauseCode.ALARM);
        assertThat(newest().first().member()).isEqualTo(2);
    }

    @Test
    void aMembersOwnFaultReplacesTheGuessAboutItsNetwork() {
        one.lastHeard(3, 6_000).match(3, 110);
        assertThat(newest().first().code()).isEqualTo(CauseCode.ONE_WAY);
        three.alarms = List.of(new Alarm("entries_missing", "durable entries were lost", "replace it", null, null));
        assertThat(newest().causes()).extracting(Cause::member, Cause::sentence)
                .containsExactly(tuple(3L, "entries_missing: durable entries were lost"));
    }

    @Test
    void alarmsAreShownWithoutALeaderButAfterTheReasonForThat() {
        two.lead = 0;
        two.alarms = List.of(new Alarm("tls_reload_failed", "cannot reload", "correct the file", null, null));
        List<Cause> causes = Why.diagnose(new ClusterEvidence(List.of(two.evidence()),
                List.of(silent(1, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.REFUSED))),
                new WhyQuestion.Newest()).causes();
        assertThat(causes.getFirst().code()).isNotEqualTo(CauseCode.ALARM);
        assertThat(causes.getLast().next()).isEqualTo("correct the file");
    }

    @Test
    void anAlarmOfSeveralMembersIsOneCause() {
        one.alarms = two.alarms = three.alarms = List.of(new Alarm("store_full", "the store is full", "delete keys", null, null));
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.STORE_FULL);
        assertThat(newest().first().next()).isEqualTo("delete keys");
    }

    @Test
    void theCauseWithTheLongestDelayIsReportedFirst() {
        one.committed = two.committed = three.committed = 100;
        one.match(2, 110).match(3, 110);
        one.connectMillis = 100;
        one.link(2, "", "");
        three.stable = 110;
        three.slowSyncMillis = 900;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.DISK_STALLED, CauseCode.SLOW_NETWORK);
        three.slowSyncMillis = 300;
        one.connectMillis = 400;
        one.link(2, "", "");
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.SLOW_NETWORK, CauseCode.LOG_WRITER_QUEUE);
    }

    @Test
    void withoutEvidenceThereIsNoDiagnosis() {
        assertThatThrownBy(() -> Why.diagnose(new ClusterEvidence(List.of(), List.of()), new WhyQuestion.Newest()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aMemberWhoseTimingDoesNotFitTheOthersIsReported() {
        three.tickMillis = 500;
        assertThat(newest().healthy()).as("two heartbeats fit into the others' election timeout").isTrue();
        three.tickMillis = 501;
        assertThat(newest().causes()).extracting(Cause::code, Cause::member).containsExactly(tuple(CauseCode.TIMING_DIFFERS, 3L));
        assertThat(newest().first().sentence()).contains("heartbeat interval is too long");
        three.tickMillis = 10;
        assertThat(newest().causes()).extracting(Cause::code, Cause::member).containsExactly(tuple(CauseCode.TIMING_DIFFERS, 3L));
        assertThat(newest().first().sentence()).contains("election timeout is too short");
        assertThat(newest().first().evidence()).contains("member 3: --heartbeat 10ms --election 100ms");
        assertThat(why(new WhyQuestion.Newest(), List.of(), one, three).causes()).as("one against one")
                .filteredOn(cause -> cause.code() == CauseCode.TIMING_DIFFERS).extracting(Cause::member).containsExactly(0L);
    }

    @Test
    void aSilentClientPortComesAfterOtherProblems() {
        two.writer = new Writer(false, 1 << 20, 0, 0, new Evidence.RecentSyncs(3, 3, 0), null);
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.NO_ANSWER)), one, two);
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.DISK_FULL, CauseCode.CLIENT_PORT_SILENT);
    }

    @Test
    void aSlowVoterComesBeforeAMissingLearner() {
        one.learners = two.learners = three.learners = List.of(4L);
        one.match(4, 0).steadySyncMillis = 400;
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(4, SilentMember.FailureKind.REFUSED)), one, two, three);
        assertThat(diagnosis.causes()).extracting(Cause::code).containsExactly(CauseCode.LOG_WRITER_QUEUE, CauseCode.UNREACHABLE);
    }

    @Test
    void aMemberThatCatchesUpComesAfterProblemsThatLast() {
        one.match(3, 10);
        three.last = three.applied = 10;
        one.steadySyncMillis = 400;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.LOG_WRITER_QUEUE, CauseCode.BEHIND);
        one.steadySyncMillis = 0;
        three.starts = 8;
        three.uptimeMillis = 4_000;
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.CRASH_LOOP, CauseCode.BEHIND);
    }

    @Test
    void aFullStoreComesBeforeAFailureThatTheClusterTolerates() {
        one.alarms = List.of(new Alarm("store_full", "the store is full", "delete keys", null, null));
        one.link(3, "connection_refused", "").match(3, 100).lastHeard(3, 60_000);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, SilentMember.FailureKind.REFUSED)), one, two).causes())
                .extracting(Cause::code).containsExactly(CauseCode.STORE_FULL, CauseCode.UNREACHABLE);
    }

    /// The missing voters may be paused, and the voter with the newest log is running if it rejects votes.
    @Test
    void causesThatMayConcernRunningMembersDoNotSimplyAdviseAStart() {
        assertThat(List.of(CauseCode.QUORUM_LOST, CauseCode.LOG_TOO_OLD, CauseCode.JOINT_CONFIGURATION)).extracting(CauseCode::next)
                .noneMatch(next -> next.startsWith("start"));
    }

    @Test
    void aSlowVoterComesBeforeOneThatWasStoppedOnPurpose() {
        one.shortage = new Evidence.Shortage("cpu_starved", "its limit stopped it for 9 s", 1_000);
        one.link(3, "", "").match(3, 100).shortage = null;
        one.exit = new Evidence.Exit(0, "stopped", "it received a signal to stop", 6_000);
        one.link(2, "connection_refused", "").match(2, 100).lastHeard(2, 9_000);
        one.committed = one.applied = 100;
        List<SilentMember> silent = List.of(silent(2, SilentMember.FailureKind.REFUSED), silent(3, SilentMember.FailureKind.NO_ANSWER));
        assertThat(why(new WhyQuestion.Newest(), silent, one).causes()).extracting(Cause::code)
                .startsWith(CauseCode.CPU_STARVED, CauseCode.EXITED);
        one.lead = 0;
        assertThat(why(new WhyQuestion.Newest(), silent, one).causes()).extracting(Cause::code).as("without a leader")
                .containsExactly(CauseCode.CPU_STARVED, CauseCode.EXITED);
        one.exit = new Evidence.Exit(74, "io", "a sync failed", 6_000);
        one.link(2, "connection_refused", "");
        assertThat(why(new WhyQuestion.Newest(), silent, one).first().code()).as("a failure").isEqualTo(CauseCode.EXITED);
    }
}
