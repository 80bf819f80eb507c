package dev.raftd.it.campaign;

import dev.raftd.api.Bytes;
import dev.raftd.api.LeaseResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.LeaseClient;
import dev.raftd.ctl.lock.LockQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// A client that repeatedly acquires a lock or wins an election. It holds it for a while, then releases it or lets its lease expire.
/// Confined to its thread, except for [#interrupt].
final class LockClient implements Callable<Void> {
    private static final long TTL_SECONDS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int RENEWALS_MAX = 6;
    private static final int PAUSE_MILLIS_MAX = 400;

    private final String name;
    private final LockHolders holders;
    private final List<Host> hosts;
    private final RandomGenerator random;
    private final BooleanSupplier stop;
    private final MemberConnections connections = new MemberConnections();

    /// @param name of the lock or the election
    LockClient(String name, LockHolders holders, List<Host> hosts, RandomGenerator random, BooleanSupplier stop) {
        this.name = name;
        this.holders = holders;
        this.hosts = hosts;
        this.random = random;
        this.stop = stop;
    }

    @Override
    public Void call() {
        try (connections) {
            while (!stop.getAsBoolean()) {
                // all requests go to one member: the client's failover has its own tests
                Host host = hosts.get(random.nextInt(hosts.size()));
                holdOnce(new Cluster(connections, List.of(new Endpoint(host.location.clientUrl())), TIMEOUT));
                pause();
            }
        }
        return null;
    }

    /// Cancels its requests so that [#call] returns.
    void interrupt() {
        connections.cancelAll();
    }

    private void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(PAUSE_MILLIS_MAX)));
    }

    private void holdOnce(Cluster cluster) {
        try {
            long sentNanos = System.nanoTime();
            LeaseResponse lease = new LeaseClient(cluster).grant(TTL_SECONDS);
            LockQueue queue = new LockQueue(cluster, Bytes.utf8(name));
            LockQueue.Place place = queue.join(lease.id(), Bytes.utf8("client"));
            if (queue.await(place, _ -> {})) {
                hold(cluster, lease, place.token(), sentNanos);
            }
        } catch (RequestException e) {
            // caused by a fault; the lease expires by itself
        }
    }

    private void hold(Cluster cluster, LeaseResponse lease, long token, long grantSentNanos) throws RequestException {
        long fromNanos = System.nanoTime();
        long ttlNanos = TimeUnit.SECONDS.toNanos(lease.ttlSeconds());
        long endNanos = grantSentNanos + ttlNanos;
        try {
            for (int i = random.nextInt(RENEWALS_MAX); i > 0; i--) {
                pause();
                long sentNanos = System.nanoTime();
                new LeaseClient(cluster).keepAlive(lease.id());
                endNanos = sentNanos + ttlNanos;
            }
        } catch (RequestException e) {
            // it holds the lock until its lease may have expired
        }
        boolean isReleased = random.nextBoolean();
        holders.add(name, new LockHolders.Holder(token, fromNanos, isReleased ? Math.min(endNanos, System.nanoTime()) : endNanos));
        if (isReleased) {
            new LeaseClient(cluster).revoke(lease.id());
        }
    }
}
