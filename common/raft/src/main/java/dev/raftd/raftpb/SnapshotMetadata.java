package dev.raftd.raftpb;

/// The log position that a [Snapshot] covers, and the configuration at that position.
public record SnapshotMetadata(ConfState confState, long index, long term) {
    public static final SnapshotMetadata EMPTY = new SnapshotMetadata(ConfState.EMPTY, 0, 0);
}
