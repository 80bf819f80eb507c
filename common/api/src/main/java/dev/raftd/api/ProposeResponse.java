package dev.raftd.api;

/// The entry that the leader has appended for a write. It is no acknowledgement: a later leader may overwrite the entry, and the store may
/// refuse it.
public record ProposeResponse(long index, long term) {}
