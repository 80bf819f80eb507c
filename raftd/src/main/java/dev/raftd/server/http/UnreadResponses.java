package dev.raftd.server.http;

/// Counts the response bytes that the client of one HTTP/2 connection has not read yet. Confined to the connection's event loop.
///
/// The first [#UNSHARED_BYTES] count only for this connection. Bytes beyond that also count towards the limit of [LargeResponses], which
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
        long shortfall = bytes + size - UNSHARED_BYTES - sharedBytes;
        if (shortfall > 0) {
            long reservation = roundUpToBlocks(shortfall);
            if (!allConnections.reserve(reservation)) {
                return false;
            }
            if (sharedBytes == 0) {
                lastReadNanos = System.nanoTime();
            }
            sharedBytes += reservation;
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

    /// Whether the client stopped reading while other connections need the memory.
    boolean isBlockingOthers(long responseNanosMax) {
        return sharedBytes > 0 && allConnections.isMemoryLow() && System.nanoTime() - lastReadNanos > responseNanosMax;
    }
}
