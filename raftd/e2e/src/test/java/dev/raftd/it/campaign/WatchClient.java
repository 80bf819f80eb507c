package dev.raftd.it.campaign;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.api.WatchFrame;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that watches all keys despite faults, as `raftctl watch` does: it reconnects to any member and continues after the last
/// revision that it received. Confined to its thread, except for [#interrupt].
final class WatchClient implements Callable<Void> {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int PAUSE_MILLIS_MAX = 200;
    private static final int FRAMES_MAX = 400;

    private final List<Host> hosts;
    private final RandomGenerator random;
    private final BooleanSupplier stop;
    private final List<KeyChange> changes = new ArrayList<>();
    private long lastRevision;
    private int connections;
    private volatile @Nullable MemberConnections current;

    WatchClient(List<Host> hosts, RandomGenerator random, BooleanSupplier stop) {
        this.hosts = hosts;
        this.random = random;
        this.stop = stop;
    }

    @Override
    public Void call() {
        while (!stop.getAsBoolean()) {
            follow(hosts.get(random.nextInt(hosts.size())), Long.MAX_VALUE, random.nextInt(FRAMES_MAX));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(PAUSE_MILLIS_MAX)));
        }
        return null;
    }

    /// Closes the connection so that [#call] returns.
    void interrupt() {
        MemberConnections now = current;
        if (now != null) {
            now.cancelAll();
        }
    }

    /// Whether this client has received all changes up to a revision. Reads missing changes from a member first.
    boolean hasAll(Host host, long revision) {
        if (lastRevision < revision) {
            follow(host, revision, Integer.MAX_VALUE);
        }
        return lastRevision >= revision;
    }

    private void follow(Host host, long until, int framesMax) {
        try (MemberConnections transport = new MemberConnections()) {
            current = transport;
            connections++;
            Cluster cluster = new Cluster(transport, List.of(new Endpoint(host.location.clientUrl())), TIMEOUT);
            try (KeyWatch watch = new KeyWatch(cluster, new KeyWatch.Keys(Bytes.EMPTY, true, false), lastRevision, lost -> connections++)) {
                for (int i = 0; i <= framesMax && lastRevision < until && !stop(until); i++) {
                    WatchFrame frame = watch.next();
                    if (frame == null) {
                        return;
                    }
                    received(host, frame);
                }
            }
        } catch (RequestException e) {
            // a fault: the next connection continues
        } finally {
            current = null;
        }
    }

    private boolean stop(long until) {
        return until == Long.MAX_VALUE && stop.getAsBoolean();
    }

    private void received(Host host, WatchFrame frame) {
        if (frame.compacted() != null) {
            throw new AssertionError(host + " ended a watch after revision " + lastRevision + ", but nothing was compacted");
        }
        changes.addAll(frame.changes());
        lastRevision = Math.max(lastRevision, frame.revision());
    }

    List<KeyChange> changes() {
        return changes;
    }

    int connections() {
        return connections;
    }
}
