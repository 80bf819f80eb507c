package dev.raftd.api;

/// The id of a new client session; see [Paths#SESSION].
public record SessionResponse(long session) {}
