package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// What clients do to one member, as part of its [Evidence].
///
/// @param clients            the last ten to fifteen seconds
/// @param hour               the last hour
/// @param watchMemoryPercent how much of the memory for watches is in use
/// @param leasesWithoutKeys  a recent count; 0 if there are only a few leases
/// @param space              null until the member has measured its store
/// @param room               null for a member before 0.6.0
/// @param earlyCompaction    the member's newest one of the last ten minutes; null for none
public record Workload(ClientsResponse clients, ClientsResponse hour, int watchMemoryPercent, long leasesWithoutKeys,
        @Nullable SpaceTrend space, @Nullable ClientRoom room, @Nullable EarlyCompaction earlyCompaction) {}
