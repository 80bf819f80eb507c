package dev.raftd.simulation.world;

import dev.raftd.api.Evidence;
import dev.raftd.api.Placement;
import dev.raftd.raftpb.Message;
import dev.raftd.server.network.transport.MemoryPort;
import dev.raftd.server.network.transport.SendQueue;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A process's outgoing link to one peer. Like the daemon's link, it has a bounded queue and reconnects when its connection breaks.
public final class SimLink {
    private static final int BACKOFF_DOUBLINGS_MAX = 4;
    /// Far less than the kernel's two hours, but too long for a failover to rely on it.
    private static final int KEEPALIVE_SECONDS = 90;

    private enum SimLinkState {
        CONNECTING,
        UP,
        DOWN
    }

    private final World world;
    private final SimProcess from;
    private final MemoryPort port;
    private final long peer;
    private final String url;
    private final SendQueue queue;
    final SimEchoes echoes;
    private SimLinkState state = SimLinkState.DOWN;
    private @Nullable SimConnection connection;
    private @Nullable SimConnection previous;
    /// Counts connection attempts, so that events from an earlier attempt can be ignored.
    private int attempt;
    private int failures;
    private int halfOpenSeconds;
    private boolean closed;
    private boolean dropsMessages;
    /// When the link last went up or down.
    private long changedNanos;
    private long silentSinceNanos;
    private long lastReceivedNanos;

    SimLink(World world, SimProcess from, MemoryPort port, long peer, String url) {
        this.world = world;
        this.from = from;
        this.port = port;
        this.peer = peer;
        this.url = url;
        queue = new SendQueue(world.parameters.network().queueMessages(), Long.MAX_VALUE);
        echoes = new SimEchoes(world, from, this);
        changedNanos = world.events.nowNanos();
    }

    long peer() {
        return peer;
    }

    /// What `raftctl why` would see, without the causes of failures.
    Evidence.Link evidence() {
        return new Evidence.Link(peer, url, state == SimLinkState.UP, (world.events.nowNanos() - changedNanos) / RunParameters.MILLIS, 0,
                "", "", queue.size(), world.parameters.network().queueMessages(), -1, -1, Evidence.PacketLoss.NONE, null, null, null, 0,
                new Evidence.PathEvidence(echoes.roundTripMillis(), 0, null, echoes.lastReport()));
    }

    String url() {
        return url;
    }

    public @Nullable SimConnection connection() {
        return connection;
    }

    public @Nullable SimConnection previous() {
        return previous;
    }

    boolean isClosed() {
        return closed || !from.isAlive();
    }

    void send(Message m) {
        if (connection != null && !dropsMessages && connection.sendCopy(m) && queue.isBusy()) {
            return;
        }
        if (state == SimLinkState.DOWN || dropsMessages || !queue.offer(m)) {
            world.coverage.hit("message dropped by its sender");
            from.transport().unreachable(peer);
            return;
        }
        pump();
    }

    boolean isBusy() {
        return queue.isBusy();
    }

    /// Sends queued messages as fast as the receiver reads.
    void pump() {
        SimConnection current = connection;
        if (state != SimLinkState.UP || current == null || current.isBroken()) {
            return;
        }
        while (queue.size() > 0 && current.hasRoom()) {
            current.send(port.frame(Objects.requireNonNull(queue.poll()).message()));
        }
        checkSilence();
    }

    private void delivered() {
        if (queue.size() > 0 && !isClosed()) {
            pump();
        }
    }

    void received() {
        lastReceivedNanos = world.events.nowNanos();
    }

    /// Stands for TCP's keepalive, which alone ends a half-open connection between two followers. Call it every second.
    void keepAlive() {
        halfOpenSeconds = connection != null && connection.isHalfOpen() ? halfOpenSeconds + 1 : 0;
        if (connection != null && halfOpenSeconds >= KEEPALIVE_SECONDS) {
            connection.fail();
        }
    }

    private void checkSilence() {
        long now = world.events.nowNanos();
        if (lastReceivedNanos >= silentSinceNanos) {
            silentSinceNanos = now;
        } else if (now - silentSinceNanos > 3 * world.parameters.electionNanos()) {
            finishConnection();
            previous = connection;
            connection = null;
            changedNanos = now;
            from.transport().unreachable(peer);
            connect();
        }
    }

