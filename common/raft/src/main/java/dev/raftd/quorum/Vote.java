package dev.raftd.quorum;

/// A voter's response.
public enum Vote {
    /// No response yet.
    MISSING,
    GRANTED,
    REJECTED
}
