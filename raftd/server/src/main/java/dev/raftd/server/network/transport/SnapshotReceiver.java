package dev.raftd.server.network.transport;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.network.transport.ActiveStreams.PeerStream;
import dev.raftd.server.network.transport.BadFrameException.FrameFault;
import dev.raftd.server.network.transport.FramedBody.FrameSink;
import dev.raftd.server.network.transport.PartialSnapshots.Partial;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import io.netty.channel.Channel;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives one snapshot: the event loop parses and validates it, a virtual thread writes it to a file.
///
/// The event loop stops reading from the connection while [#QUEUE_BYTES] are queued, so a slow disk only slows down this sender.
final class SnapshotReceiver implements FrameSink {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);
    private static final int QUEUE_BYTES = 2 << 20;
    private static final byte[] END = {};
    private static final byte[] ABORT = {};

    private final PeerServerContext server;
    private final PeerStream stream;
    private final Channel channel;
    private final SnapshotName name;
    private final Consumer<Boolean> onResult;
    private final ChunkQueue chunks;
    /// Owned by the event loop at first. A virtual thread takes ownership when the transfer starts or is aborted.
    private final @Nullable Partial existing;
    private boolean threadStarted;
    /// Confined to the event loop.
    private long arrivedBytes;

    /// @param existing the part that was received before, null if there is none; the sender continues after it
    /// @param onResult receives the result, on the event loop
    SnapshotReceiver(PeerServerContext server, PeerStream stream, Channel channel, SnapshotName name, @Nullable Partial existing,
            Consumer<Boolean> onResult) {
        this.server = server;
        this.stream = stream;
        this.channel = channel;
        this.name = name;
        this.existing = existing;
        this.onResult = onResult;
        chunks = new ChunkQueue(QUEUE_BYTES, channel.config()::setAutoRead);
        arrivedBytes = existing == null ? 0 : existing.receivedBytes();
    }

    @Override
    public void frame(byte[] array, int offset, int length) throws BadFrameException {
        if (stream.isSuperseded()) {
            return;
        }
        if (!threadStarted) {
            startWriting(PeerMessageCheck.decode(array, offset, length));
        } else {
            addChunk(Arrays.copyOfRange(array, offset, offset + length));
        }
    }

    private void startWriting(Message m) throws BadFrameException {
        PeerMessageCheck.snapshot(m, stream.peer(), server.peers().get());
        SnapshotMetadata metadata = Objects.requireNonNull(m.snapshot()).metadata();
        if (metadata.index() != name.index() || metadata.term() != name.term()
                || existing != null && !existing.metadata().equals(metadata)) {
            throw new BadFrameException(FrameFault.SHAPE, "the snapshot of index " + metadata.index() + " differs from the announced one");
        }
        threadStarted = true;
        Thread.ofVirtual().name("snapshot-from-" + Long.toUnsignedString(stream.peer())).start(() -> run(m, metadata));
    }

    private void addChunk(byte[] chunk) throws BadFrameException {
        arrivedBytes += chunk.length;
        if (arrivedBytes > name.sizeBytes()) {
            throw new BadFrameException(FrameFault.SNAPSHOT_SIZE,
                    "a snapshot exceeds its announced size of " + name.sizeBytes() + " bytes");
        }
        server.metrics().snapshotBytesMax.accumulate(arrivedBytes);
        chunks.add(chunk);
    }

    @Override
    public void end() throws BadFrameException {
        if (arrivedBytes != name.sizeBytes()) {
            throw new BadFrameException(FrameFault.SNAPSHOT_SIZE,
                    "a snapshot ends after " + arrivedBytes + " of " + name.sizeBytes() + " bytes");
        }
        chunks.end(END);
    }

    /// May be called at any time; has no effect after the end.
    @Override
    public void abort() {
        chunks.end(ABORT);
        if (!threadStarted) {
            threadStarted = true;
            Thread.ofVirtual().start(() -> release(existing, true));
        }
    }

    @Override
    public void closed() {
        abort();
    }

    private void run(Message m, SnapshotMetadata metadata) {
        boolean accepted = false;
        boolean broken = false;
        Partial partial = existing;
        try {
            if (partial == null) {
                partial = new Partial(metadata, server.member().files().receive(metadata, name.sizeBytes()));
            }
            broken = !write(partial);
            if (!broken) {
                partial.complete();
                accepted = server.member().receiver().received(m);
            }
        } catch (IOException e) {
            server.metrics().notStored(stream.peer(), String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            release(partial, broken);
            server.metrics().snapshot("in", accepted);
            boolean ok = accepted;
            runLater(() -> onResult.accept(ok), 0);
        }
    }

    /// @return whether the snapshot is complete
    private boolean write(Partial partial) throws IOException, InterruptedException {
        for (byte[] chunk = next(); chunk != END; chunk = next()) {
            if (chunk == ABORT || stream.isSuperseded()) {
                return false;
            }
            partial.write(chunk);
        }
        return true;
    }

    private byte[] next() throws InterruptedException {
        byte[] chunk = chunks.next(server.config().limits().snapshots().timeoutMillis());
        return chunk == null ? ABORT : chunk;
    }

    /// Releases the snapshot, and keeps the part if the connection broke, so that another connection can resume.
    private void release(@Nullable Partial partial, boolean broken) {
        if (partial == null || !broken || partial.receivedBytes() == 0) {
            if (partial != null) {
                partial.close();
            }
            server.streams().partials().release(name);
            return;
        }
        server.streams().partials().keep(name, partial);
        Runnable expire = () -> Thread.ofVirtual().start(() -> server.streams().partials().expire(name, partial));
        runLater(expire, server.config().limits().snapshots().resumeMillis());
    }

    private void runLater(Runnable task, long millis) {
        try {
            channel.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the peer port was closed before it could respond to the snapshot from peer {}",
                    Long.toUnsignedString(stream.peer()));
        }
    }
}
