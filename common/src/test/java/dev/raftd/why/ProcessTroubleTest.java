package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.Evidence.Lag;
import dev.raftd.api.Evidence.Loop;
import dev.raftd.api.Evidence.Shortage;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessTroubleTest {
    private final EvidenceBuilder one = new EvidenceBuilder(1);
    private final EvidenceBuilder two = new EvidenceBuilder(2);
    private final EvidenceBuilder three = new EvidenceBuilder(3);

    private Diagnosis newest() {
        return Why.diagnose(new ClusterEvidence(List.of(one.evidence(), two.evidence(), three.evidence()), List.of()),
                new WhyQuestion.Newest());
    }

    @Test
    void membersThatLackCpuOrMemoryAreRankedByTheirLongestStall() {
        two.cpu = new Cpu(20, 2_500, 0, 4_000, 300, 0, 0, 90);
        three.cpu = new Cpu(20, 2_500, 0, 0, 700, 0, 0, 0);
        assertThat(newest().causes()).extracting(Cause::code, Cause::delayMillis).containsExactly(tuple(CauseCode.CPU_STARVED, 700L),
                tuple(CauseCode.MEMORY_SHORT, 300L));
    }

    @Test
    void theDelayOfACpuLimitIsEstimatedIfNoTickWasLate() {
        three.cpu = new Cpu(0, 0, 4_000, 0, 0, 0, 0, 0);
        assertThat(newest().first().delayMillis()).isEqualTo(40);
    }

    private Cause firstCauseIfThreeIsSilent() {
        SilentMember silent = new SilentMember(3, "http://client3", SilentMember.FailureKind.NO_ANSWER, "no response");
        return Why.diagnose(new ClusterEvidence(List.of(one.evidence(), two.evidence()), List.of(silent)), new WhyQuestion.Newest())
                .first();
    }

    @Test
    void theDelayOfAMemberThatIsTooSlowToAnswerIsItsLag() {
        one.match(3, 100).lags = List.of(new Lag(3, 20, 2_000, false, 3_000));
        assertThat(firstCauseIfThreeIsSilent()).extracting(Cause::code, Cause::delayMillis).containsExactly(CauseCode.CPU_STARVED, 3_000L);
        two.shortage = new Shortage("memory_short", "garbage collection took 4000 ms of the last 10 s", 2_000);
        two.link(3, "", "");
        assertThat(firstCauseIfThreeIsSilent()).extracting(Cause::code, Cause::delayMillis).containsExactly(CauseCode.MEMORY_SHORT, 3_000L);
    }

    /// A member that is catching up applies thousands of entries in one turn.
    @Test
    void aTurnIsStuckOnlyAfterAnElectionTimeout() {
        three.applied = 100;
        three.loop = new Loop(7, false, 200, 101, 0, -1);
        assertThat(newest().causes()).extracting(Cause::code).doesNotContain(CauseCode.APPLY_STUCK);
        three.loop = new Loop(7, false, 1_000, 101, 0, -1);
        assertThat(newest().first().code()).isEqualTo(CauseCode.APPLY_STUCK);
    }
}
