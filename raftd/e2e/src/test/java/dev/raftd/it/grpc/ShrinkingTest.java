package dev.raftd.it.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.grpc.Comparison.Difference;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ShrinkingTest {
    private final List<Step> steps = StepGenerator.sequence(1, 500);
    private final List<Step> needed = List.of(steps.get(17), steps.get(230), steps.get(411));

    /// The servers differ as soon as the three needed steps have been played.
    private @Nullable Difference play(List<Step> sequence) {
        int found = 0;
        for (int i = 0; i < sequence.size(); i++) {
            found += sequence.get(i) == needed.get(found) ? 1 : 0;
            if (found == needed.size()) {
                return new Difference(sequence.subList(0, i + 1).stream().map(Step::toString).toList(), "one", "other");
            }
        }
        return null;
    }

    @Test
    void onlyTheNeededStepsRemain() throws InterruptedException {
        Difference shortest = Shrinking.shrink(this::play, steps.subList(0, 412), play(steps));
        assertThat(shortest.steps()).isEqualTo(needed.stream().map(Step::toString).toList());
    }

    @Test
    void aDifferenceAtAnotherStepDoesNotReplaceOneThatDoesNotRecur() throws InterruptedException {
        Difference once = new Difference(steps.stream().map(Step::toString).toList(), "permitted", "denied");
        Step login = steps.get(3);
        Shrinking.SequencePlayer differsWithoutLogin = fewer -> fewer.stream().anyMatch(step -> step == login) ? null : play(fewer);
        assertThat(Shrinking.shrink(differsWithoutLogin, steps, once)).isSameAs(once);
    }
}
