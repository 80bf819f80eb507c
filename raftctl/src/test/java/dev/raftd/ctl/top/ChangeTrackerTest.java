package dev.raftd.ctl.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.StatusPoller.Poll;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeTrackerTest {
    private static final long SECOND = 1_000_000_000L;

    private final ChangeTracker tracker = new ChangeTracker();

    private static StatusResponse counted(long applied) {
        return SampleFrames.status(2, "StateFollower", SampleFrames.log(1, 0, applied, applied, applied, applied),
                SampleFrames.activity(applied, applied, applied, applied, 1), List.of());
    }

    private MemberRow poll(long seconds, Poll.PolledMember answer) {
        return tracker.add(new Poll(seconds * SECOND, List.of(answer))).rows().getFirst();
    }

    @Test
    void firstAnswerHasNoRates() {
        assertThat(poll(1, Poll.PolledMember.of(counted(100))).rates()).isNull();
        assertThat(poll(3, Poll.PolledMember.of(counted(300))).rates()).extracting(Rates::applied).isEqualTo(100.0);
    }

    @Test
    void countsTimeSinceTheFirstFailedPoll() {
        poll(1, Poll.PolledMember.of(counted(100)));
        assertThat(poll(5, Poll.PolledMember.unreachable(2, "refused")).unreachableSeconds()).isZero();
        assertThat(poll(8, Poll.PolledMember.unreachable(2, "timed out"))).extracting(MemberRow::unreachableSeconds, MemberRow::reason)
                .containsExactly(3L,
                        "timed out");
        poll(9, Poll.PolledMember.of(counted(200)));
        assertThat(poll(20, Poll.PolledMember.unreachable(2, "refused")).unreachableSeconds()).isZero();
    }

    @Test
    void memberThatReturnsHasRatesFromItsSecondAnswer() {
        poll(1, Poll.PolledMember.of(counted(100)));
        poll(2, Poll.PolledMember.unreachable(2, "refused"));
        assertThat(poll(3, Poll.PolledMember.of(counted(400))).rates()).isNull();
        assertThat(poll(4, Poll.PolledMember.of(counted(410))).rates()).extracting(Rates::applied).isEqualTo(10.0);
    }

    @Test
    void forgetsRemovedMembers() {
        poll(1, Poll.PolledMember.of(counted(100)));
        assertThat(tracker.add(new Poll(2 * SECOND, List.of())).rows()).isEmpty();
        assertThat(poll(3, Poll.PolledMember.of(counted(400))).rates()).isNull();
    }

    @Test
    void outageThatBeganBeforeTheFirstPollHasNoDuration() {
        poll(1, Poll.PolledMember.unreachable(2, "refused"));
        assertThat(CellText.unreachable(poll(2, Poll.PolledMember.unreachable(2, "refused")))).isEqualTo("unreachable: refused");
    }
}
