package dev.raftd.simulation.mutant;

import dev.raftd.simulation.scenarios.Simulation;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.SimulationResult.Violation;
import java.util.Set;
import java.util.function.LongFunction;

/// Runs a seed with the classes of its own class loader. Its interface uses only JDK types, which all class loaders share.
public final class SeedRunner implements LongFunction<String> {
    /// A cluster that does not serve in time proves no specific bug.
    private static final String INCONCLUSIVE = "LIVENESS";

    private final SimOptions options;

    /// @param focus kinds of faults, separated by spaces, see [SimOptions#withFocus]; empty for any
    public SeedRunner(String focus) {
        options = focus.isEmpty() ? SimOptions.DEFAULT : SimOptions.DEFAULT.withFocus(Set.of(focus.split(" ")));
    }

    /// The number of steps, the violated invariant and the details, separated by spaces; empty if no bug was found.
    @Override
    public String apply(long seed) {
        SimulationResult outcome = Simulation.run(seed, options);
        Violation found = outcome.violation();
        return found == null || found.invariant().equals(INCONCLUSIVE)
                ? ""
                : outcome.steps() + " " + found.invariant() + " " + found.detail();
    }
}
