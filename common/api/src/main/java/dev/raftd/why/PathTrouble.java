package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.SlowMessage;
import dev.raftd.api.Evidence;
import dev.raftd.text.DurationText;
import dev.raftd.why.Cause.CauseOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Network faults that members measure over their established connections. New connections succeed at once during these faults, and the
/// members' silence looks like a firewall or a failed election.
record PathTrouble(ClusterState state) {
    /// More than the bytes that arrive before the first full-size packet is lost.
    private static final long SLOW_MESSAGE_BYTES_MIN = 16 << 10;

    /// One direction of the path between two members.
    private record Direction(Evidence observer, Link link) {
        boolean joins(long one, long other) {
            return one != other && touches(one) && touches(other);
        }

        boolean touches(long id) {
            return observer.id() == id || link.peer() == id;
        }
    }

    /// The fault between two members, of which one may be silent.
    Optional<Cause> between(long one, long other) {
        return largePacketsLost(one, other).or(() -> directions().filter(d -> d.joins(one, other))
                .flatMap(d -> slowMessage(d).stream()).min(CauseOrder.BY_URGENCY));
    }

    /// The faults between any two voters, most urgent first.
    List<Cause> amongVoters() {
        return directions().filter(d -> state.voters().contains(d.observer.id()) && state.voters().contains(d.link.peer()))
                .flatMap(d -> between(d.observer.id(), d.link.peer()).or(() -> delayed(d)).stream()).distinct()
                .sorted(CauseOrder.BY_URGENCY).toList();
    }

    private Stream<Direction> directions() {
        return state.members().stream().flatMap(e -> e.links().stream().map(link -> new Direction(e, link)));
    }

    /// Returns the same cause for all affected pairs, because they usually share one wrong setting.
    Optional<Cause> largePacketsLost(long one, long other) {
        List<Direction> lossy = directions().filter(this::losesLargePackets).toList();
        if (lossy.stream().noneMatch(d -> d.joins(one, other))) {
            return Optional.empty();
        }
        SortedSet<Long> ends = new TreeSet<>(Long::compareUnsigned);
        List<String> lines = new ArrayList<>();
        for (Direction d : lossy) {
            ends.addAll(List.of(d.observer.id(), d.link.peer()));
            lines.add(MemberIds.member(d.observer.id()) + " to " + MemberIds.member(d.link.peer()) + " at " + d.link.url() + ": the last "
                    + d.link.path().largeLost() + " large requests timed out, while small ones got a response at once");
        }
        long common = commonEnd(ends, lossy);
        String where = common == 0 || ends.size() == 2
                ? MemberIds.members(ends)
                : MemberIds.member(common) + " and the other members";
        return Optional.of(
                Cause.of(CauseCode.LARGE_PACKETS_LOST, common, "the network between " + where + " drops large packets", lines));
    }

    /// The member that is at one end of all these paths, preferably not the leader; 0 for none.
    private long commonEnd(SortedSet<Long> ends, List<Direction> paths) {
        List<Long> common = ends.reversed().stream().filter(id -> paths.stream().allMatch(d -> d.touches(id))).toList();
        return common.stream().filter(id -> !isLeader(id)).findFirst().orElse(common.isEmpty() ? 0L : common.getFirst());
    }

    private boolean isLeader(long id) {
        Evidence leader = state.leader();
        return leader != null && leader.id() == id;
    }

    /// Random packet loss and a lack of bandwidth at either end also make large requests time out.
    private boolean losesLargePackets(Direction d) {
        return d.link.path().losesLargePackets() && LinkTrouble.isFast(d.observer, d.link) && d.link.shortage() == null
                && directions().filter(other -> other.touches(d.observer.id()) || other.touches(d.link.peer()))
                        .noneMatch(this::receivesSlowly);
    }

    /// A process that lost time also sends and receives slowly.
    private boolean receivesSlowly(Direction d) {
        SlowMessage message = d.link.path().slowMessage();
        long lostMillis = Math.max(lostMillis(d.observer), lostMillis(state.member(d.link.peer())));
        return message != null && message.receivedBytes() >= SLOW_MESSAGE_BYTES_MIN && d.link.shortage() == null
                && message.flowingMillis() >= d.observer.electionMillis() / 2 + lostMillis;
    }

