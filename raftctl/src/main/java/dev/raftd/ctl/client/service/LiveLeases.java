package dev.raftd.ctl.client.service;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import java.util.HashMap;
import java.util.Map;

/// Tells which leases exist, and remembers recent answers. Confined to one thread.
public final class LiveLeases {
    private static final int KNOWN_MAX = 10_000;

    private final LeaseClient client;
    private final Map<Long, Boolean> known = new HashMap<>();

    public LiveLeases(Cluster cluster) {
        client = new LeaseClient(cluster);
    }

    public boolean contains(long lease) throws RequestException {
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
}
