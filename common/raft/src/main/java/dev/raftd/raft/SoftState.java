package dev.raftd.raft;

/// Volatile state, which is not needed after a restart.
///
/// @param lead the leader's id, 0 if unknown
public record SoftState(long lead, StateType state) {}
