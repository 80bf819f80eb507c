package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.WaitingReads;
import dev.raftd.api.Evidence.WaitingRequests;
import dev.raftd.why.Why.WhyQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Reads that wait.
class ReadQuestionTest extends ThreeMembers {
    @Test
    void aReadIndexRequestIsLateAfterTwoTicks() {
        three.waiting = new WaitingRequests(0, 0, new WaitingReads(1, 0, 1, 200, 0, 0));
        assertThat(why(new WhyQuestion.AboutReads(), List.of(), one, two, three).healthy()).isTrue();
        three.waiting = new WaitingRequests(0, 0, new WaitingReads(1, 0, 1, 201, 0, 0));
        assertThat(why(new WhyQuestion.AboutReads(), List.of(), one, two, three).first().member()).isEqualTo(3);
    }

    @Test
    void aReadThatWaitsForAppliedEntriesIsReported() {
        three.applied = 100;
        three.waiting = new WaitingRequests(0, 0, new WaitingReads(1, 0, 0, -1, 1, 120));
        assertThat(why(new WhyQuestion.AboutReads(), List.of(), one, two, three).first().code()).isEqualTo(CauseCode.READ_WAITS_FOR_APPLY);
    }
}
