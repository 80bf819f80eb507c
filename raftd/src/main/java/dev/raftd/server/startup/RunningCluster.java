package dev.raftd.server.startup;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.process.UnavailableException;
import dev.raftd.server.settings.Address;
import dev.raftd.server.transport.ClusterClient;
import dev.raftd.server.transport.PeerDialer;
import java.io.IOException;
import java.util.List;

/// Fetches the member list of the cluster that a new member wants to join.
public final class RunningCluster {
    private static final int TIMEOUT_MILLIS = 3_000;

    private RunningCluster() {}

    /// Tries each member in turn and returns the first response.
    ///
    /// @param peers peer URLs of members
    public static MembersResponse fetchMembers(PeerDialer dialer, List<Address> peers) throws UnavailableException {
        StringBuilder failures = new StringBuilder();
        for (Address peer : peers) {
            try {
                return ClusterClient.members(dialer, peer.url(), TIMEOUT_MILLIS);
            } catch (IOException e) {
                failures.append(failures.isEmpty() ? "" : ", ").append(peer.url()).append(" (").append(e.getMessage()).append(')');
            }
        }
        throw new UnavailableException("no_member_answers",
                "no member answers at " + failures + "; start one of them, or specify other members");
    }
}
