package dev.raftd.server.repair;

import java.util.List;

/// What the command line says about this member and its cluster.
///
/// @param others    the peer URLs of the other listed members
/// @param founderId this member's id if it founds the cluster
/// @param clusterId the id of the cluster that the listed members would found; 0 if this member may only join
public record RepairPlan(String name, String peerUrl, List<String> others, String token, long founderId, long clusterId) {
    public RepairPlan {
        others = List.copyOf(others);
    }
}
