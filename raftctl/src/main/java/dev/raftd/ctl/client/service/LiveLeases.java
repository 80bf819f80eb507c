package dev.raftd.ctl.client.service;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.LeaseRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tells which leases a key can have: those that exist, and those that were declared with a TTL. Confined to one thread.
public final class LiveLeases {
    private static final int KNOWN_MAX = 10_000;

    private final LeaseClient client;
    /// Recent answers to whether a lease exists.
    private final Map<Long, Boolean> known = new HashMap<>();
    private final Map<Long, Long> declaredTtlSeconds = new HashMap<>();
    private final Set<Long> granted = new HashSet<>();
    private boolean grantsInBatches = true;

    public LiveLeases(Cluster cluster) {
        client = new LeaseClient(cluster);
    }

    public boolean contains(long lease) throws RequestException {
        if (declaredTtlSeconds.containsKey(lease)) {
            return true;
        }
        Boolean exists = known.get(lease);
        if (exists == null) {
            if (known.size() == KNOWN_MAX) {
                known.clear();
            }
            exists = client.exists(lease);
            known.put(lease, exists);
        }
        return exists;
    }

    /// The lease is granted only when a write needs it, so that its time does not run out before.
    public void declare(long lease, long ttlSeconds) {
        declaredTtlSeconds.putIfAbsent(lease, ttlSeconds);
    }

    /// The number of declared leases that writes have needed.
    public int grantedCount() {
        return granted.size();
    }

    /// Makes sure that the declared ones among these leases exist.
    public void grantDeclared(List<Long> leases) throws RequestException {
        List<LeaseRequest> missing = new ArrayList<>();
        for (Long lease : leases) {
            Long ttlSeconds = declaredTtlSeconds.get(lease);
            if (ttlSeconds != null && granted.add(lease)) {
                missing.add(new LeaseRequest(ttlSeconds, Long.toHexString(lease)));
            }
        }
        try {
            grant(missing);
        } catch (RequestException e) {
            forget(leases);
            throw e;
        }
    }

    private void grant(List<LeaseRequest> leases) throws RequestException {
        if (grantsInBatches) {
            try {
                client.grantMissing(leases);
                return;
            } catch (RequestException e) {
                // a member of release 0.6.0 takes the path for that of a lease
                if (!e.is(ErrorCode.METHOD_NOT_ALLOWED)) {
                    throw e;
                }
                grantsInBatches = false;
            }
        }
        for (LeaseRequest lease : leases) {
            client.grantIfMissing(lease);
        }
    }

    /// Discards what is known about leases that may have ended.
    public void forget(List<Long> leases) {
        leases.forEach(known::remove);
        leases.forEach(granted::remove);
    }
}
