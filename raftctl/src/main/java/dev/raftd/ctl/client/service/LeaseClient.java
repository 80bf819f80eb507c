package dev.raftd.ctl.client.service;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.LeaseBatchRequest;
import dev.raftd.api.LeaseBatchResponse;
import dev.raftd.api.LeaseRequest;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.LeasesResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Grants, renews and revokes leases.
public final class LeaseClient {
    private final Cluster cluster;

    public LeaseClient(Cluster cluster) {
        this.cluster = cluster;
    }

    public LeaseResponse grant(long ttlSeconds) throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("POST", Paths.LEASES, new LeaseRequest(ttlSeconds, null), LeaseResponse.class));
    }

    public LeasesResponse list() throws RequestException {
        return cluster.send(ApiRequest.read(Paths.LEASES, LeasesResponse.class));
    }

    public LeaseResponse get(String id) throws RequestException {
        return cluster.send(ApiRequest.read(new RequestTarget(Paths.LEASES).segment(id).toString(), LeaseResponse.class));
    }

    boolean exists(long id) throws RequestException {
        try {
            var _ = get(Long.toHexString(id));
            return true;
        } catch (RequestException e) {
            if (e.is(ErrorCode.LEASE_NOT_FOUND)) {
                return false;
            }
            // the member reads the keys of a lease only after it has found the lease
            if (e.is(ErrorCode.PERMISSION_DENIED) || e.isTooLarge()) {
                return true;
            }
            throw e;
        }
    }

    /// Renews a lease. Safe to repeat.
    public LeaseResponse keepAlive(String id) throws RequestException {
        String target = new RequestTarget(Paths.LEASES).segment(id).segment(Paths.KEEP_ALIVE).toString();
        return cluster.send(ApiRequest.idempotent("POST", target, null, LeaseResponse.class));
    }

    /// Grants those of the leases that do not exist, which is safe to repeat.
    ///
    /// @param leases at most [LeaseBatchRequest#LEASES_MAX]
    void grantMissing(List<LeaseRequest> leases) throws RequestException {
        List<LeaseRequest> missing = leases;
        // the member answers with an error unless the list has become shorter
        while (!missing.isEmpty()) {
            byte[] body = cluster.json(new LeaseBatchRequest(missing));
            Set<String> failed = new HashSet<>(
                    cluster.send(ApiRequest.idempotent("POST", Paths.LEASE_BATCH, body, LeaseBatchResponse.class)).failed());
            missing = missing.stream().filter(lease -> failed.contains(lease.id())).toList();
        }
    }

    /// Like [#grantMissing], for a member of release 0.6.0.
    void grantIfMissing(LeaseRequest lease) throws RequestException {
        try {
            var _ = cluster.send(ApiRequest.idempotent("POST", Paths.LEASES, cluster.json(lease), LeaseResponse.class));
        } catch (RequestException e) {
            if (!e.is(ErrorCode.LEASE_EXISTS)) {
                throw e;
            }
        }
    }

    public RevisionResponse revoke(String id) throws RequestException {
        return cluster.send(
                cluster.unrepeatableWrite("DELETE", new RequestTarget(Paths.LEASES).segment(id).toString(), null, RevisionResponse.class));
    }
}
