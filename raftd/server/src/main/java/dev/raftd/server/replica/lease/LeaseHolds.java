package dev.raftd.server.replica.lease;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The leases that are due on this leader, but may expire only when another thread has released them. Thread-safe.
public final class LeaseHolds {
    /// Whether a lease is released, by id.
    private final Map<Long, Boolean> due = new ConcurrentHashMap<>();

    /// Holds a lease unless it is released.
    boolean holds(long lease) {
        return !due.computeIfAbsent(lease, _ -> false);
    }

    /// The lease is no longer due.
    void forget(long lease) {
        due.remove(lease);
    }

    void clear() {
        due.clear();
    }

    /// The ids that wait for a release, sorted.
    public List<Long> waiting() {
        return due.entrySet().stream().filter(lease -> !lease.getValue()).map(Map.Entry::getKey).sorted().toList();
    }

    public void release(long lease) {
        due.replace(lease, true);
    }
}
