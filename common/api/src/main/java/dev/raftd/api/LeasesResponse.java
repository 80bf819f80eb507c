package dev.raftd.api;

import java.util.List;

/// All leases.
public record LeasesResponse(List<GrantedLease> leases) {
    public LeasesResponse {
        leases = List.copyOf(leases);
    }

    /// @param id hexadecimal
    public record GrantedLease(String id, long ttlSeconds) {}
}
