package dev.raftd.simulation.world;

import java.util.Locale;

/// One planned fault with its own random seed, so that omitting another fault does not change this one.
///
/// @param number position in the plan
/// @param seed   seed for all random decisions of this fault
public record PlannedFault(int number, long atNanos, FaultKind kind, long durationNanos, long seed) {
    public SeededRandom random() {
        return new SeededRandom(seed);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "#%d %s at %d ms for %d ms", number, kind, atNanos / 1_000_000, durationNanos / 1_000_000);
    }
}