    void connect() {
        if (isClosed()) {
            return;
        }
        state = SimLinkState.CONNECTING;
        queue.accept();
        int attemptId = ++attempt;
        MemoryPort.Hello hello = port.hello(peer);
        SimNet.Path path = world.net.pathTo(from.node(), url);
        Placement placement = from.replica().placement();
        path.travel(() -> arrive(path, hello, placement, attemptId));
        world.events.after(world.parameters.electionNanos() + 100_000_000, () -> {
            if (attemptId == attempt && state == SimLinkState.CONNECTING) {
                disconnected(attemptId);
            }
        });
    }

    private void arrive(SimNet.Path path, MemoryPort.Hello hello, Placement placement, int attemptId) {
        SimProcess to = path.receiverAt(url);
        if (to == null || path.isRefusing()) {
            path.back().travel(() -> disconnected(attemptId));
            return;
        }
        SimConnection[] created = new SimConnection[1];
        Runnable disconnect = () -> {
            if (created[0] != null) {
                created[0].fail();
            }
        };
        to.run(() -> to.transport().open(hello, -1, disconnect, opening -> {
            opened(opening, to, hello, created, attemptId);
            to.transport().announced(from, placement);
        }));
    }

    private void opened(MemoryPort.OpenedConnection opening, SimProcess to, MemoryPort.Hello hello, SimConnection[] created,
            int attemptId) {
        SimNet.Path path = world.net.path(from.node().id(), to.node().id());
        MemoryPort.Inbound inbound = opening.inbound();
        if (inbound == null) {
            path.back().travel(() -> rejected(opening, attemptId));
            return;
        }
        world.observer.connected(from, to);
        to.daemon().accepted(from);
        created[0] = new SimConnection(world, path, to, hello, inbound, this::delivered, () -> disconnected(attemptId));
        to.transport().accepted(from, created[0]);
        path.back().travel(() -> connected(created[0], attemptId));
    }

    private void rejected(MemoryPort.OpenedConnection opening, int attemptId) {
        if (!isClosed()) {
            from.daemon().rejected(() -> port.rejected(peer, opening.refusal()));
        }
        world.coverage.hit("connection rejected: " + opening.refusal());
        from.node().trace("is rejected by member " + peer + ": " + opening.refusal());
        disconnected(attemptId);
    }

    private void connected(SimConnection created, int attemptId) {
        if (isClosed() || attemptId != attempt || state != SimLinkState.CONNECTING || created.isBroken()) {
            created.fail();
            return;
        }
        state = SimLinkState.UP;
        from.node().trace("connected to member " + peer);
        connection = created;
        failures = 0;
        changedNanos = world.events.nowNanos();
        echoes.connected();
        silentSinceNanos = world.events.nowNanos();
        lastReceivedNanos = silentSinceNanos;
        pump();
    }

    private void disconnected(int attemptId) {
        if (attemptId != attempt || state == SimLinkState.DOWN || isClosed()) {
            return;
        }
        state = SimLinkState.DOWN;
        from.node().trace("has no connection to member " + peer);
        changedNanos = connection == null ? changedNanos : world.events.nowNanos();
        previous = connection == null ? previous : connection;
        connection = null;
        queue.refuse();
        from.transport().unreachable(peer);
        long backoff = world.parameters.tickMillis() * RunParameters.MILLIS << Math.min(failures++, BACKOFF_DOUBLINGS_MAX);
        world.events.after(backoff, () -> {
            if (state == SimLinkState.DOWN) {
                connect();
            }
        });
    }

    /// Drops all further messages, as if the queue were full.
    public void dropMessages() {
        dropsMessages = true;
    }

    /// Closes the connection after the data in flight, as the kernel also does for a process that has ended.
    void finishConnection() {
        if (connection != null) {
            connection.finish();
        }
    }

    public void reset() {
        if (connection != null) {
            connection.reset();
        }
    }

    void close() {
        closed = true;
        queue.refuse();
        if (connection != null) {
            connection.fail();
        }
    }
}
