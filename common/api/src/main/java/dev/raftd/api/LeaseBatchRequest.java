package dev.raftd.api;

import java.util.List;

/// Leases to grant unless they exist. Each needs an id.
public record LeaseBatchRequest(List<LeaseRequest> leases) {
    public static final int LEASES_MAX = 1_000;
}
