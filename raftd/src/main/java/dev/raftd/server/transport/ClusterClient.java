package dev.raftd.server.transport;

import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.ApiJson;
import dev.raftd.api.MembersResponse;
import java.io.IOException;

/// Requests the list of members from a member's peer port. A joining member needs this list before it can start.
public final class ClusterClient {
    private static final ObjectReader MEMBERS = ApiJson.lenient().readerFor(MembersResponse.class);

    private ClusterClient() {}

    /// Blocks until the response arrives.
    ///
    /// @param peerUrl URL of any member
    public static MembersResponse members(String peerUrl, long timeoutMillis) throws IOException {
        return PeerClient.get(PeerClient.withTimeout(timeoutMillis), peerUrl, PeerPaths.CLUSTER, null, MEMBERS);
    }
}
