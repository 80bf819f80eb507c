package dev.raftd.server.insight.inspect;

import io.prometheus.metrics.core.metrics.Histogram;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongBinaryOperator;

/// Log sync durations. The log writer writes, any thread reads.
///
/// The totals and the metrics have the elapsed time, as in etcd. The figures of the last ten seconds judge the disk, so they omit the time
/// in which the whole process was stalled.
public final class SyncTimes {
    private static final long SLOW_NANOS = 1_000_000_000L;
    private static final int HISTORY_SIZE = 5;

    final Histogram seconds = Durations.histogram("raftd_log_sync_duration_seconds", "Log sync duration");
    private final LongAdder count = new LongAdder();
    private final LongAdder slow = new LongAdder();
    private final LongAdder totalNanos = new LongAdder();
    private final LongAccumulator maxNanos = new LongAccumulator(Math::max, 0);
    private final RecentValues recentMaxNanos = new RecentValues(Math::max);
    private final AtomicLongArray historyNanos = new AtomicLongArray(HISTORY_SIZE);
    private final LongBinaryOperator stalledNanos;
    private volatile long lastNanos;

    /// @param stalledNanos see [LoopMonitor#stalledNanos]
    SyncTimes(LongBinaryOperator stalledNanos) {
        this.stalledNanos = stalledNanos;
    }

    /// @param nanos    duration of the sync
    /// @param nowNanos the monotonic time at its end
    public void add(long nanos, long nowNanos) {
        lastNanos = nanos;
        historyNanos.set((int) (count() % HISTORY_SIZE), nanos);
        seconds.observe(nanos / 1e9);
        count.increment();
        totalNanos.add(nanos);
        maxNanos.accumulate(nanos);
        recentMaxNanos.add(nanos - stalledNanos.applyAsLong(nowNanos - nanos, nowNanos), nowNanos);
        if (nanos > SLOW_NANOS) {
            slow.increment();
        }
    }

    public long count() {
        return count.sum();
    }

    /// Syncs that took more than a second.
    long slow() {
        return slow.sum();
    }

    long totalNanos() {
        return totalNanos.sum();
    }

    long maxNanos() {
        return maxNanos.get();
    }

    /// The longest sync of the last ten seconds.
    long recentMaxNanos(long nowNanos) {
        return recentMaxNanos.at(nowNanos);
    }

    /// The longest sync of the last five seconds or that of the five seconds before, whichever is shorter.
    long repeatedNanos(long nowNanos) {
        return recentMaxNanos.repeated(nowNanos);
    }

    /// The shortest of the last five syncs; 0 if there was no sync in the last ten seconds.
    long recentMinNanos(long nowNanos) {
        long nanos = recentMaxNanos(nowNanos);
        for (int i = 0; i < HISTORY_SIZE; i++) {
            nanos = Math.min(nanos, historyNanos.get(i));
        }
        return nanos;
    }

    long lastNanos() {
        return lastNanos;
    }
}
