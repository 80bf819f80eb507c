package dev.raftd.simulation.world;

import dev.raftd.raftpb.Message;
import dev.raftd.server.network.transport.MemoryPort;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.storage.SnapshotFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The transfer of one snapshot to a peer, chunk by chunk, on its own connection.
final class SnapshotTransfer {
    /// Each chunk waits for the previous one to arrive, so more chunks would take too long.
    private static final int CHUNKS_MAX = 64;

    private final World world;
    private final SimProcess from;
    private final MemoryPort port;
    private final SnapshotFiles files;
    private final Message message;
    private final String url;
    private final SimNet.Path path;
    private final Wire.Flow flow;
    private byte[] frame = new byte[0];
    private long waitingSinceNanos;
    /// Time on the wire does not count, because the daemon limits only the time without progress.
    private long deadlineNanos;
    private Transport.Snapshots.@Nullable SnapshotBytes source;
    private MemoryPort.@Nullable Inbound inbound;
    private @Nullable SimProcess to;
    private boolean finished;
    private int chunkBytes;
    private long sentBytes;

    SnapshotTransfer(World world, SimProcess from, MemoryPort port, SnapshotFiles files, Message message) {
        this.world = world;
        this.from = from;
        this.port = port;
        this.files = files;
        this.message = message;
        url = from.transport().urlOf(message.to());
        path = world.net.pathTo(from.node(), url);
        flow = path.wire.new Flow(_ -> segmentLeft());
    }

    void begin() {
        world.events.after(10_000, () -> from.run(this::open));
        deadlineNanos = world.events.nowNanos() + 20 * world.parameters.electionNanos();
        world.events.at(deadlineNanos, this::expire);
    }

    private void expire() {
        if (deadlineNanos > world.events.nowNanos()) {
            world.events.at(deadlineNanos, this::expire);
        } else {
            end(false);
        }
    }

    private void open() {
        try {
            source = files.openToSend(Objects.requireNonNull(message.snapshot()).metadata());
        } catch (IOException e) {
            from.node().trace("cannot read a snapshot: " + e.getMessage());
        }
        if (source == null) {
            end(false);
            return;
        }
        MemoryPort.Hello hello = port.hello(message.to());
        path.travel(() -> arrive(hello));
    }

    private void arrive(MemoryPort.Hello hello) {
        SimProcess receiver = path.receiverAt(url);
        if (receiver == null) {
            end(false);
            return;
        }
        long bytes = Objects.requireNonNull(source).sizeBytes();
        SimNet.Line line = path.line();
        chunkBytes = (int) Math.max(line == null ? world.parameters.network().chunkBytes() : line.socketBufferBytes(), bytes / CHUNKS_MAX);
        receiver.run(() -> receiver.transport().open(hello, bytes, () -> end(false), opening -> opened(opening, receiver)));
    }

    private void opened(MemoryPort.OpenedConnection opening, SimProcess receiver) {
        inbound = opening.inbound();
        to = receiver;
        if (inbound == null || finished) {
            end(false);
            return;
        }
        next(port.snapshotFrame(message));
    }

    private void next(byte[] nextFrame) {
        frame = nextFrame;
        waitingSinceNanos = world.events.nowNanos();
        flow.send(frame);
    }

    private void segmentLeft() {
        deadlineNanos += world.events.nowNanos() - waitingSinceNanos;
        waitingSinceNanos = world.events.nowNanos();
        if (flow.isIdle()) {
            byte[] whole = frame;
            path.travel(() -> deliver(whole));
        }
    }

    private void deliver(byte[] whole) {
        SimProcess receiver = Objects.requireNonNull(to);
        if (finished || !receiver.isAlive() || !from.isAlive()) {
            end(false);
            return;
        }
        receiver.run(() -> {
            // the transfer may have ended while the receiver was paused
            if (!finished && Objects.requireNonNull(inbound).feed(whole) != null) {
                end(false);
            }
        });
        from.run(this::read);
    }

    private void read() {
        if (finished) {
            return;
        }
        ByteBuffer chunk = ByteBuffer.allocate(chunkBytes);
        try {
            boolean more = Objects.requireNonNull(source).read(chunk, sentBytes);
            sentBytes += chunk.position();
            if (chunk.flip().hasRemaining()) {
                next(port.chunkFrame(chunk));
            } else if (!more) {
                path.travel(this::finish);
            }
        } catch (IOException e) {
            end(false);
        }
    }

    private void finish() {
        SimProcess receiver = Objects.requireNonNull(to);
        if (finished || !receiver.isAlive()) {
            end(false);
            return;
        }
        receiver.run(() -> {
            boolean accepted = Objects.requireNonNull(inbound).finish();
            world.coverage.hit(accepted ? "snapshot received" : "snapshot rejected");
            path.back().travel(() -> end(accepted));
        });
    }

    private void end(boolean ok) {
        if (finished) {
            return;
        }
        finished = true;
        flow.close();
        if (inbound != null && to != null) {
            var _ = to.call(inbound::abort);
        }
        close();
        from.run(() -> from.transport().snapshotSent(message.to(), ok));
    }

    private void close() {
        if (source != null) {
            try {
                source.close();
            } catch (IOException e) {
                from.node().trace("cannot close a snapshot: " + e.getMessage());
            }
        }
    }
}
