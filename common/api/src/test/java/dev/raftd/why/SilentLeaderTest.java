package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Leaders that do not answer raftctl.
class SilentLeaderTest extends ThreeMembers {
    @Test
    void aLeaderThatOnlyFollowersReachIsStillTheLeader() {
        Diagnosis diagnosis = why(new WhyQuestion.AboutEntry(EvidenceBuilder.LAST),
                List.of(silent(1, SilentMember.FailureKind.UNREACHABLE)), two,
                three);
        assertThat(diagnosis.answer())
                .isEqualTo(
                        "member 1 leads, as members 2 and 3 report, but does not answer at http://client1; entry 120 is already committed");
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
        assertThat(diagnosis.first().member()).isEqualTo(1);
        assertThat(diagnosis.first().evidence()).first().isEqualTo("request to http://client1: no response");
        assertThat(diagnosis.causes()).hasSize(1);
    }

    @Test
    void aLeaderThatClientsDoNotReachIsReported() {
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.UNREACHABLE)), one, two, three);
        assertThat(diagnosis.answer()).isEqualTo("entry 120, the newest, is committed and applied everywhere");
        assertThat(diagnosis.causes()).extracting(Cause::sentence)
                .containsExactly("member 1 is running, but does not answer at http://client1");
    }

    @Test
    void followersWithoutMessagesToEachOtherAreNotReportedAsPartitioned() {
        two.heard.removeIf(h -> h.peer() == 3);
        three.heard.removeIf(h -> h.peer() == 2);
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.UNREACHABLE)), two, three);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.CLIENT_PORT_SILENT);
    }

    @Test
    void aSlowNetworkExplainsASilentLeader() {
        two.connectMillis = 240;
        two.link(1, "", "");
        Diagnosis diagnosis = why(new WhyQuestion.Newest(), List.of(silent(1, SilentMember.FailureKind.NO_ANSWER)), two, three);
        assertThat(diagnosis.first().code()).isEqualTo(CauseCode.SLOW_NETWORK);
        assertThat(diagnosis.first().member()).isEqualTo(1);
    }

    @Test
    void aSilentLeaderWhoseHeartbeatsArriveInBurstsLacksCpu() {
        List<SilentMember> silent = List.of(silent(1, SilentMember.FailureKind.NO_ANSWER));
        two.gaps = 5;
        two.link(1, "", "");
        assertThat(why(new WhyQuestion.Newest(), silent, two, three).first().code()).isEqualTo(CauseCode.CPU_STARVED);
        two.tickMillis = three.tickMillis = 250;
        assertThat(why(new WhyQuestion.Newest(), silent, two, three).first().code()).as("gaps are normal with this heartbeat interval")
                .isEqualTo(CauseCode.CLIENT_PORT_SILENT);
    }

    @Test
    void aSilentLeaderDoesNotHideAFollowerThatIsDown() {
        two.link(3, "connection_refused", "").lastHeard(3, 60_000);
        List<SilentMember> silent = List.of(silent(1, SilentMember.FailureKind.UNREACHABLE), silent(3, SilentMember.FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), silent, two).causes()).extracting(Cause::code).containsExactly(CauseCode.UNREACHABLE,
                CauseCode.CLIENT_PORT_SILENT);
    }
}
