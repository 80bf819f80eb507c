package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.Cpu;
import dev.raftd.why.ClusterEvidence.SilentMember.FailureKind;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeadlineTest extends ThreeMembers {
    @Test
    void aHealthyClusterIsWell() {
        assertThat(newest().headline()).isEqualTo("everything is well");
    }

    @Test
    void oneDeadMemberOfThreeLeavesNoReserve() {
        one.link(3, "connection_refused", "").lastHeard(3, 9_000);
        two.link(3, "connection_refused", "");
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, FailureKind.REFUSED)), one, two).headline())
                .isEqualTo("member 3 is down: one more failure stops writes");
    }

    @Test
    void aMemberThatIsCutOffIsNotCalledDown() {
        one.link(3, "no_answer", "").lastHeard(3, 9_000);
        assertThat(why(new WhyQuestion.Newest(), List.of(silent(3, FailureKind.UNREACHABLE)), one, two).headline())
                .isEqualTo("member 3 has been unreachable for 9 s; one more failure stops writes");
    }

    @Test
    void aSlowMemberStillCounts() {
        three.cpu = new Cpu(0, 0, 4_000, 0, 0, 0, 0, 0, null);
        assertThat(newest().headline()).isEqualTo(newest().first().sentence());
    }

    @Test
    void aLostMajorityIsNamed() {
        one.link(2, "connection_refused", "").lastHeard(2, 9_000).link(3, "connection_refused", "").lastHeard(3, 9_000);
        List<ClusterEvidence.SilentMember> silent = List.of(silent(2, FailureKind.REFUSED), silent(3, FailureKind.REFUSED));
        assertThat(why(new WhyQuestion.Newest(), silent, one).headline()).endsWith("writes have stopped");
        one.lead = 0;
        assertThat(why(new WhyQuestion.Newest(), silent, one).headline()).startsWith("too few voters").endsWith("no leader is known");
    }
}
