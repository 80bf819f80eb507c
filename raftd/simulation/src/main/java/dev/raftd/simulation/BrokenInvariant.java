package dev.raftd.simulation;

/// Ends a run from within a scenario's script or one of its checks.
final class BrokenInvariant extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final String invariant;

    BrokenInvariant(String invariant, String detail) {
        super(detail);
        this.invariant = invariant;
    }

    static void check(boolean holds, String invariant, String detail) {
        if (!holds) {
            throw new BrokenInvariant(invariant, detail);
        }
    }
}
