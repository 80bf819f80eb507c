package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.Evidence.Descriptors;
import dev.raftd.api.Evidence.DescriptorsReport;
import dev.raftd.api.Evidence.PathEvidence;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

class DescriptorTroubleTest extends ThreeMembers {
    private static PathEvidence report(long open, long agoMillis) {
        return new PathEvidence(1, 0, null, new DescriptorsReport(new Descriptors(open, 1_024), agoMillis));
    }

    private Cause firstWithoutThree(FailureKind how) {
        return why(new WhyQuestion.Newest(), List.of(silent(3, how)), one, two).first();
    }

    @Test
    void aMemberThatStillAnswersReportsItsOwnShortage() {
        three.cpu = new Cpu(0, 0, 0, 0, 0, 0, 0, 0, new Descriptors(1_000, 1_024));
        assertThat(newest().healthy()).isTrue();
        three.cpu = new Cpu(0, 0, 0, 0, 0, 0, 0, 0, new Descriptors(1_022, 1_024));
        assertThat(newest().first().sentence())
                .isEqualTo("member 3 is out of file descriptors: 1022 file descriptors are open, and the limit is 1024");
        assertThat(newest().first().next()).contains("open-file limit");
    }

    @Test
    void thePeersReportTheShortageOfASilentFollower() {
        one.path(3, report(100, 500));
        assertThat(firstWithoutThree(FailureKind.NO_ANSWER).code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
        one.path(3, report(1_024, 500));
        assertThat(firstWithoutThree(FailureKind.NO_ANSWER).code()).isEqualTo(CauseCode.DESCRIPTORS_SHORT);
        two.path(3, report(100, 100));
        assertThat(firstWithoutThree(FailureKind.NO_ANSWER).code()).as("after a newer report").isEqualTo(CauseCode.CLIENT_PORT_SILENT);
    }

    @Test
    void theFollowersReportTheShortageOfASilentLeader() {
        two.path(1, report(1_024, 500));
        Cause cause = why(new WhyQuestion.Newest(), List.of(silent(1, FailureKind.NO_ANSWER)), two, three).first();
        assertThat(cause.code()).isEqualTo(CauseCode.DESCRIPTORS_SHORT);
        assertThat(cause.member()).isEqualTo(1);
    }

    @Test
    void aShortageExplainsAnExitOnlyIfItCameJustBefore() {
        one.link(3, "connection_refused", "").lastHeard(3, 9_000).path(3, report(1_024, 9_100));
        Cause cause = firstWithoutThree(FailureKind.REFUSED);
        assertThat(cause.code()).isEqualTo(CauseCode.EXITED);
        assertThat(cause.sentence()).contains("ran out of file descriptors");
        assertThat(cause.next()).contains("open-file limit");
        one.path(3, report(1_024, 60_000));
        assertThat(firstWithoutThree(FailureKind.REFUSED).code()).isEqualTo(CauseCode.UNREACHABLE);
    }
}
