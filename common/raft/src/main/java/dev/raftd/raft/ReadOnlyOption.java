package dev.raftd.raft;

/// How a leader confirms its leadership before it answers a read (thesis, section 6.4).
public enum ReadOnlyOption {
    /// Exchanges a round of heartbeats with a quorum.
    SAFE,
    /// Uses the leader lease that CheckQuorum provides. Saves the round trip, but relies on bounded clock drift.
    LEASE_BASED
}
