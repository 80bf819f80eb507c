package dev.raftd.server.insight.inspect;

import java.util.function.LongBinaryOperator;

/// The sum or maximum of the values in a sliding time window, ten seconds by default.
///
///     second  10  11  12  13  ...        a value is stored in the cell for its second; outdated cells count as empty
///     cell     0   1   2   3
///
/// Thread-safe.
public final class RecentValues {
    private static final int SECONDS_DEFAULT = 10;
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final LongBinaryOperator merge;
    private final long[] seconds;
    private final long[] values;

    /// @param merge combines two non-negative values: `Long::sum` or `Math::max`
    public RecentValues(LongBinaryOperator merge) {
        this(merge, SECONDS_DEFAULT);
    }

    /// @param windowSeconds how long a value counts
    public RecentValues(LongBinaryOperator merge, int windowSeconds) {
        this.merge = merge;
        seconds = new long[windowSeconds];
        values = new long[windowSeconds];
    }

    public synchronized void add(long value, long nowNanos) {
        long second = Math.floorDiv(nowNanos, SECOND_NANOS);
        int cell = Math.floorMod(second, seconds.length);
        values[cell] = seconds[cell] == second ? merge.applyAsLong(values[cell], value) : value;
        seconds[cell] = second;
    }

    /// @return 0 if there was no value
    public synchronized long at(long nowNanos) {
        return merge.applyAsLong(between(nowNanos, 0, seconds.length / 2), between(nowNanos, seconds.length / 2, seconds.length));
    }

    /// The highest value that was reached in both halves of the window.
    public synchronized long repeated(long nowNanos) {
        return Math.min(between(nowNanos, 0, seconds.length / 2), between(nowNanos, seconds.length / 2, seconds.length));
    }

    private long between(long nowNanos, int fromSecondsAgo, int toSecondsAgo) {
        long second = Math.floorDiv(nowNanos, SECOND_NANOS);
        long merged = 0;
        for (int cell = 0; cell < seconds.length; cell++) {
            long ago = second - seconds[cell];
            if (ago >= fromSecondsAgo && ago < toSecondsAgo) {
                merged = merge.applyAsLong(merged, values[cell]);
            }
        }
        return merged;
    }
}
