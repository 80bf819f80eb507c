package dev.raftd.simulation.world;

import dev.raftd.raftpb.Message;
import dev.raftd.server.network.transport.ExpressRules;
import dev.raftd.server.network.transport.MemoryPort;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// An accepted connection that carries bytes from one process to another.
///
/// Data arrives in order, unless a fault reorders it. Between sites, a large frame arrives in parts. Delivery continues after the sender
/// has ended, until the receiving process ends or the connection breaks.
public final class SimConnection {
    private static final int CATCH_UP_NANOS = 2_000_000;
    private static final int FRAMES_IN_FLIGHT_MAX = 32;

    private final World world;
    private final SimNet.Path path;
    private final SimProcess to;
    private final MemoryPort.Hello hello;
    private final MemoryPort.Inbound inbound;
    private final Runnable onDelivered;
    private final Runnable onBroken;
    private final Deque<byte[]> inFlight = new ArrayDeque<>();
    private final Wire.Flow flow;
    /// The bytes that were sent and have not arrived.
    private long bufferedBytes;
    private long arrivedNanos;
    private int scheduledArrivals;
    private boolean broken;
    private boolean isFinishing;
    private boolean corrupted;
    private boolean feeding;

    /// @param onDelivered notifies the sender that data arrived
    /// @param onBroken    notifies the sender some time after the connection broke
    SimConnection(World world, SimNet.Path path, SimProcess to, MemoryPort.Hello hello, MemoryPort.Inbound inbound, Runnable onDelivered,
            Runnable onBroken) {
        this.world = world;
        this.path = path;
        this.to = to;
        this.hello = hello;
        this.inbound = inbound;
        this.onDelivered = onDelivered;
        this.onBroken = onBroken;
        flow = path.wire.new Flow(this::left);
        arrivedNanos = world.events.nowNanos();
    }

    public MemoryPort.Hello hello() {
        return hello;
    }

    public SimProcess to() {
        return to;
    }

    /// Whether the sender may write another frame.
    boolean hasRoom() {
        SimNet.Line line = path.line();
        return line == null ? inFlight.size() < FRAMES_IN_FLIGHT_MAX : bufferedBytes < line.socketBufferBytes();
    }

    /// Whether the receiver has ended without a notice, as in a power failure.
    boolean isHalfOpen() {
        return !broken && !to.isAlive();
    }

    public boolean isBroken() {
        return broken;
    }

    void send(byte[] frame) {
        if (broken) {
            return;
        }
        bufferedBytes += frame.length;
        flow.send(frame);
    }

    /// Sends a copy of the message beside the stream, if the daemon would. The receiver accepts it only while the stream carries bytes.
    boolean sendCopy(Message m) {
        if (broken || !ExpressRules.overtakes(m, bufferedBytes)) {
            return false;
        }
        path.travelBeside(() -> to.after(0, () -> {
            if (!broken && world.events.nowNanos() - arrivedNanos <= Math.max(RunParameters.SECOND, world.parameters.electionNanos())) {
                to.transport().receiveCopy(m);
            }
        }));
        return true;
    }

    private void left(byte[] bytes) {
        inFlight.add(bytes);
        scheduledArrivals++;
        path.travel(this::arrive);
    }

    private void arrive() {
        if (to.isAlive() && to.node().isPaused()) {
            // after a pause, the backlog is processed gradually, interleaved with new requests
            world.events.at(to.node().pausedUntilNanos() + path.random.below(CATCH_UP_NANOS), this::arrive);
            return;
        }
        scheduledArrivals--;
        byte[] frame = next();
        if (frame == null || broken) {
            return;
        }
        if (!to.isAlive()) {
            fail();
            return;
        }
        bufferedBytes -= frame.length;
        arrivedNanos = world.events.nowNanos();
        deliver(frame);
        if (scheduledArrivals < inFlight.size()) {
            scheduledArrivals++;
            path.travel(this::arrive);
        }
        onDelivered.run();
        if (isFinishing) {
            finish();
        }
    }

    /// Ends the connection after the data in flight has arrived.
    void finish() {
        isFinishing = true;
        if (inFlight.isEmpty() && flow.isIdle()) {
            fail();
        }
    }

    private byte @Nullable [] next() {
        boolean overtakes = inFlight.size() > 1 && path.isAffectedBy(FaultKind.REORDER);
        return overtakes ? inFlight.pollLast() : inFlight.poll();
    }

    private void deliver(byte[] frame) {
        if (path.isAffectedBy(FaultKind.LOSS)) {
            return;
        }
        if (path.isAffectedBy(FaultKind.DUPLICATE)) {
            inFlight.add(frame);
            bufferedBytes += frame.length;
        }
        if (path.takePendingCorruption()) {
            corrupted = true;
            feed(corrupt(frame));
        } else {
            feed(frame);
        }
    }

    private byte[] corrupt(byte[] frame) {
        byte[] corrupt = frame.clone();
        corrupt[path.random.below(corrupt.length)] ^= (byte) (1 << path.random.below(8));
        world.coverage.hit("byte corrupted in transit");
        return corrupt;
    }

    /// Whether the data that is arriving now may be corrupted.
    boolean isCorrupted() {
        return corrupted;
    }

    private void feed(byte[] bytes) {
        feeding = true;
        String error = to.transport().feed(this, inbound, bytes);
        feeding = false;
        if (error != null) {
            to.node().trace("closes the connection from member " + inbound.peer() + ": " + error);
            fail();
        }
    }

    /// Breaks the connection in the middle of a frame, so that only the first part of the frame arrives.
    void reset() {
        byte[] frame = inFlight.poll();
        if (frame != null && frame.length > 1 && to.isAlive() && !broken && !feeding && !to.node().isPaused()) {
            byte[] part = new byte[1 + path.random.below(frame.length - 1)];
            System.arraycopy(frame, 0, part, 0, part.length);
            world.coverage.hit("frame cut in the middle");
            feed(part);
        }
        fail();
    }

    /// Breaks the connection and notifies both ends.
    void fail() {
        if (!broken) {
            broken = true;
            inFlight.clear();
            flow.close();
            inbound.abort();
            path.back().travel(onBroken);
            path.travel(() -> to.run(inbound::ended));
        }
    }
}
