package dev.raftd.api;

/// The member to transfer leadership to.
public record TransferRequest(long to) {}
