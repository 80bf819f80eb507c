package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.ByteSizes;
import dev.raftd.api.ClientRoom;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.api.Workload;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reports a member that is running out of room for connections and watches, or for the history.
final class RoomTrouble {
    /// Few programs need this many, so they are worth a remark long before they do harm.
    private static final int REMARKABLE_STREAMS = 5_000;

    private RoomTrouble() {}

    static Stream<ClientFinding> problems(List<Workload> workloads) {
        return Stream.concat(rooms(workloads).filter(ClientRoom::needsWarning).map(RoomTrouble::crowded),
                newestCompaction(workloads).filter(EarlyCompaction::underKubernetes).map(RoomTrouble::compacted));
    }

    /// Findings that leave the cluster healthy.
    static Stream<ClientFinding> remarks(List<Workload> workloads) {
        return Stream.concat(rooms(workloads).filter(RoomTrouble::isRemarkable).map(RoomTrouble::crowded), harmlessCompactions(workloads));
    }

    static Stream<ClientFinding> harmlessCompactions(List<Workload> workloads) {
        return newestCompaction(workloads).filter(early -> !early.underKubernetes()).map(RoomTrouble::compacted);
    }

    /// The connections of each member's largest holder, in total.
    static long connectionsOfLargest(List<Workload> workloads) {
        return rooms(workloads).map(ClientRoom::largest).filter(Objects::nonNull).mapToLong(ClientRoom.Holder::connections).sum();
    }

    private static Stream<ClientRoom> rooms(List<Workload> workloads) {
        return workloads.stream().map(Workload::room).filter(Objects::nonNull);
    }

    private static boolean isRemarkable(ClientRoom room) {
        return !room.needsWarning() && room.largest() != null && room.largest().streams() >= REMARKABLE_STREAMS;
    }

    private static Stream<EarlyCompaction> newestCompaction(List<Workload> workloads) {
        return workloads.stream().map(Workload::earlyCompaction).filter(Objects::nonNull)
                .max(Comparator.comparingLong(EarlyCompaction::revision)).stream();
    }

    private static ClientFinding crowded(ClientRoom room) {
        boolean isMemory = room.limit().equals(ClientRoom.MEMORY);
        String limit = isMemory
                ? ByteSizes.rounded(room.max()) + " for connections and watches"
                : "--" + room.limit() + " of " + room.max();
        String raise = isMemory ? "a larger heap (RAFTD_JAVA_OPTS=-Xmx...)" : "a larger --" + room.limit() + ", and 'ulimit -n' above it";
        ClientRoom.Holder largest = room.largest();
        String sentence = MemberIds.member(room.member()) + " uses " + room.percent() + " % of its " + limit
                + (largest == null ? "" : "; " + ClientFinding.name(largest.client()) + " holds the most: " + holdings(largest));
        String next = room.needsWarning()
                ? "make that client close what it does not need, or restart it; or restart the member with " + raise
                : "nothing, unless the number keeps growing; that client then does not close its watches";
        return new ClientFinding(CauseCode.CONNECTIONS_SHORT, largest == null ? null : largest.client(), null, sentence, next, List.of());
    }

    private static String holdings(ClientRoom.Holder holder) {
        return Stream
                .of(count(holder.connections(), "connection", "s"), count(holder.streams(), "stream", "s"),
                        count(holder.watches(), "watch", "es"))
                .filter(text -> !text.isEmpty()).collect(Collectors.joining(", "));
    }

    private static String count(long count, String noun, String plural) {
        return count == 0 ? "" : count + " " + noun + (count == 1 ? "" : plural);
    }

    private static ClientFinding compacted(EarlyCompaction early) {
        String effect = early.underKubernetes()
                ? "Kubernetes relies on five minutes of history; its paged lists and lagging watches must start again"
                : "reads, watches and reverts before that revision fail with 'compacted'";
        return new ClientFinding(CauseCode.COMPACTED_EARLY, null, null, early.sentence(), early.next(),
                List.of(effect, "this happened in the last ten minutes"));
    }
}
