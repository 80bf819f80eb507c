package dev.raftd.server.network.net;

import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Uncaught;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A response of any size that is encoded as the client takes it.
///
///     body.write ─> pace: reserve memory ─> fill a chunk ─> pace: send it, wait until the client has taken it ─> …
///
/// The body is plain sequential code on a thread of the [ReadPool]. Writing never blocks; the body calls [#pace] between its items, where
/// it holds no large objects. Confined to that thread, except for [#abort] and [#waitingNanos].
public final class StreamedResponse extends OutputStream {
    /// A chunk ends with the item that fills it.
    static final int CHUNK_BYTES = 128 << 10;
    private static final int CHUNK_CAPACITY = CHUNK_BYTES + (16 << 10);
    /// How long a client may take for each [#CHUNK_BYTES]. The limit exists because a body may hold a view of the store.
    private static final Duration CHUNK_TIMEOUT = Duration.ofMinutes(1);
    /// A response of this size, such as a usual page of a list, does not pause between its chunks.
    private static final int UNPAUSED_BYTES = 2 << 20;
    private static final int ITEMS_PER_TURN = 16 << 10;

    /// Writes the bytes of a response.
    @FunctionalInterface
    public interface Body {
        void write(StreamedResponse out) throws Exception;

        /// Called once, after [#write] or instead of it. The last chunk is sent afterwards, so that the client's next request finds the body's
        /// resources free.
        default void close() {}
    }

    /// A protocol's side of a response.
    public interface Sink extends Executor {
        /// Sends a chunk and releases it. Called on the event loop.
        ///
        /// @param written receives whether the client has taken the chunk
        void write(ByteBuf chunk, boolean last, Consumer<Boolean> written);

        /// Called once on the event loop, after the last chunk.
        ///
        /// @param failure null if the response is complete
        void ended(@Nullable Throwable failure);
    }

    /// Why a response ends early.
    public enum AbortReason {
        CLIENT_GONE("the client has closed the connection or cancelled the request"),
        CLIENT_STALLED("the client stopped reading the response for " + CHUNK_TIMEOUT.toSeconds() + " s; request it again"),
        VIEW_REVOKED("open responses keep too much compacted data in memory or on disk; request it again");

        private final String sentence;

        AbortReason(String sentence) {
            this.sentence = sentence;
        }
    }

    /// Unwinds the body of an aborted response. Has no stack trace, because the reason is sufficient.
    public static final class AbortedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final AbortReason reason;

        private AbortedException(AbortReason reason) {
            super(reason.sentence, null, false, false);
            this.reason = reason;
        }

