package dev.raftd.simulation.check;

/// The result of a check.
public sealed interface CheckResult {
    record Consistent() implements CheckResult {}

    /// @param explanation the operations that contradict each other, for display; several lines
    record Illegal(String explanation) implements CheckResult {}

    /// The search gave up. This proves nothing, so it does not count as a pass.
    record Undecided(String reason) implements CheckResult {}

    CheckResult OK = new Consistent();
}