    private static long lostMillis(@Nullable Evidence e) {
        return e == null ? 0 : Math.max(e.cpu().lateMillis(), Math.max(e.cpu().throttledMillis(), e.cpu().collectionMillis()));
    }

    private Optional<Cause> slowMessage(Direction d) {
        SlowMessage message = d.link.path().slowMessage();
        if (message == null || !receivesSlowly(d)) {
            return Optional.empty();
        }
        String receiver = MemberIds.member(d.observer.id());
        String sender = MemberIds.member(d.link.peer());
        long kilobitsPerSecond = 8 * message.receivedBytes() / message.millis();
        long neededMillis = message.millis() * message.totalBytes() / message.receivedBytes();
        boolean isSenderSlow = isShared(directions().filter(other -> other.link.peer() == d.link.peer()), this::receivesSlowly);
        return Optional.of(new Cause(CauseCode.SLOW_NETWORK, isSenderSlow ? d.link.peer() : d.observer.id(),
                "the link from " + sender + " to " + receiver + " is too slow for large values: a message of " + message.totalBytes()
                        + " bytes takes " + DurationText.of(neededMillis) + ", and later writes wait behind it",
                "check the bandwidth between them, or write smaller values; if the link is meant to be slow, raise --request-timeout "
                        + "above that time",
                List.of(receiver + ": " + message.receivedBytes() + " of " + message.totalBytes() + " bytes of a message from " + sender
                        + " arrived in " + DurationText.of(message.millis()) + ", about " + kilobitsPerSecond + " kbit/s"),
                neededMillis));
    }

    /// A delay that only data suffers, in either direction between two members that both answered.
    Optional<Cause> delayed(long one, long other) {
        return directions().filter(d -> d.joins(one, other)).flatMap(d -> delayed(d).stream()).min(CauseOrder.BY_URGENCY);
    }

    private Optional<Cause> delayed(Direction d) {
        if (!isDelayed(d)) {
            return Optional.empty();
        }
        String from = MemberIds.member(d.observer.id());
        String to = MemberIds.member(d.link.peer());
        long echoMillis = d.link.path().echoMillis();
        boolean isReachedPromptly = directions()
                .anyMatch(other -> other.link.peer() == d.link.peer() && other.link.path().echoMillis() >= 0 && !isDelayed(other));
        boolean isOutbound = isReachedPromptly
                && isShared(directions().filter(other -> other.observer.id() == d.observer.id()), this::isDelayed);
        return Optional.of(new Cause(CauseCode.SLOW_NETWORK, isOutbound ? d.observer.id() : d.link.peer(),
                "round trips from " + from + " to " + to + " take " + DurationText.of(echoMillis)
                        + ", although connections open at once: a proxy probably delays the data",
                "check the proxy, load balancer, service mesh or tunnel on the way to " + d.link.url()
                        + ", or let the members connect directly; if the delay is intended, raise --heartbeat and --election on all members",
                List.of(from + " to " + to + " at " + d.link.url() + ": a connection opens in " + DurationText.of(d.link.connectMillis())
                        + ", but the fastest of the last four requests took " + DurationText.of(echoMillis)),
                echoMillis));
    }

    /// The peer's process answers the requests, so a member that is starved or flooded with writes is late, too.
    private boolean isDelayed(Direction d) {
        Evidence peer = state.member(d.link.peer());
        long echoMillis = d.link.path().echoMillis();
        if (peer == null || echoMillis < d.observer.tickMillis() || !LinkTrouble.isFast(d.observer, d.link)) {
            return false;
        }
        Evidence leader = state.leader();
        boolean isFlooded = leader != null && leader.leading() != null && ReplicationReasons.heavyWrites(leader.leading()).isPresent();
        return !isFlooded && ProcessTrouble.starved(d.observer).isEmpty() && ProcessTrouble.starved(peer).isEmpty();
    }

    /// Whether there are several paths, and all of them have the fault. Then it is at their common end.
    private static boolean isShared(Stream<Direction> paths, Predicate<Direction> hasFault) {
        List<Direction> all = paths.toList();
        return all.size() > 1 && all.stream().allMatch(hasFault);
    }
}