        public AbortReason reason() {
            return reason;
        }
    }

    private final ReadPool pool;
    private final UnreadResponses unread;
    private final Sink sink;
    private final Duration chunkTimeout;
    /// One permit for each event that may end a wait.
    private final Semaphore signals = new Semaphore(0);
    private final AtomicReference<@Nullable AbortReason> abortReason = new AtomicReference<>();
    private volatile long waitingSinceNanos;
    private volatile boolean waiting;
    private @Nullable ByteBuf chunk;
    private int reservedBytes;
    private int items;
    private long sentBytes;
    private LongUnaryOperator pauses = _ -> 0;
    private long workingSinceNanos;

    public StreamedResponse(ReadPool pool, UnreadResponses unread, Sink sink) {
        this(pool, unread, sink, CHUNK_TIMEOUT);
    }

    public StreamedResponse(ReadPool pool, UnreadResponses unread, Sink sink, Duration chunkTimeout) {
        this.pool = pool;
        this.unread = unread;
        this.sink = sink;
        this.chunkTimeout = chunkTimeout;
    }

    public void start(Body body) {
        pool.execute(() -> {
            Throwable failure = run(body);
            sink.execute(() -> sink.ended(failure));
        });
    }

    private @Nullable Throwable run(Body body) {
        try {
            writeAndClose(body);
            send(true, () -> {});
            return null;
        } catch (Exception | Error e) {
            Uncaught.haltIfBroken(e);
            // Jackson wraps the exceptions of a collection that it writes
            return e.getCause() instanceof AbortedException aborted ? aborted : e;
        } finally {
            ReferenceCountUtil.release(chunk);
            unread.remove(reservedBytes);
        }
    }

    private void writeAndClose(Body body) throws Exception {
        try {
            requireNotAborted();
            body.write(this);
        } finally {
            body.close();
        }
    }

    /// Ends the response at its next call of [#pace]. Only the first reason counts.
    public void abort(AbortReason reason) {
        abortReason.compareAndSet(null, reason);
        signals.release();
    }

    /// How long the response has been waiting for its client or for memory; 0 while it works.
    public long waitingNanos(long nowNanos) {
        return waiting ? nowNanos - waitingSinceNanos : 0;
    }

    /// Sends the chunk if it is full, and waits until there is memory for more bytes. A body calls it before each item.
    public void pace() {
        checkpoint();
        if (chunk != null && chunk.readableBytes() >= CHUNK_BYTES) {
            long timeoutNanos = chunkTimeout.toNanos() * (chunk.readableBytes() / CHUNK_BYTES);
            long workNanos = System.nanoTime() - workingSinceNanos;
            await(written -> send(false, written), timeoutNanos);
            giveWay(sentBytes > UNPAUSED_BYTES ? workNanos : 0);
        }
        while (reservedBytes == 0) {
            AtomicBoolean mayRetry = new AtomicBoolean();
            if (unread.addOrWait(CHUNK_CAPACITY, () -> signal(mayRetry))) {
                reservedBytes = CHUNK_CAPACITY;
            } else {
                await(mayRetry, Long.MAX_VALUE);
            }
        }
    }

    /// Lets other responses work now and then. A body calls it for each item that it reads without writing.
    public void checkpoint() {
        if (++items % ITEMS_PER_TURN == 0) {
            long workNanos = System.nanoTime() - workingSinceNanos;
            pool.pause(Thread::yield);
            giveWay(workNanos);
        }
        requireNotAborted();
    }

    /// Makes a long response pause between its steps.
    ///
    /// @param pauseNanos gives the length of the pause for the length of the step
    public void pauseBy(LongUnaryOperator pauseNanos) {
        pauses = pauseNanos;
        workingSinceNanos = System.nanoTime();
    }

    private void giveWay(long workNanos) {
        long pauseNanos = workNanos == 0 ? 0 : pauses.applyAsLong(workNanos);
        if (pauseNanos > 0) {
            pool.pause(() -> LockSupport.parkNanos(pauseNanos));
        }
        workingSinceNanos = System.nanoTime();
    }

    /// The number of bytes that were written so far.
    public long sizeBytes() {
        return sentBytes + (chunk == null ? 0 : chunk.readableBytes());
    }

    /// Waits until a claim is granted. The body must release it.
    public void await(Budget.Claim claim) {
        await(claim::acquire, Long.MAX_VALUE);
    }

    /// @param action receives the task that ends the wait
    private void await(Consumer<Runnable> action, long timeoutNanos) {
        AtomicBoolean done = new AtomicBoolean();
        action.accept(() -> signal(done));
        await(done, timeoutNanos);
    }

    private void signal(AtomicBoolean done) {
        done.set(true);
        signals.release();
    }

    private void await(AtomicBoolean done, long timeoutNanos) {
        waitingSinceNanos = System.nanoTime();
        waiting = true;
        pool.pause(() -> {
            try {
                while (!done.get() && abortReason.get() == null) {
                    if (!signals.tryAcquire(timeoutNanos - (System.nanoTime() - waitingSinceNanos), TimeUnit.NANOSECONDS)) {
                        abort(AbortReason.CLIENT_STALLED);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                abort(AbortReason.CLIENT_GONE);
            }
        });
        waiting = false;
        requireNotAborted();
    }

    private void requireNotAborted() {
        AbortReason reason = abortReason.get();
        if (reason != null) {
            throw new AbortedException(reason);
        }
    }

    /// The chunk's actual size replaces the reservation, because a large item may have exceeded it.
    private void send(boolean last, Runnable written) {
        ByteBuf full = chunk();
        int countedBytes = full.capacity();
        if (!unread.addIgnoringLimit(countedBytes)) {
            throw new AbortedException(AbortReason.CLIENT_GONE);
        }
        unread.remove(reservedBytes);
        reservedBytes = 0;
        sentBytes += full.readableBytes();
        chunk = null;
        sink.execute(() -> sink.write(full, last, taken -> {
            unread.remove(countedBytes);
            if (taken) {
                written.run();
            } else {
                abort(AbortReason.CLIENT_GONE);
            }
        }));
    }

    private ByteBuf chunk() {
        if (chunk == null) {
            chunk = ByteBufAllocator.DEFAULT.directBuffer(CHUNK_CAPACITY);
        }
        return chunk;
    }

    @Override
    public void write(int b) {
        chunk().writeByte(b);
    }

    @Override
    public void write(byte[] bytes) {
        write(bytes, 0, bytes.length);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        chunk().writeBytes(bytes, offset, length);
    }
}
