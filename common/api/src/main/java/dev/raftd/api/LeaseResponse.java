package dev.raftd.api;

import java.util.List;

/// A lease.
///
/// @param id               hexadecimal, as etcd's tools print it
/// @param ttlSeconds       time to live after the last keep-alive
/// @param remainingSeconds time until it expires
/// @param keys             keys attached to it, which are deleted when it expires; empty in the response to a keep-alive
public record LeaseResponse(String id, long ttlSeconds, long remainingSeconds, List<Bytes> keys) {
    public LeaseResponse {
        keys = List.copyOf(keys);
    }
}
