package dev.raftd.server.http;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts the response bytes that the client of one connection has not read yet. Thread-safe.
///
/// The first [#UNSHARED_BYTES] count only for this connection. Bytes beyond that also count towards the limit of [LargeResponses], which
/// all connections share. Watch events can wait, so they pause at half of that limit and leave the rest for responses that cannot wait.
/// A connection that holds no shared memory can then still borrow from a small reserve, so that slow clients do not stop its watches.
final class UnreadResponses {
    private static final int UNSHARED_BYTES = LargeResponses.LARGE_BYTES;
    private static final int BLOCK_BYTES = 64 << 10;
    /// A client makes progress when it has read 1/64 of its memory, so it cannot keep the memory by reading a few bytes at a time.
    static final int PROGRESS_DIVISOR = 64;

    private final LargeResponses allConnections;
    private final @Nullable Runnable close;
    /// Resumes the watches that wait for memory.
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private boolean waitsForOthers;
    private boolean evicted;
    private long bytes;
    /// The bytes reserved in [#allConnections].
    private volatile long sharedBytes;
    /// Returned to the reserve when [#sharedBytes] drops to 0.
    private long borrowedBytes;
    private long progressNanos;
    private long bytesSinceProgress;

    /// @param close closes the connection, on any thread; null if the connection detects by itself that its client has stalled
    UnreadResponses(LargeResponses allConnections, @Nullable Runnable close) {
        this.allConnections = allConnections;
        this.close = close;
    }

    /// @return whether there was room for a response
    boolean add(long size) {
        long shortfall;
        synchronized (this) {
            shortfall = shortfall(size);
            if (shortfall <= 0) {
                return count(size);
            }
        }
        return allConnections.makeRoom(roundUpToBlocks(shortfall), this) && count(size);
    }

    /// @return false if the connection was evicted
    boolean addIgnoringLimit(long size) {
        return count(size);
    }

    /// Like [#add], for watch events.
    ///
    /// @param retry if there is no room, runs once when there may be room again; must not block
    boolean addOrWait(long size, Runnable retry) {
        synchronized (this) {
            if (shortfall(size) <= 0 || !allConnections.isMemoryLow()) {
                return count(size);
            }
            if (sharedBytes == 0 && !evicted && allConnections.borrow(size)) {
                borrowedBytes = size;
                return count(size);
            }
            waiting.add(retry);
            if (waitsForOthers) {
                return false;
            }
            waitsForOthers = true;
        }
        allConnections.whenFree(() -> resumeWaiting(true));
        return false;
    }

    private long shortfall(long size) {
        return bytes + size - UNSHARED_BYTES - sharedBytes;
    }

    private synchronized boolean count(long size) {
        if (evicted) {
            return false;
        }
        long shortfall = shortfall(size);
        if (shortfall > 0) {
            if (sharedBytes == 0) {
                progressNanos = System.nanoTime();
            }
            resize(sharedBytes + roundUpToBlocks(shortfall));
        }
        bytes += size;
        return true;
    }

    private void resize(long newSharedBytes) {
        allConnections.resize(this, sharedBytes, newSharedBytes);
        sharedBytes = newSharedBytes;
        if (newSharedBytes == 0 && borrowedBytes > 0) {
            allConnections.repay(borrowedBytes);
            borrowedBytes = 0;
        }
    }

    /// The client has read a response, or the connection was closed.
    void remove(long size) {
        boolean resumesOwn;
        synchronized (this) {
            bytes -= size;
            long needed = roundUpToBlocks(Math.max(0, bytes - UNSHARED_BYTES));
            // release only when several blocks are free, because the next response may need one again
            if (sharedBytes > 0 && (sharedBytes - needed > BLOCK_BYTES || needed == 0)) {
                resize(needed);
            }
            resumesOwn = bytes == 0 && !waiting.isEmpty();
        }
        allConnections.resumeWaiting();
        if (resumesOwn) {
            resumeWaiting(false);
        }
    }

    /// @param byOthers whether [#allConnections] has removed this connection from its queue
    private void resumeWaiting(boolean byOthers) {
        List<Runnable> tasks;
        synchronized (this) {
            waitsForOthers &= !byOthers;
            tasks = List.copyOf(waiting);
            waiting.clear();
        }
        tasks.forEach(Runnable::run);
    }

    private static long roundUpToBlocks(long size) {
        return (size + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }

    /// Flow control has allowed these bytes, which may be part of a response, to be sent.
    void sent(int size) {
        if (sharedBytes == 0) {
            return;
        }
        synchronized (this) {
            bytesSinceProgress += size;
            if (bytesSinceProgress >= sharedBytes / PROGRESS_DIVISOR) {
                bytesSinceProgress = 0;
                progressNanos = System.nanoTime();
            }
        }
    }

    long sharedBytes() {
        return sharedBytes;
    }

    /// Whether the connection holds shared memory and has made no progress for this long.
    synchronized boolean isStalled(int millis) {
        return close != null && sharedBytes > 0 && ResponseOutput.hasElapsed(progressNanos, System.nanoTime(), millis);
    }

    /// Closes the connection. Its memory counts as free immediately, so that the response that needs it does not fail.
    void evict() {
        synchronized (this) {
            evicted = true;
            resize(0);
        }
        if (close != null) {
            close.run();
        }
        allConnections.resumeWaiting();
    }
}
