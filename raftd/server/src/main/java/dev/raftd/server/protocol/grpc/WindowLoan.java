package dev.raftd.server.protocol.grpc;

import dev.raftd.server.base.memory.Budget;
import org.jspecify.annotations.NullMarked;

/// The memory that backs the larger receive windows of one connection. With it, a large request or a burst takes one round trip. Confined
/// to the connection's event loop.
///
/// 1. While half of the pool stays free, a new connection gets the largest loan.
/// 2. The windows grow to at least twice the demand: the largest recent request, or what the client has sent during a long round trip.
/// 3. While more than a quarter of the pool is in use, each connection returns what it has not needed since the last [#review]. So idle
///    connections leave room for new ones.
@NullMarked
final class WindowLoan {
    /// Fits the largest request of the default settings.
    static final int BYTES_MAX = 2 << 20;
    private static final long ROUND_TRIP_NANOS = 250_000_000;

    private final Budget pool;
    private int bytes;
    /// Since the last [#review].
    private long demandBytes;
    private long roundTripStartNanos;
    private long roundTripBytes;

    WindowLoan(Budget pool, long nowNanos) {
        this.pool = pool;
        roundTripStartNanos = nowNanos;
    }

    int bytes() {
        return bytes;
    }

    /// Called when the connection opens.
    void offer() {
        growTo(BYTES_MAX, pool.max() / 2);
    }

    void received(int count) {
        roundTripBytes += count;
    }

    /// The client has begun a request of this size.
    void expect(int requestBytes) {
        demandBytes = Math.max(demandBytes, requestBytes);
    }

    /// Must be called after each batch of input.
    void measure(long nowNanos) {
        demandBytes = Math.max(demandBytes, roundTripBytes);
        if (nowNanos - roundTripStartNanos > ROUND_TRIP_NANOS) {
            roundTripStartNanos = nowNanos;
            roundTripBytes = 0;
        }
    }

    void grow() {
        growTo(neededBytes(), pool.max());
    }

    /// The windows double, so that the client receives few settings.
    private int neededBytes() {
        return Math.clamp(Long.highestOneBit(4 * demandBytes) - ReceiveWindows.BASE_BYTES, 0, BYTES_MAX);
    }

    private void growTo(int wanted, long poolLimit) {
        if (wanted > bytes && pool.tryAcquire(wanted - bytes, poolLimit)) {
            bytes = wanted;
        }
    }

    /// Must be called at regular intervals.
    void review() {
        if (pool.used() > pool.max() / 4) {
            shrinkTo(Math.min(bytes, neededBytes()));
        }
        demandBytes = 0;
    }

    void close() {
        shrinkTo(0);
    }

    private void shrinkTo(int kept) {
        pool.release(bytes - kept);
        bytes = kept;
    }
}
