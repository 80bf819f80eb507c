package dev.raftd.server.sim;

import dev.raftd.raftpb.Message;
import dev.raftd.server.transport.MemoryPort;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// A process's outgoing connection to one peer: a bounded queue, and a connection that is replaced when it breaks, like the daemon's link.
final class SimLink {
    private static final int FRAMES_IN_FLIGHT_MAX = 32;
    private static final int BACKOFF_DOUBLINGS_MAX = 4;

    private enum SimLinkState {
        CONNECTING,
        UP,
        DOWN
    }

    private final World world;
    private final SimProcess from;
    private final MemoryPort port;
    private final long peer;
    private final SimNet.Path path;
    private final ArrayDeque<Message> queue = new ArrayDeque<>();
    private SimLinkState state = SimLinkState.DOWN;
    private @Nullable SimConnection connection;
    private @Nullable SimConnection previous;
    /// Counts connections, so that events of an old one can be ignored.
    private int attempt;
    private int failures;
    private boolean closed;
    private long silentSinceNanos;
    private long lastReceivedNanos;

    SimLink(World world, SimProcess from, MemoryPort port, long peer) {
        this.world = world;
        this.from = from;
        this.port = port;
        this.peer = peer;
        path = world.net.path(from.id(), peer);
    }

    @Nullable
    SimConnection connection() {
        return connection;
    }

    @Nullable
    SimConnection previous() {
        return previous;
    }

    private boolean isOver() {
        return closed || !from.isAlive();
    }

    void send(Message m) {
        if (state == SimLinkState.DOWN || queue.size() >= world.parameters.network().queueMessages()) {
            world.coverage.hit("message dropped by its sender");
            from.transport().unreachable(peer);
            return;
        }
        queue.add(m);
        pump();
    }

    /// Sends queued messages as fast as the receiver reads.
    void pump() {
        SimConnection current = connection;
        if (state != SimLinkState.UP || current == null || current.isBroken()) {
            return;
        }
        while (!queue.isEmpty() && current.inFlight() < FRAMES_IN_FLIGHT_MAX) {
            current.send(port.frame(queue.remove()));
        }
        checkSilence();
    }

    private void delivered() {
        if (!queue.isEmpty() && !isOver()) {
            pump();
        }
    }

    void received() {
        lastReceivedNanos = world.events.nowNanos();
    }

    private void checkSilence() {
        long now = world.events.nowNanos();
        if (lastReceivedNanos >= silentSinceNanos) {
            silentSinceNanos = now;
        } else if (now - silentSinceNanos > 3 * world.parameters.electionNanos()) {
            disconnected(attempt);
        }
    }

    void connect() {
        if (isOver()) {
            return;
        }
        state = SimLinkState.CONNECTING;
        int number = ++attempt;
        MemoryPort.Hello hello = port.hello(peer);
        path.travel(() -> arrive(hello, number));
        world.events.after(world.parameters.electionNanos() + 100_000_000, () -> {
            if (number == attempt && state == SimLinkState.CONNECTING) {
                disconnected(number);
            }
        });
    }

    private void arrive(MemoryPort.Hello hello, int number) {
        SimNode node = world.nodes.get(peer);
        SimProcess to = node == null ? null : node.process();
        if (to == null || !to.isServing()) {
            path.back().travel(() -> disconnected(number));
            return;
        }
        SimConnection[] created = new SimConnection[1];
        Runnable disconnect = () -> {
            if (created[0] != null) {
                created[0].fail();
            }
        };
        to.run(() -> to.transport().open(hello, -1, disconnect, opening -> opened(opening, to, hello, created, number)));
    }

    private void opened(MemoryPort.OpenedConnection opening, SimProcess to, MemoryPort.Hello hello, SimConnection[] created, int number) {
        MemoryPort.Inbound inbound = opening.inbound();
        if (inbound == null) {
            path.back().travel(() -> rejected(opening, number));
            return;
        }
        world.rules.connected(from, to);
        created[0] = new SimConnection(world, path, to, hello, inbound, this::delivered, () -> disconnected(number));
        to.transport().accepted(created[0]);
        path.back().travel(() -> connected(created[0], number));
    }

    private void rejected(MemoryPort.OpenedConnection opening, int number) {
        if (!isOver() && opening.isRemoved()) {
            from.run(() -> from.transport().removed(peer));
        } else if (!isOver() && opening.isDataMissing()) {
            from.run(() -> from.transport().dataMissing(peer));
        } else if (!isOver() && opening.isDataRolledBack()) {
            from.run(() -> from.transport().dataRolledBack(peer));
        }
        world.coverage.hit("connection rejected: " + opening.refusal());
        world.trace.line(from.id(), "is rejected by member " + peer + ": " + opening.refusal());
        disconnected(number);
    }

    private void connected(SimConnection created, int number) {
        if (isOver() || number != attempt || state != SimLinkState.CONNECTING || created.isBroken()) {
            created.fail();
            return;
        }
        state = SimLinkState.UP;
        world.trace.line(from.id(), "connected to member " + peer);
        connection = created;
        failures = 0;
        silentSinceNanos = world.events.nowNanos();
        lastReceivedNanos = silentSinceNanos;
        pump();
    }

    private void disconnected(int number) {
        if (number != attempt || state == SimLinkState.DOWN || isOver()) {
            return;
        }
        state = SimLinkState.DOWN;
        world.trace.line(from.id(), "has no connection to member " + peer);
        previous = connection == null ? previous : connection;
        connection = null;
        queue.clear();
        from.transport().unreachable(peer);
        long backoff = world.parameters.tickMillis() * RunParameters.MILLIS << Math.min(failures++, BACKOFF_DOUBLINGS_MAX);
        world.events.after(backoff, () -> {
            if (state == SimLinkState.DOWN) {
                connect();
            }
        });
    }

    void reset() {
        if (connection != null) {
            connection.reset();
        }
    }

    void close() {
        closed = true;
        queue.clear();
        if (connection != null) {
            connection.fail();
        }
    }
}
