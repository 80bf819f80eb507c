package dev.raftd.api;

/// Result of a delete.
///
/// @param revision the store's revision after the delete
/// @param deleted  number of deleted keys
public record DeleteResponse(long revision, long deleted) {}
