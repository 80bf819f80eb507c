package dev.raftd.api;

/// The number of keys in a range.
///
/// @param revision the store's revision at which the keys were counted
public record CountResponse(long revision, long count) {}
