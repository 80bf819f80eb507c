package dev.raftd.server.lifecycle.restore;

/// The store of a running cluster at an applied index.
///
/// @param bytes the size of the store
public record ClusterPosition(long index, long revision, long hash, long bytes) {}
