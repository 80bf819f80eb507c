package dev.raftd.server.repair;

import java.util.List;

/// What the command line says about this member and its cluster.
///
/// @param others    the peer URLs of the other listed members
/// @param founderId this member's id if it founds the cluster
/// @param clusterId the id of the cluster that the listed members would found; 0 if this member may only join
/// @param rejoins   whether it joins as a new member if it was removed before this process started
public record RepairPlan(String name, String peerUrl, List<String> others, String token, long founderId, long clusterId, boolean rejoins) {
    public RepairPlan(String name, String peerUrl, List<String> others, String token, long founderId, long clusterId) {
        this(name, peerUrl, others, token, founderId, clusterId, false);
    }

    public RepairPlan {
        others = List.copyOf(others);
    }
}
