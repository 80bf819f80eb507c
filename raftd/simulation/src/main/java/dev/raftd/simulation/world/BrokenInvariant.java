package dev.raftd.simulation.world;

/// Ends a run from within a scenario's script or one of its checks.
public final class BrokenInvariant extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final String invariant;

    public BrokenInvariant(String invariant, String detail) {
        super(detail);
        this.invariant = invariant;
    }

    public static void check(boolean holds, String invariant, String detail) {
        if (!holds) {
            throw new BrokenInvariant(invariant, detail);
        }
    }
}
