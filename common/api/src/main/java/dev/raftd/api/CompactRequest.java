package dev.raftd.api;

/// Requests a compaction: deletes the versions that were replaced before a revision.
public record CompactRequest(long revision) {}
