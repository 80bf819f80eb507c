package dev.raftd.simulation.world;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of a run.
///
/// @param violation    null if there was none
/// @param steps        number of events
/// @param virtualNanos elapsed virtual time
/// @param hash         hash of all events; runs with equal hashes are identical
/// @param coverage     how often each situation occurred
public record SimulationResult(long seed, @Nullable Violation violation, long steps, long virtualNanos, long hash,
        Map<String, Long> coverage) {
    public SimulationResult {
        coverage = Map.copyOf(coverage);
    }

    /// A violated invariant.
    ///
    /// @param invariant  its name in [Rule]
    /// @param detail     a sentence with the observed values
    /// @param nanos      virtual time of the violation
    /// @param lastEvents the last events of each member, if they were traced
    /// @param lastSteps  the same in brief, and the last faults
    public record Violation(String invariant, String detail, long nanos, List<String> lastEvents, List<LastSteps> lastSteps) {
        public Violation(String invariant, String detail, long nanos, List<String> lastEvents) {
            this(invariant, detail, nanos, lastEvents, List.of());
        }

        public Violation {
            lastEvents = List.copyOf(lastEvents);
            lastSteps = List.copyOf(lastSteps);
        }
    }

    /// What a member did before a violation.
    ///
    /// @param member its name in the violation's detail; empty for the injected faults
    /// @param state  its role and indexes at the violation
    /// @param steps  oldest first
    public record LastSteps(String member, String state, List<TracedStep> steps) {
        public LastSteps {
            steps = List.copyOf(steps);
        }
    }

    /// @param nanos when the step last occurred
    /// @param times how often it has occurred among the last steps
    public record TracedStep(long nanos, String text, int times) {}
}
