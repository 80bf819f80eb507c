package dev.raftd.server.network.net;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Counts the response bytes that the client of one connection has not read yet. Thread-safe.
///
/// The first [LargeResponses#unsharedBytes] count only for this connection. Bytes beyond that also count towards the limit of
/// [LargeResponses], which all connections share. Watch events and streamed responses can wait, so they pause at half of that limit and
/// leave the rest to the others. A connection that holds no shared memory can then still borrow from a small reserve, so that slow clients
/// do not stop its watches.
public final class UnreadResponses {
    /// A response of this size takes less memory than waiting would.
    private static final int TINY_BYTES = 1 << 10;
    private static final int MODEST_BYTES = 256 << 10;

    private final LargeResponses allConnections;
    private final Runnable close;
    private final ReadProgress progress = new ReadProgress();
    /// Resumes the watches that wait for memory.
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private boolean waitsForOthers;
    private boolean evicted;
    private long bytes;
    /// The bytes reserved in [#allConnections].
    private volatile long sharedBytes;
    /// Returned to the reserve when [#sharedBytes] drops to 0.
    private long borrowedBytes;

    /// @param close closes the connection, on any thread
    public UnreadResponses(LargeResponses allConnections, Runnable close) {
        this.allConnections = allConnections;
        this.close = close;
    }

    /// Whether a response may be built in one piece now. If not, it should be a [StreamedResponse], which waits for memory.
    public boolean hasRoom(long size) {
        if (size <= TINY_BYTES || !allConnections.isMemoryLow()) {
            return true;
        }
        synchronized (this) {
            return shortfall(size) <= 0 || (sharedBytes < MODEST_BYTES && !allConnections.isAlmostFull());
        }
    }

    /// @return whether there was room for a response
    public boolean add(long size) {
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
    public synchronized boolean addIgnoringLimit(long size) {
        // otherwise, many connections could each borrow a little and then hold much more
        if (borrowedBytes > 0 && size > borrowedBytes) {
            allConnections.borrowAnyway(size - borrowedBytes);
            borrowedBytes = size;
        }
        return count(size);
    }

    /// Like [#add], for bytes that can wait.
    ///
    /// @param retry if there is no room, runs once when there may be room again; must not block
    public boolean addOrWait(long size, Runnable retry) {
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
        allConnections.whenFree(this);
        return false;
    }

    private long shortfall(long size) {
        return bytes + size - allConnections.unsharedBytes() - sharedBytes;
    }

    private synchronized boolean count(long size) {
        if (evicted) {
            return false;
        }
        long shortfall = shortfall(size);
        if (shortfall > 0) {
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
    public void remove(long size) {
        boolean resumesOwn;
        synchronized (this) {
            bytes -= size;
            long needed = roundUpToBlocks(Math.max(0, bytes - allConnections.unsharedBytes()));
            // release only when several blocks are free, because the next response may need one again
            if (sharedBytes > 0 && (sharedBytes - needed > allConnections.unsharedBytes() || needed == 0)) {
                resize(needed);
            }
            resumesOwn = bytes == 0 && !waiting.isEmpty();
        }
        allConnections.resumeWaiting();
        if (resumesOwn) {
            resumeWaiting(false, LargeResponses.RESUMED_MAX);
        }
    }

    void resumeByOthers(int countMax) {
        resumeWaiting(true, countMax);
    }

    /// @param byOthers whether [#allConnections] has removed this connection from its queue
    private void resumeWaiting(boolean byOthers, int countMax) {
        List<Runnable> tasks;
        boolean hasMore;
        synchronized (this) {
            waitsForOthers &= !byOthers;
            tasks = waiting.stream().limit(countMax).toList();
            tasks.forEach(waiting::remove);
            hasMore = !waiting.isEmpty() && !waitsForOthers;
            waitsForOthers |= hasMore;
        }
        if (hasMore) {
            allConnections.requeue(this);
        }
        tasks.forEach(Runnable::run);
    }

    private long roundUpToBlocks(long size) {
        int blockBytes = allConnections.unsharedBytes();
        return Math.ceilDiv(size, blockBytes) * blockBytes;
    }

    long sharedBytes() {
        return sharedBytes;
    }

    /// The connection reports its writes here.
    public ReadProgress progress() {
        return progress;
    }

    /// Whether the connection holds shared memory and has made no progress for this long.
    public boolean isStalled(int millis) {
        return sharedBytes > 0 && progress.isStalled(System.nanoTime(), millis);
    }

    /// Closes the connection. Its memory counts as free immediately, so that the response that needs it does not fail.
    void evict() {
        synchronized (this) {
            evicted = true;
            resize(0);
        }
        close.run();
        allConnections.resumeWaiting();
    }
}
