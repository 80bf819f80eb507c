package dev.raftd.server.network.transport;

import java.util.concurrent.atomic.AtomicLong;
import dev.raftd.server.network.transport.SendQueue.QueuedMessage;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Writes queued messages as HTTP chunks to a connection whose handshake was accepted. Thread-safe.
///
///     sending thread ── flush ──> few bytes, socket has room ──> written immediately
///                          └────> otherwise ──> the link's thread writes them in `run`
///
/// The sending thread writes small messages itself: that costs about as much as waking the link's thread, and has lower latency.
final class StreamWriter implements Closeable {
    /// Maximum number of queued bytes that a sender encodes and writes itself. This takes about 0.1 ms.
    private static final int DIRECT_BYTES_MAX = 128 << 10;
    /// No more messages are added to a chunk once it reaches this size, so that the first messages of a long queue are not delayed.
    private static final int CHUNK_BYTES = 128 << 10;
    private static final int INPUT_BYTES = 4 << 10;
    private static final int SIZE_DIGITS = 8;
    private static final short CRLF = '\r' << 8 | '\n';
    private static final int CHUNK_HEADER_BYTES = SIZE_DIGITS + Short.BYTES;

    /// The peer accepted data but has sent nothing for too long.
    static final class SilentPeerException extends IOException {
        private static final long serialVersionUID = 1L;

        SilentPeerException(long millis) {
            super("nothing received for " + millis + " ms");
        }
    }

    private final PeerSocket socket;
    private final SendQueue queue;
    private final TransportConfig.LinkLimits limits;
    private final PeerMetrics metrics;
    private final long peer;
    private final LongSupplier heardNanos;
    private final Receipts.Reader receipts = new Receipts.Reader();
    /// Confined to the thread in [#run].
    private final ByteBuffer input = ByteBuffer.allocate(INPUT_BYTES);
    /// The size of all frames that were taken from the queue.
    private final AtomicLong framedBytes = new AtomicLong();
    /// Guards the fields below. Senders never wait for it.
    private final ReentrantLock lock = new ReentrantLock();
    private final FrameWriter frames = new FrameWriter();
    private final ByteBuffer reusableChunk = ByteBuffer.allocate(2 * CHUNK_BYTES);
    /// The part of the current chunk that is not written yet.
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long lastProgressNanos = System.nanoTime();
    private long lastConfirmedBytes;
    private long silentSinceNanos = lastProgressNanos;
    private long lastChunkNanos = lastProgressNanos;
    /// Whether an idle period has already reset the silence timer. Only one reset is allowed, so that infrequent messages still detect a
    /// dead connection.
    private boolean hasIdled;
    private @Nullable IOException failure;

    /// @param heardNanos supplies the time at which data from the peer last arrived on any connection
    StreamWriter(PeerSocket socket, SendQueue queue, PeerLinkContext context, LongSupplier heardNanos) {
        this.socket = socket;
        this.queue = queue;
        this.heardNanos = heardNanos;
        limits = context.limits().link();
        metrics = context.metrics();
        peer = context.peer();
    }

    /// Writes the queued messages, or lets [#run] write them. Never blocks.
    void flush() {
        long bytes = queue.bytes();
        if (bytes > DIRECT_BYTES_MAX || bytes > 0 && !tryWrite()) {
            socket.wakeUp();
        }
    }

    /// How much a new message would wait behind: what is queued, or sent without a receipt.
    long aheadBytes() {
        return queue.bytes() + framedBytes.get() - receipts.confirmedBytes();
    }

