package dev.raftd.api;

/// What clients do to one member, as part of its [Evidence].
///
/// @param clients            the last ten to fifteen seconds
/// @param hour               the last hour
/// @param watchMemoryPercent how much of the memory for watches is in use
/// @param leasesWithoutKeys  a lower bound: by how much the leases outnumber the keys
public record Workload(ClientsResponse clients, ClientsResponse hour, int watchMemoryPercent, long leasesWithoutKeys) {}
