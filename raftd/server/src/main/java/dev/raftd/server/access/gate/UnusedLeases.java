package dev.raftd.server.access.gate;

import dev.raftd.server.store.kv.StoreView;

/// Counts the leases without keys. That reads all attached keys, so it happens only if there are many leases, and takes at most a
/// hundredth of the time. One thread calls [#update].
final class UnusedLeases {
    private static final int LEASES_MIN = 1_000;
    private static final int PAUSE_FACTOR = 100;

    private volatile long count;
    private long dueNanos = System.nanoTime();

    void update(StoreView view, long leases) {
        long startNanos = System.nanoTime();
        if (leases < LEASES_MIN) {
            count = 0;
        } else if (startNanos - dueNanos >= 0) {
            count = Math.max(0, leases - view.leasesWithKeys());
            dueNanos = startNanos + PAUSE_FACTOR * (System.nanoTime() - startNanos);
        }
    }

    long count() {
        return count;
    }
}
