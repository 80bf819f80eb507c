package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.server.network.transport.TransportConfig.TransportLimits;
import dev.raftd.server.replica.host.Transport.Snapshots;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import okio.Buffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends snapshots to one peer, one at a time, each on its own virtual thread and connection. Holds one chunk in memory.
final class SnapshotSender {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);
    /// Maximum number of requests per snapshot, including those that the receiver redirects to another offset.
    private static final int ATTEMPTS_MAX = 10;
    /// Limits the kernel's send buffer. With megabytes in the buffer, a transfer over a slow link would appear to be stuck.
    private static final int SEND_BUFFER_BYTES = 256 << 10;

    private final PeerLinkContext context;
    private final Snapshots files;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile boolean closed;
    private volatile @Nullable PeerExchange exchange;
    private volatile @Nullable RunningTransfer sending;

    SnapshotSender(PeerLinkContext context) {
        this.context = context;
        files = context.snapshots();
    }

    void send(Message m) {
        if (closed || !busy.compareAndSet(false, true)) {
            context.receiver().snapshotSent(context.peer(), false);
            return;
        }
        Thread.ofVirtual().name("peer-" + context.name() + "-snapshot").start(() -> run(m));
    }

    private record RunningTransfer(SnapshotName name, SnapshotBody body, long sinceNanos) {}

    /// The progress of the running transfer, null if there is none. Thread-safe.
    Evidence.@Nullable SnapshotProgress progress() {
        RunningTransfer now = sending;
        return now == null
                ? null
                : new Evidence.SnapshotProgress(now.name.index(), now.body.offset + now.body.sent, now.name.sizeBytes(),
                        PeerLink.millisSince(now.sinceNanos));
    }

    void close() {
        closed = true;
        PeerExchange current = exchange;
        if (current != null) {
            current.close();
        }
    }

    private void run(Message m) {
        boolean ok = false;
        try {
            ok = transfer(m);
        } finally {
            sending = null;
            busy.set(false);
            context.metrics().snapshot("out", ok);
            context.receiver().snapshotSent(context.peer(), ok);
        }
    }

    private boolean transfer(Message m) {
        Snapshot snapshot = Objects.requireNonNull(m.snapshot(), "a MsgSnap has a snapshot");
        try (Snapshots.SnapshotBytes source = files.openToSend(snapshot.metadata())) {
            if (source == null) {
                return false;
            }
            Message withoutData = m.toBuilder().snapshot(new Snapshot(new byte[0], snapshot.metadata())).build();
            return transfer(withoutData, source,
                    new SnapshotName(snapshot.metadata().index(), snapshot.metadata().term(), source.sizeBytes(), source.checksum()));
        } catch (IOException e) {
            LOG.warn("cannot read the snapshot for peer {}: {}", context.name(), e.getMessage());
            return false;
        }
    }

    /// Continues at the offset that the receiver requests. Retries after a broken connection as long as each attempt makes progress.
    private boolean transfer(Message m, Snapshots.SnapshotBytes source, SnapshotName name) {
        long offset = 0;
        long startNanos = System.nanoTime();
        for (int i = 0; i < ATTEMPTS_MAX && !closed; i++) {
            SnapshotBody body = new SnapshotBody(m, source, offset);
            sending = new RunningTransfer(name, body, startNanos);
            switch (attempt(body, name)) {
                case Accepted accepted -> {
                    LOG.info("sent the snapshot of index {} to peer {}", name.index(), context.name());
                    return true;
                }
                case StartAt at -> offset = at.offset();
                case Broken broken -> {
                    LOG.info("cannot send the snapshot of index {} to peer {}: {}", name.index(), context.name(), broken.why());
                    if (body.sent == 0) {
                        return false;
                    }
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(context.limits().link().backoffMillisMax()));
                }
                case SnapshotRefused refused -> {
                    LOG.info("the snapshot of index {} was rejected by peer {}: {}", name.index(), context.name(), refused.why());
                    return false;
                }
            }
        }
        return false;
    }

    /// The result of one request.
    private sealed interface SendOutcome {}

    private record Accepted() implements SendOutcome {}

    /// The receiver requests another offset.
    private record StartAt(long offset) implements SendOutcome {}

    private record Broken(String why) implements SendOutcome {}

    private record SnapshotRefused(String why) implements SendOutcome {}

    private SendOutcome attempt(SnapshotBody body, SnapshotName name) {
        int timeoutMillis = context.limits().snapshots().timeoutMillis();
        try (PeerExchange current = context.dial()) {
            exchange = current;
            if (closed) {
                return new SnapshotRefused("closed");
            }
            PeerExchange.Response response = current.openStream(PeerPaths.SNAPSHOT,
                    context.handshake().add(PeerPaths.SNAPSHOT_NAME, name.toString()).add(PeerPaths.OFFSET, Long.toString(body.offset)),
                    timeoutMillis);
            if (response.isContinue()) {
                body.writeTo(current, timeoutMillis);
                response = current.response(timeoutMillis);
                if (response.status() == 200) {
                    return new Accepted();
                }
            }
            String offset = response.header(PeerPaths.OFFSET);
            boolean hasOffset = offset.matches("\\d{1,18}") && Long.parseLong(offset) <= name.sizeBytes();
            return hasOffset ? new StartAt(Long.parseLong(offset)) : new SnapshotRefused(context.refusal(response));
        } catch (IOException e) {
            return new Broken(String.valueOf(e.getMessage()));
        }
    }

    private final class SnapshotBody {
        private final Message message;
        private final Snapshots.SnapshotBytes source;
        private final long offset;
        /// Bytes sent so far. Other threads read it to report progress.
        private volatile long sent;

        SnapshotBody(Message message, Snapshots.SnapshotBytes source, long offset) {
            this.message = message;
            this.source = source;
            this.offset = offset;
        }

        void writeTo(PeerExchange to, int timeoutMillis) throws IOException {
            to.socket().limitSendBuffer(SEND_BUFFER_BYTES);
            FrameWriter writer = new FrameWriter();
            Buffer frame = new Buffer();
            writer.message(message, frame);
            to.chunk(frame.readByteArray(), timeoutMillis);
            byte[] buffer = new byte[FrameReader.HEADER_BYTES + chunkBytes()];
            long startNanos = System.nanoTime();
            boolean more = true;
            while (more) {
                ByteBuffer chunk = ByteBuffer.wrap(buffer, FrameReader.HEADER_BYTES, chunkBytes()).slice();
                more = source.read(chunk, offset + sent);
                int bytes = chunk.position();
                if (bytes > 0) {
                    byte[] filled = chunk.hasRemaining() ? Arrays.copyOf(buffer, FrameReader.HEADER_BYTES + bytes) : buffer;
                    writer.completeFrame(filled);
                    to.chunk(filled, timeoutMillis);
                }
                sent = sent + bytes;
                throttle(sent, startNanos);
            }
            if (offset + sent != source.sizeBytes()) {
                throw new IOException("the file has " + (offset + sent) + " bytes, expected " + source.sizeBytes());
            }
            to.chunk(new byte[0], timeoutMillis);
        }

        /// Sends several chunks per second even at a low rate, so that the receiver does not time out.
        private int chunkBytes() {
            TransportLimits limits = context.limits();
            return Math.clamp(limits.snapshots().bytesPerSecond() / 4, 1, limits.snapshots().chunkBytes());
        }

        /// Waits until the rate limit allows this many bytes.
        private void throttle(long sent, long startNanos) {
            double dueNanos = (double) sent / context.limits().snapshots().bytesPerSecond() * TimeUnit.SECONDS.toNanos(1);
            long waitNanos = (long) dueNanos - (System.nanoTime() - startNanos);
            if (waitNanos > 0) {
                LockSupport.parkNanos(waitNanos);
            }
        }
    }
}
