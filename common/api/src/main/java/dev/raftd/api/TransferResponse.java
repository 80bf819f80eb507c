package dev.raftd.api;

/// The new leader.
public record TransferResponse(long leader, long term) {}
