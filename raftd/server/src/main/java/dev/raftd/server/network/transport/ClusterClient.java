package dev.raftd.server.network.transport;

import dev.raftd.api.MembersResponse;
import java.io.IOException;

/// Requests the list of members from a member's peer port. A joining member needs this list before it can start.
public final class ClusterClient {
    private ClusterClient() {}

    /// Blocks until the response arrives.
    ///
    /// @param peerUrl URL of any member
    public static MembersResponse members(PeerDialer dialer, String peerUrl, int timeoutMillis) throws IOException {
        return members(dialer, peerUrl, timeoutMillis, timeoutMillis);
    }

    public static MembersResponse members(PeerDialer dialer, String peerUrl, int connectMillis, int responseMillis) throws IOException {
        return PeerExchange.getJson(dialer, peerUrl, PeerPaths.CLUSTER, connectMillis, responseMillis, MembersResponse.class);
    }
}
