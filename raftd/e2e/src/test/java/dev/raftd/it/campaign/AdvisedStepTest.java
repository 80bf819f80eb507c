package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.why.CauseCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AdvisedStepTest {
    /// The advice for these causes depends on the evidence, or is in the causes below them.
    private static final Set<CauseCode> WITHOUT_FIXED_ADVICE = Set.of(CauseCode.QUORUM_LOST, CauseCode.EXITED, CauseCode.UNREACHABLE,
            CauseCode.PEERS_DIFFER, CauseCode.ALARM);
    /// Only special cases of a cause advise these steps, or a second cause does.
    private static final Set<AdvisedStep> SPECIAL = Set.of(AdvisedStep.START_AGAIN, AdvisedStep.REMOVE_NEW_MEMBER,
            AdvisedStep.CORRECT_ENDPOINTS, AdvisedStep.DISARM_ALARM, AdvisedStep.ADD_BANDWIDTH, AdvisedStep.CHECK_PROXY);

    @Test
    void everyFaultHasAStepUnlessItIsTolerated() {
        assertThat(OperatorFaults.all()).allSatisfy(fault -> {
            assertThat(fault.advice().isEmpty()).as("has no step").isEqualTo(fault.expected().contains(CauseCode.NOTHING_WAITS));
            assertThat(fault.byCause().keySet()).isSubsetOf(fault.expected());
        });
    }

    /// A real cluster rarely reports some of the accepted causes, so a mismatch would fail only a few runs.
    @Test
    void theDefaultAdviceOfEachAcceptedCauseContainsTheSteps() {
        assertThat(OperatorFaults.all()).allSatisfy(fault -> fault.expected().stream().filter(code -> !WITHOUT_FIXED_ADVICE.contains(code))
                .forEach(code -> fault.adviceFor(code).stream().filter(step -> !SPECIAL.contains(step))
                        .forEach(step -> step.requireAdvised(fault.name(), List.of(code.next())))));
    }

    @Test
    void adviceAboutTheDiskDoesNotRepairTheNetwork() {
        List<String> advice = List.of(CauseCode.DISK_STALLED.next(), CauseCode.DISK_FULL.next());
        assertThatThrownBy(() -> AdvisedStep.REPAIR_NETWORK.requireAdvised("a cable is cut", advice)).isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("a cable is cut", "REPAIR_NETWORK", advice.getFirst(), advice.getLast());
    }
}
