package dev.raftd.server.access.fair;

import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/// Limits large responses to about an eighth of the processors while the small requests of another connection are slow. All large responses
/// share one allowance, which also lets a single one of moderate size run at full speed. Thread-safe.
public final class ReadShare {
    /// Only the encoding is measured. Sending the bytes takes about as long again.
    private static final int SHARE_DIVISOR = 16;
    /// A small request that takes this much longer than usual may have waited for a processor.
    static final long SLOW_NANOS = 5_000_000;
    /// How long large responses give way after a slow request. The allowance covers this for a client that sends one request a second.
    static final long PROTECTION_NANOS = 100_000_000;
    /// The allowance of this much time can be saved up.
    static final long SAVED_NANOS_MAX = 2_000_000_000L;
    /// A step that takes longer has mostly waited for the disk or for a processor.
    static final long STEP_NANOS_MAX = 2_000_000;
    private static final long RENEWAL_NANOS = PROTECTION_NANOS / 10;

    /// A moving average of durations. Races lose a sample.
    private static final class UsualTime {
        private static final int SAMPLES = 8;
        private volatile long nanos;

        void add(long sampleNanos) {
            long before = nanos;
            nanos = before + (sampleNanos - before) / SAMPLES;
        }
    }

    private record SmallRequest(long connection, long atNanos) {}

    private final int processors;
    private final LongSupplier nanoTime;
    /// The newest slow requests of two different connections. Races lose one of them, until the next request.
    private volatile SmallRequest newest;
    private volatile SmallRequest other;
    /// Measured while there are no large responses, so that a slow disk or network does not look like their fault.
    private final UsualTime usualRead = new UsualTime();
    private final UsualTime usualWrite = new UsualTime();
    private volatile long lastStepNanos;
    /// When the work so far is paid for.
    private long paidNanos;

    public ReadShare(int processors, LongSupplier nanoTime) {
        this.processors = processors;
        this.nanoTime = nanoTime;
        paidNanos = nanoTime.getAsLong() - SAVED_NANOS_MAX;
        newest = new SmallRequest(0, nanoTime.getAsLong() - PROTECTION_NANOS);
        other = newest;
        lastStepNanos = paidNanos;
    }

    public void smallRequest(long connection, boolean isWrite, long tookNanos, long nowNanos) {
        UsualTime usual = isWrite ? usualWrite : usualRead;
        if (nowNanos - lastStepNanos >= PROTECTION_NANOS) {
            usual.add(tookNanos);
            return;
        }
        if (tookNanos < usual.nanos + SLOW_NANOS) {
            return;
        }
        SmallRequest last = newest;
        if (last.connection == connection ? isOld(last, nowNanos) : isOld(last, nowNanos) || isOld(other, nowNanos)) {
            if (last.connection != connection) {
                other = last;
            }
            newest = new SmallRequest(connection, nowNanos);
        }
    }

    private static boolean isOld(SmallRequest request, long nowNanos) {
        return nowNanos - request.atNanos >= RENEWAL_NANOS;
    }

    /// For a response on this connection: how long it must pause after a step of work, both in nanoseconds.
    public LongUnaryOperator pauses(long connection) {
        return workNanos -> {
            long nowNanos = nanoTime.getAsLong();
            lastStepNanos = nowNanos;
            SmallRequest last = newest;
            SmallRequest foreign = last.connection == connection ? other : last;
            return nowNanos - foreign.atNanos >= PROTECTION_NANOS ? 0 : charge(Math.min(workNanos, STEP_NANOS_MAX), nowNanos);
        };
    }

    private synchronized long charge(long workNanos, long nowNanos) {
        paidNanos = Math.max(paidNanos, nowNanos - SAVED_NANOS_MAX) + workNanos * SHARE_DIVISOR / processors;
        return Math.max(0, paidNanos - nowNanos);
    }
}
