package dev.raftd.raftpb;

/// A single change within a [ConfChangeV2]. Ignored if the node id is 0.
public record ConfChangeSingle(ConfChangeType type, long nodeId) {}
