package dev.raftd.ctl.client.service;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.LeaseResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.RequestException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A lease that is renewed in the background until it is closed or lost. Thread-safe.
///
/// The lease counts as lost after 90% of its TTL without a renewal, so that dependent work can stop before another client takes
/// over. Renewals use separate connections, so that [Cluster#cancel] does not interrupt them.
public final class LeaseKeepAlive implements AutoCloseable {
    /// Called on the thread that renews the lease.
    public interface Listener {
        /// Checks what the lease protects. A renewal counts only if this succeeds, and false means that the lease is lost.
        default boolean isIntact(Cluster cluster) throws RequestException {
            return true;
        }

        /// Also called at the start, on the caller's thread.
        ///
        /// @param safeUntilNanos the `System.nanoTime` at which the lease counts as lost without another renewal
        void renewed(LeaseResponse lease, long safeUntilNanos);

        /// @param isGone whether the cluster has confirmed the loss
        void lost(boolean isGone);
    }

    private static final long TTL_SECONDS_MAX = TimeUnit.DAYS.toSeconds(365);

    private final MemberConnections connections;
    private final Cluster cluster;
    private final LeaseResponse lease;
    private final Listener listener;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean lost;

    private LeaseKeepAlive(Cluster cluster, LeaseResponse lease, long grantedNanos, Listener listener) {
        connections = new MemberConnections(cluster.security());
        this.cluster = new Cluster(connections, cluster.endpoints(), cluster.timeout());
        this.lease = lease;
        this.listener = listener;
        listener.renewed(lease, grantedNanos + safeNanos());
        Thread.ofPlatform().daemon().name("lease-renewal").start(() -> renew(grantedNanos));
    }

    public static LeaseKeepAlive grant(Cluster cluster, long ttlSeconds, Listener listener) throws RequestException {
        long sentNanos = System.nanoTime();
        return new LeaseKeepAlive(cluster, new LeaseClient(cluster).grant(ttlSeconds), sentNanos, listener);
    }

    /// Renews an existing lease.
    public static LeaseKeepAlive of(Cluster cluster, String id, Listener listener) throws RequestException {
        long sentNanos = System.nanoTime();
        return new LeaseKeepAlive(cluster, new LeaseClient(cluster).keepAlive(id), sentNanos, listener);
    }

    public String id() {
        return lease.id();
    }

    /// The TTL that the cluster granted, which can be longer than requested.
    public long ttlSeconds() {
        return lease.ttlSeconds();
    }

    public boolean isLost() {
        return lost;
    }

    public static long ttlNanos(LeaseResponse lease) {
        return TimeUnit.SECONDS.toNanos(Math.min(lease.ttlSeconds(), TTL_SECONDS_MAX));
    }

    private long safeNanos() {
        return ttlNanos(lease) / 10 * 9;
    }

    /// Renews five times per TTL, so that an outage of half the TTL does not disturb a job, which is stopped before the lease is lost.
    private void renew(long grantedNanos) {
        long ttlNanos = ttlNanos(lease);
        long safeUntilNanos = grantedNanos + safeNanos();
        long nextNanos = grantedNanos + ttlNanos / 5;
        while (!awaitClose(nextNanos - System.nanoTime())) {
            long sentNanos = System.nanoTime();
            if (safeUntilNanos - sentNanos <= 0) {
                markLost(false);
                return;
            }
            try {
                LeaseResponse renewed = new LeaseClient(until(safeUntilNanos)).keepAlive(lease.id());
                if (!listener.isIntact(until(safeUntilNanos))) {
                    markLost(true);
                    return;
                }
                safeUntilNanos = sentNanos + safeNanos();
                nextNanos = sentNanos + ttlNanos / 5;
                listener.renewed(renewed, safeUntilNanos);
            } catch (RequestException e) {
                if (isLeaseNotFound(e)) {
                    markLost(true);
                    return;
                }
                nextNanos = System.nanoTime() + Math.min(ttlNanos / 30, safeUntilNanos - System.nanoTime());
            }
        }
    }

    /// A client whose request leaves time for another attempt.
    private Cluster until(long deadlineNanos) {
        return cluster.within(Duration.ofNanos(Math.min(deadlineNanos - System.nanoTime(), ttlNanos(lease) / 3)));
    }

    private boolean awaitClose(long nanos) {
        try {
            return closed.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void markLost(boolean isGone) {
        if (closed.getCount() > 0) {
            lost = true;
            listener.lost(isGone);
        }
    }

    private static boolean isLeaseNotFound(RequestException e) {
        return e.problem().code().equals(ErrorCode.LEASE_NOT_FOUND.toString());
    }

    /// Ends the lease and deletes its keys.
    ///
    /// @return false if no member confirmed the revocation; the lease then expires by itself
    public boolean revoke() {
        closed.countDown();
        try {
            new LeaseClient(cluster).revoke(lease.id());
            return true;
        } catch (RequestException e) {
            return isLeaseNotFound(e);
        }
    }

    /// Stops renewing the lease.
    @Override
    public void close() {
        closed.countDown();
        connections.close();
    }
}
