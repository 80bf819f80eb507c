package dev.raftd.server.network.transport;

import dev.raftd.server.lifecycle.incarnation.SenderRules;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The peers with which a member exchanges messages: the members of its configuration, and guests. Not thread-safe.
///
/// A guest is a sender that the configuration lacks. A member that has missed a change does not know the new members, but one of them may
/// lead, or need its vote. The URLs of guests are kept in memory only, until the log adds or removes them.
///
/// A detour is the URL at which a member was found although the configuration has another one. It is kept in memory only, too.
public final class PeerDirectory {
    /// As many as a cluster can have members. The guest that has not connected for the longest time makes room.
    static final int GUESTS_MAX = 64;

    private final long self;
    private final LongPredicate isRemoved;
    private final SequencedMap<Long, String> guests = new LinkedHashMap<>();
    private final SortedMap<Long, String> detours = new TreeMap<>();
    private Map<Long, String> configured = Map.of();
    /// Null after a change.
    private @Nullable PeerUrls peers;

    public PeerDirectory(long self, LongPredicate isRemoved) {
        this.self = self;
        this.isRemoved = isRemoved;
    }

    public void configure(Map<Long, String> urls) {
        peers = null;
        configured = Map.copyOf(urls);
        detours.entrySet().removeIf(detour -> isNeedless(detour.getKey(), detour.getValue()));
        guests.keySet().removeIf(id -> configured.containsKey(id) || isRemoved.test(id));
    }

    /// Returns whether the peers have changed. A sender never changes the URL of a member.
    public boolean addGuest(long id, String url) {
        if (configured.containsKey(id) || isRemoved.test(id) || PeerUrl.parse(url) == null) {
            return false;
        }
        peers = null;
        boolean isNew = !url.equals(guests.putLast(id, url));
        if (guests.size() > GUESTS_MAX) {
            guests.pollFirstEntry();
        }
        return isNew;
    }

    /// Sets where a member is answered, and returns whether that has changed.
    public boolean answerAt(long id, String url) {
        peers = null;
        return isNeedless(id, url) ? detours.remove(id) != null : !url.equals(detours.put(id, url));
    }

    private boolean isNeedless(long id, String url) {
        return configured.getOrDefault(id, url).equals(url);
    }

    public Map<Long, String> detours() {
        return new TreeMap<>(detours);
    }

    /// Where a peer is answered; empty if it is unknown.
    public String urlOf(long id) {
        return detours.getOrDefault(id, configured.getOrDefault(id, guests.getOrDefault(id, "")));
    }

    /// The URLs of a sender; null unless the configuration lists it.
    SenderRules.@Nullable Urls urlsOf(long id, String announced) {
        String stored = configured.get(id);
        return stored == null ? null : new SenderRules.Urls(stored, urlOf(id), announced);
    }

    PeerUrls peers() {
        if (peers == null) {
            Map<Long, String> all = new HashMap<>(guests);
            all.putAll(configured);
            all.putAll(detours);
            peers = new PeerUrls(self, all, guests.keySet(), detours.keySet());
        }
        return peers;
    }
}
