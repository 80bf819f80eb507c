package dev.raftd.server.network.transport;

import java.util.Map;
import java.util.Set;

/// The current members, including the guests of the [PeerDirectory]. Immutable.
record PeerUrls(long self, Map<Long, String> urls, Set<Long> guests, Set<Long> detoured) {
    PeerUrls(long self, Map<Long, String> urls) {
        this(self, urls, Set.of(), Set.of());
    }

    PeerUrls {
        guests = Set.copyOf(guests);
        detoured = Set.copyOf(detoured);
        urls = Map.copyOf(urls);
    }

    boolean isMember(long id) {
        return urls.containsKey(id);
    }

    /// Whether the URL of a peer is that in this member's configuration.
    boolean isConfigured(long id) {
        return isMember(id) && !guests.contains(id) && !detoured.contains(id);
    }

    /// The URL at which the others reach this member; empty if it does not know that yet.
    String ownUrl() {
        return urls.getOrDefault(self, "");
    }
}
