package dev.raftd.api;

/// The store's revision after a request.
public record RevisionResponse(long revision) {}
