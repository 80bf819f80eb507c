package dev.raftd.server.repair;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// What the command line says about this member and its cluster.
///
/// @param others    the peer URLs of the other listed members
/// @param founderId this member's id if it founds the cluster
/// @param clusterId the id of the cluster that the listed members would found; 0 if this member may only join
/// @param rejoins   whether it joins as a new member if it was removed before this process started
/// @param follows   whether a new cluster is a copy; its id is then random, and `clusterId` only shows that the founders agree
public record RepairPlan(String name, String peerUrl, List<String> others, String token, long founderId, long clusterId, boolean rejoins,
        boolean follows) {
    public RepairPlan(String name, String peerUrl, List<String> others, String token, long founderId, long clusterId, boolean rejoins) {
        this(name, peerUrl, others, token, founderId, clusterId, rejoins, false);
    }

    public RepairPlan(String name, String peerUrl, List<String> others, String token, long founderId, long clusterId) {
        this(name, peerUrl, others, token, founderId, clusterId, false);
    }

    /// The same plan with `--follow`. It never agrees with one without, so that no member founds an ordinary cluster beside the copy.
    public RepairPlan following() {
        return new RepairPlan(name, peerUrl, others, token, founderId, -clusterId, rejoins, true);
    }

    /// The peer URL of the founder that imports the source.
    String importer() {
        return Stream.concat(Stream.of(peerUrl), others.stream()).min(Comparator.naturalOrder()).orElseThrow();
    }

    public RepairPlan {
        others = List.copyOf(others);
    }
}
