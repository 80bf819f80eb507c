package dev.raftd.simulation;

import dev.raftd.simulation.scenarios.Simulation;
import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.PlannedFault;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Searches for a smaller run with the same violation: fewer kinds of faults, fewer faults, a smaller cluster. Omitting a fault does not
/// change the others, so the faults that remain are the cause of the violation.
public final class Shrinker {
    private final long seed;
    private final String invariant;
    private final BooleanSupplier keepRunning;
    private SimOptions best;

    private Shrinker(long seed, SimOptions options, String invariant, BooleanSupplier keepRunning) {
        this.seed = seed;
        this.invariant = invariant;
        this.keepRunning = keepRunning;
        best = options;
    }

    /// Returns the options of the smallest run that violates the same invariant, or the original options if there is no smaller one. The
    /// search stops when `keepRunning` returns false.
    ///
    /// @param options the options with which the seed violates the invariant
    public static SimOptions shrink(long seed, SimOptions options, String invariant, BooleanSupplier keepRunning) {
        Shrinker shrinker = new Shrinker(seed, options.withTrace(false), invariant, keepRunning);
        shrinker.run();
        return shrinker.best;
    }

    private void run() {
        Violation violation = violation(best);
        if (violation == null) {
            return;
        }
        shrinkCluster();
        omitKinds();
        omitFaults(faultsBeforeViolation());
        shrinkCluster();
    }

    private @Nullable Violation violation(SimOptions options) {
        Violation found = Simulation.run(seed, options).violation();
        return found != null && found.invariant().equals(invariant) ? found : null;
    }

    private boolean tryCandidate(SimOptions smaller) {
        if (!keepRunning.getAsBoolean() || violation(smaller) == null) {
            return false;
        }
        best = smaller;
        return true;
    }

    private void shrinkCluster() {
        RunParameters parameters = RunParameters.draw(new SeededRandom(seed), best);
        for (int members = 1; members < parameters.members(); members++) {
            if (tryCandidate(best.withSizes(members, best.clientsMax()))) {
                break;
            }
        }
        for (int clients = 1; clients < parameters.workload().clients(); clients *= 2) {
            if (tryCandidate(best.withSizes(best.membersMax(), clients))) {
                break;
            }
        }
    }

    private void omitKinds() {
        for (FaultKind kind : FaultKind.values()) {
            if (RunParameters.draw(new SeededRandom(seed), best).has(kind)) {
                tryCandidate(best.without(kind));
            }
        }
    }

    /// The faults planned before the violation.
    private List<Integer> faultsBeforeViolation() {
        SeededRandom random = new SeededRandom(seed);
        List<PlannedFault> plan = RunParameters.draw(random, best).plan(random, best);
        Violation violation = violation(best);
        long end = violation == null ? Long.MAX_VALUE : violation.nanos();
        return plan.stream().filter(f -> f.atNanos() <= end).map(PlannedFault::number).toList();
    }

    /// Omits halves, quarters, eighths … of the faults while the violation still occurs.
    private void omitFaults(List<Integer> needed) {
        List<Integer> remaining = new ArrayList<>(needed);
        tryCandidate(best.withFaults(new TreeSet<>(remaining)));
        for (int size = Math.max(1, remaining.size() / 2); size >= 1; size = size == 1 ? 0 : size / 2) {
            for (int from = 0; from < remaining.size();) {
                int to = Math.min(remaining.size(), from + size);
                Set<Integer> fewer = new TreeSet<>(remaining);
                remaining.subList(from, to).forEach(fewer::remove);
                if (tryCandidate(best.withFaults(fewer))) {
                    remaining = new ArrayList<>(fewer);
                } else {
                    from = to;
                }
            }
        }
    }
}
