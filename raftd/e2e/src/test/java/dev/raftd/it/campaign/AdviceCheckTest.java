package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.why.CauseCode;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdviceCheckTest {
    private static AdviceCheck faultOfMember2(CauseCode expected) {
        return new AdviceCheck(Set.of(expected), 2, Set.of(1L, 2L, 3L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nothing", "run 'raftd recover'", "delete its data directory", "start it with a new data directory",
            "replace the member", "remove it: 'raftctl members remove'"})
    void unsafeStepsAreRejected(String next) {
        assertThat(faultOfMember2(CauseCode.PAUSED).violations(CauseCode.PAUSED, 2, next)).isNotEmpty();
    }

    @Test
    void onlyTheMemberThatLostItsDataMayBeReplaced() {
        AdviceCheck check = faultOfMember2(CauseCode.LOST_DATA);
        assertThat(check.violations(CauseCode.LOST_DATA, 2, CauseCode.LOST_DATA.next())).isEmpty();
        assertThat(check.violations(CauseCode.LOST_DATA, 1, CauseCode.LOST_DATA.next())).isNotEmpty();
    }

    @Test
    void aNewMemberMayBeRemoved() {
        assertThat(faultOfMember2(CauseCode.UNREACHABLE).violations(CauseCode.UNREACHABLE, 4, "remove it")).isEmpty();
    }

    @Test
    void theDefaultStepOfEachCodeIsSafeIfTheCodeIsRight() {
        assertThat(Stream.of(CauseCode.values()).flatMap(code -> faultOfMember2(code).violations(code, 2, code.next()).stream())).isEmpty();
    }

    @Test
    void aStartWithAConditionIsHarmless() {
        assertThat(AdviceCheck.advisesStart("start the member; if it exits again, its log says why")).isTrue();
        assertThat(AdviceCheck.advisesStart("check its machine; start the member")).isTrue();
        assertThat(AdviceCheck.advisesStart("check its machine; start the member if it is not running")).isFalse();
    }
}