    /// Returns whether all messages were written.
    private boolean tryWrite() {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            return !chunk.hasRemaining() && write();
        } catch (IOException e) {
            failure = e;
            return false;
        } catch (RuntimeException e) {
            failure = new IOException("cannot send a message: " + e, e);
            return false;
        } finally {
            lock.unlock();
        }
    }

    /// Writes the messages that senders did not write themselves. Ends when the socket is closed or the peer sends anything but
    /// [Receipts], which it does only to end the connection. If we did not watch for incoming data, we would not notice that the connection
    /// had ended until a write failed, and messages would already be lost.
    void run() throws IOException {
        boolean ended = false;
        while (!ended) {
            ended = socket.awaitInput(!awaitLockAndWrite(), limits.writeTimeoutMillis()) && !readReceipts();
        }
    }

    /// Returns false if the peer has sent anything else, or has closed the connection.
    private boolean readReceipts() throws IOException {
        int count = socket.readNow(input.clear());
        while (count > 0 && receipts.read(input.flip())) {
            count = socket.readNow(input.clear());
        }
        return count == 0;
    }

    private boolean awaitLockAndWrite() throws IOException {
        lock.lock();
        try {
            return write();
        } finally {
            lock.unlock();
        }
    }

    /// Writes at most one chunk. Returns whether nothing is left to write.
    private boolean write() throws IOException {
        if (failure != null) {
            throw failure;
        }
        long nowNanos = System.nanoTime();
        if (!chunk.hasRemaining()) {
            if (queue.size() == 0) {
                return true;
            }
            chunk = nextChunk();
            lastProgressNanos = nowNanos;
        }
        // a proxy with full buffers may accept nothing for a long time, although the peer is receiving
        long confirmedBytes = receipts.confirmedBytes();
        if (socket.writeNow(chunk) > 0 || confirmedBytes > lastConfirmedBytes) {
            lastConfirmedBytes = confirmedBytes;
            lastProgressNanos = nowNanos;
        } else if (nowNanos - lastProgressNanos >= TimeUnit.MILLISECONDS.toNanos(limits.writeTimeoutMillis())) {
            throw new InterruptedIOException("the peer accepted no data for " + limits.writeTimeoutMillis() + " ms");
        }
        if (chunk.hasRemaining()) {
            return false;
        }
        checkSilence(nowNanos);
        return queue.size() == 0;
    }

    private ByteBuffer nextChunk() throws IOException {
        ByteBuffer out = reusableChunk.clear().position(CHUNK_HEADER_BYTES);
        int count = 0;
        for (QueuedMessage next = take(); next != null; next = out.position() < CHUNK_BYTES ? take() : null) {
            int neededBytes = FrameReader.HEADER_BYTES + next.bytes() + Short.BYTES;
            if (out.remaining() < neededBytes) {
                out = ByteBuffer.allocate(out.position() + neededBytes).put(out.flip());
            }
            frames.message(next.message(), next.bytes(), out);
            count++;
        }
        int size = out.position() - CHUNK_HEADER_BYTES;
        metrics.sent(peer, count, size);
        for (int i = 0; i < SIZE_DIGITS; i++) {
            out.put(SIZE_DIGITS - 1 - i, (byte) Character.forDigit(size >>> 4 * i & 0xf, 16));
        }
        return out.putShort(SIZE_DIGITS, CRLF).putShort(CRLF).flip();
    }

    /// Counts a message as framed in the step in which it leaves the queue. Otherwise, [#aheadBytes] would miss a large one while it is
    /// encoded, and a heartbeat would wait behind it.
    private @Nullable QueuedMessage take() {
        return queue.poll(bytes -> framedBytes.addAndGet(FrameReader.HEADER_BYTES + bytes));
    }

    /// Ends the connection if data was written for a while, but nothing was received from the peer. After a network failure, the kernel
    /// would otherwise accept data for minutes; a new connection shows immediately whether the peer is reachable.
    private void checkSilence(long nowNanos) throws SilentPeerException {
        long silenceNanos = TimeUnit.MILLISECONDS.toNanos(limits.silenceMillis());
        boolean wasIdle = nowNanos - lastChunkNanos > silenceNanos;
        lastChunkNanos = nowNanos;
        if (heardNanos.getAsLong() - silentSinceNanos >= 0) {
            silentSinceNanos = nowNanos;
            hasIdled = false;
        } else if (wasIdle && !hasIdled) {
            // the last message may have been a response, which gets no reply; this one may be a vote request
            silentSinceNanos = nowNanos;
            hasIdled = true;
        } else if (nowNanos - silentSinceNanos > silenceNanos) {
            throw new SilentPeerException(limits.silenceMillis());
        }
    }

    /// Stops taking messages from the queue, so that the next connection can use it. Does not close the socket.
    @Override
    public void close() {
        lock.lock();
        try {
            failure = new IOException("the connection was closed");
        } finally {
            lock.unlock();
        }
    }
}
