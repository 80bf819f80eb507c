package dev.raftd.api;

/// A key with its value.
///
/// @param index    the applied index at which the store was read
/// @param revision the revision at which the store was read
public record GetResponse(long index, long revision, KeyValue kv) {}
