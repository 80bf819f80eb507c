package dev.raftd.server.access.gate;

import dev.raftd.server.store.kv.WriteGrowth;
import java.util.concurrent.TimeUnit;

/// How much one client has grown the data in the current hour, and how much its pending writes may add. Pending writes can be applied in
/// any order, so the bytes of a key pay for only one of them. Not thread-safe.
final class GrowthAccount {
    private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1);

    /// As measured by the store.
    private long grownBytes;
    private long periodStartNanos;
    /// The sums over the pending writes.
    private long addedBytes;
    private long replacedBytes;
    /// Freed bytes that a pending write may add again, because it expects to overwrite them. At most `replacedBytes`.
    private long withheldBytes;

    boolean hasRoom(WriteGrowth write, long maxBytes, long nowNanos) {
        if (grownBytes == 0 || nowNanos - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = nowNanos;
            grownBytes = 0;
        }
        // an overwrite could put back the key with which a pending write pays for its growth
        if (write.putBytes() == 0 || (write.addedBytes() == 0 && addedBytes == 0)) {
            return true;
        }
        long neededBytes = Math.min(write.addedBytes(), write.netBytes() + replacedBytes);
        // a client above a lowered quota may keep its size
        return neededBytes + addedBytes + withheldBytes <= Math.max(0, maxBytes - grownBytes);
    }

    long minutesLeft(long nowNanos) {
        return Math.ceilDiv(periodStartNanos + PERIOD_NANOS - nowNanos, TimeUnit.MINUTES.toNanos(1));
    }

    void reserve(WriteGrowth write) {
        addedBytes += write.addedBytes();
        replacedBytes += write.replacedBytes();
    }

    /// Replaces a reservation by the write's real growth.
    void settle(WriteGrowth write, long bytes) {
        addedBytes -= write.addedBytes();
        replacedBytes -= write.replacedBytes();
        withheldBytes = Math.clamp(withheldBytes + write.addedBytes() - bytes, 0, replacedBytes);
        grownBytes = Math.max(0, grownBytes + bytes);
    }
}
