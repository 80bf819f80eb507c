package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/// Durations of the reads of values from files, including the reads that have not returned yet. Thread-safe.
public final class ValueReadTimes {
    /// A read from the page cache takes microseconds. A read is slow if it takes 1 ms plus the time for its bytes at 50 MB/s.
    private static final long SLOW_NANOS = 1_000_000;
    private static final long SLOW_NANOS_PER_BYTE = 20;
    private static final long MILLISECOND_NANOS = 1_000_000;

    /// A read in progress. Compared by identity.
    public static final class RunningRead {
        private final long startNanos;
        private final int bytes;

        private RunningRead(long startNanos, int bytes) {
            this.startNanos = startNanos;
            this.bytes = bytes;
        }
    }

    /// The completed reads since the member started.
    record ReadTotals(long count, long bytes, long nanos, long slowCount, long slowNanos) {}

    /// Oldest first.
    private final SequencedSet<RunningRead> running = new LinkedHashSet<>();
    private final RecentValues recentCount = new RecentValues(Long::sum);
    private final RecentValues recentSlowCount = new RecentValues(Long::sum);
    private final RecentValues recentSlowNanos = new RecentValues(Long::sum);
    private long count;
    private long bytes;
    private long nanos;
    private long slowCount;
    private long slowNanos;

    /// The caller must pass the result to [#end], even if the read fails.
    public synchronized RunningRead begin(int sizeBytes, long nowNanos) {
        RunningRead read = new RunningRead(nowNanos, sizeBytes);
        running.add(read);
        return read;
    }

    public synchronized void end(RunningRead read, long nowNanos) {
        running.remove(read);
        long readNanos = nowNanos - read.startNanos;
        count++;
        bytes += read.bytes;
        nanos += readNanos;
        recentCount.add(1, nowNanos);
        if (readNanos >= SLOW_NANOS + read.bytes * SLOW_NANOS_PER_BYTE) {
            slowCount++;
            slowNanos += readNanos;
            recentSlowCount.add(1, nowNanos);
            recentSlowNanos.add(readNanos, nowNanos);
        }
    }

    synchronized ReadTotals totals() {
        return new ReadTotals(count, bytes, nanos, slowCount, slowNanos);
    }

    synchronized Evidence.ValueReads evidence(long nowNanos) {
        long oldestNanos = running.isEmpty() ? 0 : Math.max(0, nowNanos - running.getFirst().startNanos);
        return new Evidence.ValueReads(recentCount.at(nowNanos), recentSlowCount.at(nowNanos),
                recentSlowNanos.at(nowNanos) / MILLISECOND_NANOS, running.size(), oldestNanos / MILLISECOND_NANOS);
    }
}
