package dev.raftd.api;

/// The value to store under the key in the path.
public record PutRequest(Bytes value) {}
