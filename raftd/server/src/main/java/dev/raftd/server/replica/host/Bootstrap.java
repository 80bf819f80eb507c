package dev.raftd.server.replica.host;

import dev.raftd.api.Bytes;
import dev.raftd.raft.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// How a replica joins or founds a cluster, until its own log contains the members.
///
/// @param founders the founding members with their peer URLs as context, in the same order on every founder; empty for a joining member
/// @param peerUrls the peer URLs to use until this member has applied the entry that adds it
public record Bootstrap(List<Peer> founders, Map<Long, String> peerUrls) {
    public Bootstrap {
        founders = List.copyOf(founders);
        peerUrls = Map.copyOf(peerUrls);
    }

    /// A founding member of a new cluster.
    ///
    /// @param peerUrls URLs of the founding members
    public static Bootstrap founding(SortedMap<Long, String> peerUrls) {
        List<Peer> peers = new ArrayList<>();
        peerUrls.forEach((id, url) -> peers.add(new Peer(id, Bytes.utf8(url).array())));
        return new Bootstrap(peers, peerUrls);
    }

    /// A member that was added to a running cluster.
    ///
    /// @param peerUrls URLs of the members, as reported by the cluster
    public static Bootstrap joining(Map<Long, String> peerUrls) {
        return new Bootstrap(List.of(), peerUrls);
    }
}
