package dev.raftd;

/// A broken invariant: a bug, or a disk or peer that violated its contract. The state can no longer be trusted, so the member halts.
public final class InvariantError extends Error {
    private static final long serialVersionUID = 1L;

    public InvariantError(String message) {
        super(message);
    }
}
