package dev.raftd.ctl.client.service;

import dev.raftd.api.ChangePreview;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.TransferRequest;
import dev.raftd.api.TransferResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import org.jspecify.annotations.Nullable;

/// Lists and changes the members, and transfers the leadership.
public final class MemberClient {
    private final Cluster cluster;

    public MemberClient(Cluster cluster) {
        this.cluster = cluster;
    }

    public MembersResponse list() throws RequestException {
        return cluster.send(ApiRequest.read(Paths.MEMBERS, MembersResponse.class));
    }

    /// @param force whether to override the check that protects the quorum
    public MembersResponse change(MembershipChange change, boolean force) throws RequestException {
        RequestTarget target = new RequestTarget(change.path());
        if (force) {
            target.parameter(Paths.FORCE, true);
        }
        return cluster.send(cluster.unrepeatableWrite(change.method(), target.toString(), change.body(), MembersResponse.class));
    }

    /// Previews a change without making it.
    public ChangePreview preview(MembershipChange change) throws RequestException {
        Object body = change.body();
        String target = new RequestTarget(change.path()).parameter(Paths.DRY_RUN, true).toString();
        return cluster.send(ApiRequest.idempotent(change.method(), target, body == null ? null : cluster.json(body), ChangePreview.class));
    }

    /// @param to null for the best other voter
    public TransferResponse transfer(@Nullable Long to) throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("POST", Paths.TRANSFER, new TransferRequest(to), TransferResponse.class));
    }
}
