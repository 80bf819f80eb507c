package dev.raftd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.PlannedFault;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimOptions;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Shrinking relies on this: omitting one fault does not change the others.
class ShrinkerTest {
    private static List<PlannedFault> plan(SimOptions options) {
        SeededRandom random = new SeededRandom(11);
        return RunParameters.draw(random, options).plan(random, options);
    }

    @Test
    void omittingAFaultDoesNotChangeTheOthers() {
        List<PlannedFault> all = plan(SimOptions.DEFAULT);
        assertThat(all).hasSizeGreaterThan(10);
        Set<Integer> some = new TreeSet<>(List.of(all.get(1).number(), all.get(5).number()));
        assertThat(plan(SimOptions.DEFAULT.withFaults(some))).containsExactly(all.get(1), all.get(5));
    }

    @Test
    void omittingAKindOfFaultDoesNotChangeTheOthers() {
        List<PlannedFault> all = plan(SimOptions.DEFAULT);
        FaultKind kind = all.getFirst().kind();
        assertThat(plan(SimOptions.DEFAULT.without(kind))).isEqualTo(all.stream().filter(f -> f.kind() != kind).toList()).isNotEqualTo(all);
    }

    @Test
    void aShorterRunHasTheSameFaultsUpToItsEnd() {
        List<PlannedFault> all = plan(SimOptions.DEFAULT);
        List<PlannedFault> shorter = plan(SimOptions.DEFAULT.withFaultMillis(5_000));
        assertThat(shorter).isNotEmpty().isEqualTo(all.subList(0, shorter.size())).isNotEqualTo(all);
    }

    @Test
    void aRunWithoutViolationIsNotShrunk() {
        assertThat(Shrinker.shrink(1, SimOptions.DEFAULT, Rule.READ.name(), () -> true)).isEqualTo(SimOptions.DEFAULT);
    }
}
