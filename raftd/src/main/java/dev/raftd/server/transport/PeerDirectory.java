package dev.raftd.server.transport;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.LongPredicate;

/// The peers with which a member exchanges messages: the members of its configuration, and guests. Not thread-safe.
///
/// A guest is a sender that the configuration lacks. A member that has missed a change does not know the new members, but one of them may
/// lead, or need its vote. The URLs of guests are kept in memory only, until the log adds or removes them.
final class PeerDirectory {
    /// As many as a cluster can have members. The guest that has not connected for the longest time makes room.
    static final int GUESTS_MAX = 64;

    private final long self;
    private final LongPredicate isRemoved;
    private final SequencedMap<Long, String> guests = new LinkedHashMap<>();
    private Map<Long, String> configured = Map.of();

    PeerDirectory(long self, LongPredicate isRemoved) {
        this.self = self;
        this.isRemoved = isRemoved;
    }

    void configure(Map<Long, String> urls) {
        configured = Map.copyOf(urls);
        guests.keySet().removeIf(id -> configured.containsKey(id) || isRemoved.test(id));
    }

    /// Returns whether the peers have changed. A sender never changes the URL of a member.
    boolean addGuest(long id, String url) {
        if (configured.containsKey(id) || isRemoved.test(id) || PeerUrl.parse(url) == null) {
            return false;
        }
        boolean isNew = !url.equals(guests.putLast(id, url));
        if (guests.size() > GUESTS_MAX) {
            guests.pollFirstEntry();
        }
        return isNew;
    }

    PeerUrls peers() {
        Map<Long, String> all = new HashMap<>(guests);
        all.putAll(configured);
        return new PeerUrls(self, all, guests.keySet());
    }
}
