package dev.raftd.api;

/// Result of an applied write.
///
/// @param index    its index in the log
/// @param revision the store's revision after the write
/// @param existed  whether the key existed before
public record WriteResponse(long index, long term, long revision, boolean existed) {}
