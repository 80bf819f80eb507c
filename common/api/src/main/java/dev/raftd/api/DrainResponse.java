package dev.raftd.api;

/// @param draining whether the member reports that it is not ready, and sends its clients elsewhere
public record DrainResponse(boolean draining) {}
