package dev.raftd.raft;

/// The result of sending a snapshot.
public enum SnapshotStatus {
    FINISH,
    FAILURE
}
