package dev.raftd.server.start.startup;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.repair.RepairIds;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.store.log.AddressFiles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the command line says about this member and its cluster.
///
/// @param others    the peer URLs of the other listed members
/// @param founderId this member's id if it founds the cluster
/// @param clusterId the id of the cluster that the listed members would found; 0 if this member may only join
/// @param rejoins   whether it joins as a new member if it was removed before this process started
/// @param follows   whether a new cluster is a copy; its id is then random, and `clusterId` only shows that the founders agree
record RepairPlan(String name, String peerUrl, List<String> others, String token, long founderId, long clusterId, boolean rejoins,
        boolean follows) {
    static RepairPlan of(StartSettings settings) {
        ClusterConfig cluster = settings.cluster();
        ClusterConfig.RepairSettings repair = Objects.requireNonNull(cluster.repair());
        long founderId = cluster.peers().entrySet().stream().filter(e -> e.getValue().equals(repair.peerUrl())).map(Map.Entry::getKey)
                .findFirst().orElse(cluster.id());
        List<String> others = Stream.concat(cluster.peers().values().stream(), cluster.join().stream())
                .filter(url -> !url.equals(repair.peerUrl())).map(Address::url).toList();
        long clusterId = cluster.peers().isEmpty() ? 0 : DerivedIds.cluster(cluster.peers(), cluster.token());
        // a plan with --follow never agrees with one without, so that no member founds an ordinary cluster beside the copy
        return new RepairPlan(cluster.name(), repair.peerUrl().url(), others, cluster.token(), founderId,
                settings.foundsCopy() ? -clusterId : clusterId, repair.rejoins(), settings.foundsCopy());
    }

    /// The settings with which an operator would start the admitted member.
    ClusterConfig admitted(ClusterConfig given, StartPlan.Admit admit, @Nullable String leaderUrl, AddressFiles.@Nullable Note lastRun)
            throws UsageException {
        long id = admit.id();
        if (admit.kind() == StartPlan.Admit.Kind.CONTINUE && given.named() == null && id != given.id() && id != founderId
                && !isRepairedId(id, given, lastRun)) {
            // the start then reports that the directory belongs to another member
            return given;
        }
        if (id == founderId && admit.clusterId() == clusterId) {
            return given.withMember(id, given.peers(), given.join());
        }
        // the leader comes first, because a follower may not know the new member yet
        List<Address> join = new ArrayList<>();
        for (String url : Stream.concat(Stream.ofNullable(leaderUrl), others.stream()).distinct().toList()) {
            join.add(Address.parse("peer URL", url));
        }
        return given.withMember(id, Collections.emptySortedMap(), join);
    }

    /// Whether self-repair gave this id to the member with these settings. The id stems from a peer URL, which may have changed since.
    static boolean isRepairedId(long id, ClusterConfig given, AddressFiles.@Nullable Note lastRun) {
        if (given.repair() == null) {
            return false;
        }
        return (lastRun == null || lastRun.key().equals(Long.toString(id)))
                ? RepairIds.isFor(given.repair().peerUrl().url(), id)
                : lastRun.key().equals(given.launch().key());
    }

    /// The peer URL of the founder that imports the source.
    String importer() {
        return Stream.concat(Stream.of(peerUrl), others.stream()).min(Comparator.naturalOrder()).orElseThrow();
    }
}
