package dev.raftd.server.http;

/// Counts the responses of one HTTP/2 connection that its client has not read yet. Confined to the connection's event loop.
///
/// Up to [#UNSHARED_BYTES], they count only for this connection. Bytes beyond that also count towards the limit of [LargeResponses], which
/// all connections share.
final class UnreadResponses {
    private static final int UNSHARED_BYTES = LargeResponses.LARGE_BYTES;
    private static final int BLOCK_BYTES = 64 << 10;

    private final LargeResponses allConnections;
    private long bytes;
    /// The bytes reserved in [#allConnections].
    private long sharedBytes;
    private long lastReadNanos;

    UnreadResponses(LargeResponses allConnections) {
        this.allConnections = allConnections;
    }

    /// @return whether there was room for a response
    boolean add(int size) {
        long missing = bytes + size - UNSHARED_BYTES - sharedBytes;
        if (missing > 0) {
            long more = roundUpToBlocks(missing);
            if (!allConnections.reserve(more)) {
                return false;
            }
            if (sharedBytes == 0) {
                lastReadNanos = System.nanoTime();
            }
            sharedBytes += more;
        }
        bytes += size;
        return true;
    }

    /// The client has read a response, or the connection was closed.
    void remove(int size) {
        bytes -= size;
        if (sharedBytes > 0) {
            lastReadNanos = System.nanoTime();
            long surplus = sharedBytes - roundUpToBlocks(Math.max(0, bytes - UNSHARED_BYTES));
            // release only when several blocks are free, because the next response may need one again
            if (surplus > BLOCK_BYTES || bytes <= UNSHARED_BYTES) {
                allConnections.release(surplus);
                sharedBytes -= surplus;
            }
        }
    }

    private static long roundUpToBlocks(long size) {
        return (size + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }

    /// Whether the client stopped reading while others need the memory.
    boolean isBlockingOthers(long responseNanosMax) {
        return sharedBytes > 0 && allConnections.isScarce() && System.nanoTime() - lastReadNanos > responseNanosMax;
    }
}
