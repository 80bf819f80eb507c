package dev.raftd.raft;

/// The source of a node's randomized election timeouts. The core itself is deterministic.
@FunctionalInterface
public interface ElectionTimeouts {
    /// A number of ticks in `[electionTick, 2 * electionTick - 1]`. Called at each change of role or term.
    int next(int electionTick);
}
