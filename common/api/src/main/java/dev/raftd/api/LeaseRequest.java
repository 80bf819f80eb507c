package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// A lease to grant.
///
/// @param id hexadecimal; null to let the server choose
public record LeaseRequest(long ttlSeconds, @Nullable String id) {}
