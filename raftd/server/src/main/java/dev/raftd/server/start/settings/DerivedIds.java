package dev.raftd.server.start.settings;

import dev.raftd.server.access.auth.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;

/// Ids that all members of a new cluster compute independently from their shared startup options. An id is never 0, which means "no id".
public final class DerivedIds {
    private DerivedIds() {}

    /// The id of a cluster with these initial members.
    public static long cluster(SortedMap<Long, Address> peers, String token) {
        StringBuilder text = new StringBuilder("raftd cluster\n").append(token.length()).append(':').append(token);
        for (Map.Entry<Long, Address> peer : peers.entrySet()) {
            text.append('\n').append(peer.getKey()).append('=').append(peer.getValue().url());
        }
        return hash(text.toString());
    }

    /// The id of a restored cluster. It depends on the store, so that members that were restored from different data reject each other.
    public static long restoredCluster(SortedMap<Long, Address> peers, String token, long storeHash) {
        return hash("raftd restored cluster\n" + cluster(peers, token) + "\n" + storeHash);
    }

    /// The id of a member that is identified by name, as with `raftd etcd`. Always positive.
    public static long member(String name, Address peer, String token) {
        long id = hash("raftd member\n" + token.length() + ":" + token + "\n" + name + "=" + peer.url()) & Long.MAX_VALUE;
        return id == 0 ? 1 : id;
    }

    /// Lets members compare their tokens without sending them.
    public static long token(String token) {
        return hash("raftd token\n" + token);
    }

    private static long hash(String text) {
        long hash = ByteBuffer.wrap(Digests.sha256(text.getBytes(StandardCharsets.UTF_8))).getLong();
        return hash == 0 ? 1 : hash;
    }
}
