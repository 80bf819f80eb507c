package dev.raftd.server.replica.placement;

import dev.raftd.api.Placement;
import dev.raftd.api.Placement.Availability;
import dev.raftd.api.Ranking;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.members.MemberView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

/// This member's [Placement], and those that its peers announced last. Thread-safe, except for [#refresh].
public final class Placements {
    private final long self;
    private final Runnable announce;
    private final Map<Long, Placement> announced = new ConcurrentHashMap<>();
    /// The peers with an open stream.
    private final Set<Long> connected = ConcurrentHashMap.newKeySet();
    /// The last known round trip to each voter. Confined to the raft loop.
    private final Map<Long, Long> roundTripsMillis = new HashMap<>();
    private volatile Placement own;
    private volatile Ranking ranking = Ranking.BY_ID;
    private volatile boolean isMeasuring;
    /// Guarded by this, like the next field.
    private boolean isDrained;
    private boolean isFit;

    /// @param announce sends [#own] to the peers
    public Placements(long self, ReplicaConfig.Site site, Runnable announce) {
        this.self = self;
        this.announce = announce;
        own = new Placement(self, site.leaderPriority(), site.zone(), -1, Availability.LEADS_LAST);
    }

    public Placement own() {
        return own;
    }

    public Placement of(long id) {
        return id == self ? own : announced.getOrDefault(id, Placement.unknown(id));
    }

    /// By id. A peer that has announced nothing since this member started is missing.
    public List<Placement> all() {
        return Stream.concat(Stream.of(own), announced.values().stream())
                .sorted(Comparator.comparing(Placement::id, Long::compareUnsigned)).toList();
    }

    /// The order of the voters at the last [#refresh]; those without a connection come last.
    public Ranking ranking() {
        return ranking;
    }

    /// Whether the order is about to change, because a connected voter, or this member, does not know its round trip yet.
    public boolean isMeasuring() {
        return isMeasuring;
    }

    public boolean isConnected(long peer) {
        return connected.contains(peer);
    }

    /// A drained member transfers its leadership, and leads again only if no other member can.
    public synchronized void setDrained(boolean now) {
        isDrained = now;
        publish(own.majorityMillis());
    }

    /// The stream's handshake brings the peer's new placement, unless the peer runs release 0.6.0.
    public void streamOpened(long peer) {
        announced.remove(peer);
        connected.add(peer);
    }

    public void streamEnded(long peer) {
        connected.remove(peer);
    }

    /// @return whether it differs from the peer's previous announcement
    public boolean announced(Placement peer) {
        return !peer.equals(announced.put(peer.id(), peer));
    }

    /// Updates this member's placement and the ranking.
    ///
    /// @param mayLead         whether nothing in this member itself speaks against it
    /// @param roundTripMillis to a peer; -1 if the peer does not respond
    public void refresh(MemberView view, boolean mayLead, LongUnaryOperator roundTripMillis) {
        announced.keySet().removeIf(view.store()::wasRemoved);
        List<Long> voters = view.conf().voters();
        List<Long> peers = voters.stream().filter(id -> id != self).toList();
        roundTripsMillis.keySet().retainAll(peers);
        int responding = 0;
        for (long peer : peers) {
            long millis = roundTripMillis.applyAsLong(peer);
            if (millis >= 0) {
                roundTripsMillis.put(peer, millis);
                responding++;
            }
        }
        int needed = MajorityConfig.quorum(voters.size()) - 1;
        boolean isComplete = peers.stream().filter(connected::contains).allMatch(roundTripsMillis::containsKey);
        long majorityMillis = isComplete ? majorityMillis(needed) : -1;
        synchronized (this) {
            isFit = mayLead && (roundTripsMillis.isEmpty() || responding >= needed);
            publish(majorityMillis);
        }
        rank(peers.stream().filter(connected::contains).toList());
    }

    /// @param needed the number of peers that form a majority with this member
    private long majorityMillis(int needed) {
        return needed <= 0 ? 0 : roundTripsMillis.values().stream().sorted().skip(needed - 1).findFirst().orElse(-1L);
    }

    private void publish(long majorityMillis) {
        Availability availability = isDrained ? Availability.DRAINED : isFit ? Availability.READY : Availability.LEADS_LAST;
        Placement next = own.with(majorityMillis, availability);
        if (!next.equals(own)) {
            own = next;
            announce.run();
        }
    }

    /// Two different orders would block each other. So a voter that is down does not count, because only some members remember it. And a
    /// peer that announces nothing campaigns in the order of the ids.
    private void rank(List<Long> connectedVoters) {
        boolean isShared = !connectedVoters.isEmpty() && announced.keySet().containsAll(connectedVoters);
        ranking = isShared ? Ranking.of(Stream.concat(Stream.of(self), connectedVoters.stream()).map(this::of).toList()) : Ranking.BY_ID;
        isMeasuring = isShared && (own.majorityMillis() < 0 || connectedVoters.stream().anyMatch(id -> of(id).majorityMillis() < 0));
    }
}
