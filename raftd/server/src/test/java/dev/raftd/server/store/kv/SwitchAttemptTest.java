package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.store.kv.FollowCommand.AdvanceSwitch;
import dev.raftd.server.store.kv.FollowCommand.RequestSwitch;
import dev.raftd.server.store.kv.FollowState.Phase;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SwitchAttemptTest {
    private static final long REQUEST = 20;
    private static final long TERM = 3;
    private static final long REVISION = 9;
    private static final long FENCE = 0x2abc_def0_1200_0002L;

    private static SwitchAttempt at(SwitchStep step) {
        return new SwitchAttempt(REQUEST, TERM, new RequestSwitch(FENCE, false, false, 3_000), step, false, "",
                SwitchAttempt.Takeover.NONE);
    }

    /// Tries each step after each step.
    private static List<String> transitions(Phase phase, long term, long request, long revision) {
        List<String> allowed = new ArrayList<>();
        for (SwitchStep from : SwitchStep.values()) {
            for (SwitchStep to : SwitchStep.values()) {
                if (at(from).allows(new AdvanceSwitch(term, request, to, "", revision, 0), phase, REVISION)) {
                    allowed.add(from + ">" + to);
                }
            }
        }
        return allowed;
    }

    private static List<String> waysToGiveUp() {
        return List.of("CHECKING>READY", "CHECKING>REFUSED", "PAUSING>UNDOING", "UNDOING>UNDONE");
    }

    @ParameterizedTest
    @CsvSource({"STANDBY, CHECKING>PAUSING", "FORWARDING, CHECKING>PAUSING", "SWITCHING, PAUSING>DONE"})
    void onlyTheLeaderOfTheRequestMayProceed(Phase phase, String next) {
        assertThat(transitions(phase, TERM, REQUEST, REVISION)).hasSize(5).containsAll(waysToGiveUp()).contains(next);
        assertThat(transitions(phase, TERM + 1, REQUEST, REVISION)).isEqualTo(waysToGiveUp());
        assertThat(transitions(phase, TERM, REQUEST - 1, REVISION)).as("the steps of another request").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"STOPPED, 9", "PROMOTED, 9", "SWITCHED, 9", "SWITCHING, 8", "SWITCHING, 10"})
    void inAnotherPhaseOrAtAnotherRevisionItCanOnlyEnd(Phase phase, long revision) {
        assertThat(transitions(phase, TERM, REQUEST, revision)).isEqualTo(waysToGiveUp());
    }

    @ParameterizedTest
    @CsvSource({"CHECKING, true, false", "READY, false, false", "REFUSED, false, false", "PAUSING, true, false", "UNDOING, true, true",
            "UNDONE, false, true", "DONE, false, false"})
    void onlyItsOwnFencesThatCannotSucceedAreAbandoned(SwitchStep step, boolean isOpen, boolean isAbandoned) {
        SwitchAttempt attempt = at(step);
        assertThat(attempt.isOpen()).isEqualTo(isOpen);
        assertThat(attempt.hasAbandoned(FENCE)).isEqualTo(isAbandoned);
        assertThat(attempt.hasAbandoned(FENCE - 1)).as("an earlier attempt").isTrue();
        assertThat(attempt.hasAbandoned(FENCE + 1)).as("an attempt that this member has not applied yet").isFalse();
        for (long foreign : List.of(0L, 1L, -1L, FENCE - (1 << 24), FENCE + (1 << 24), FENCE | Long.MIN_VALUE)) {
            assertThat(attempt.hasAbandoned(foreign)).as("alarm %x", foreign).isFalse();
        }
    }

    @Test
    void laterFencesCountOnFromTheFirstOne() {
        SwitchAttempt first = SwitchAttempt.after(null, new RequestSwitch(FENCE | 0xff_ffff, true, false, 5), 10, TERM);
        assertThat(first.options()).isEqualTo(new RequestSwitch(FENCE - 1, true, false, 5));
        SwitchAttempt second = SwitchAttempt.after(first, new RequestSwitch(1L << 61, false, false, 3_000), REQUEST, TERM);
        assertThat(second).isEqualTo(at(SwitchStep.CHECKING));
    }
}
