package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.ValueReads;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SlowReadsTest extends ThreeMembers {
    @Test
    void aReadThatDoesNotReturnIsReportedForWritesAndReads() {
        two.valueReads = new ValueReads(0, 0, 0, 1, 2_500);
        assertThat(newest().causes()).extracting(Cause::code, Cause::member).containsExactly(tuple(CauseCode.SLOW_READS, 2L));
        assertThat(newest().first().sentence()).isEqualTo("member 2 has been waiting for 2.5 s to read a value from its disk");
        assertThat(why(new WhyQuestion.AboutReads(), List.of(), one, two, three).first()).isEqualTo(newest().first());
    }

    @Test
    void manySlowReadsAreReported() {
        one.valueReads = new ValueReads(1_000, 500, 4_000, 0, 0);
        assertThat(newest().first().sentence()).isEqualTo("member 1 reads values slowly: those from its disk take 8 ms each");
    }

    @Test
    void aScanThatOftenLosesItsProcessorIsHealthy() {
        one.valueReads = new ValueReads(100_000, 800, 7_000, 1, 300);
        assertThat(newest().healthy()).isTrue();
    }

    @Test
    void aFewReadsFromAColdCacheAreHealthy() {
        one.valueReads = new ValueReads(50, 50, 400, 0, 0);
        assertThat(newest().healthy()).isTrue();
    }

    @Test
    void aPauseOfTheProcessExplainsItsSlowReads() {
        two.cpu = new Evidence.Cpu(1, 3_000, 0, 0, 3_000, 0, 0, 10, null);
        two.valueReads = new ValueReads(3, 3, 9_100, 1, 3_100);
        assertThat(newest().causes()).extracting(Cause::code).doesNotContain(CauseCode.SLOW_READS);
    }

    @Test
    void aLackOfProcessorTimeExplainsSlowReads() {
        two.cpu = new Evidence.Cpu(0, 0, 8_000, 0, 0, 0, 0, 10, null);
        two.valueReads = new ValueReads(100, 50, 4_000, 0, 0);
        assertThat(newest().causes()).extracting(Cause::code).containsExactly(CauseCode.CPU_STARVED);
    }

    @Test
    void aReadThatBlocksAnEntryIsNamedInsteadOfTheEntry() {
        one.loopAnswers = false;
        one.loop = new Evidence.Loop(5, false, 3_000, 121, 0, -1);
        one.valueReads = new ValueReads(0, 0, 0, 1, 3_000);
        assertThat(newest().first().code()).isEqualTo(CauseCode.SLOW_READS);
        assertThat(newest().first().sentence()).endsWith("and has been applying entry 121 for 3 s");
    }
}
