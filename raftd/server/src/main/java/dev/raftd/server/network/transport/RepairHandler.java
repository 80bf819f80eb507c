package dev.raftd.server.network.transport;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.lifecycle.repair.MemberSite;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.network.net.TlsHandshake;
import io.netty.handler.codec.http.HttpRequest;
import java.util.List;

/// Serves the requests of a [RepairClient]. The member may answer them on any thread.
final class RepairHandler {
    private final String clusterId;
    private final ClusterView view;
    private final SenderAdmission senders;

    RepairHandler(String clusterId, ClusterView view, SenderAdmission senders) {
        this.clusterId = clusterId;
        this.view = view;
        this.senders = senders;
    }

    /// Responds with this member's state, and with what it knows about the member in the query.
    void state(HttpRequest request, PeerResponder responder) {
        long asker = RepairClient.memberOf(request.uri());
        MembersResponse members = view.members();
        boolean isRemoved = view.isRemoved(asker);
        MemberSite site = view.site();
        view.acknowledgedIndex(asker, index -> {
            PeerState state = new PeerState(PeerState.Phase.RUNNING, Long.parseUnsignedLong(clusterId, 16),
                    members == null ? List.of() : members.members(), senders.known().of(asker), index, isRemoved, site, view.tokenHash());
            responder.respondLater(() -> RepairClient.json(state));
        });
    }

    void repair(HttpRequest request, PeerResponder responder) {
        RepairRequest repair = RepairClient.requestOf(request.headers());
        if (repair == null) {
            responder.refuse(PeerRejection.MALFORMED, "the repair header is missing or invalid");
            return;
        }
        view.repair(repair, TlsHandshake.isVerified(responder.channel()),
                answer -> responder.respondLater(() -> RepairClient.json(answer)));
    }
}
