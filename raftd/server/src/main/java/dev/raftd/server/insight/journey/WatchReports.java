package dev.raftd.server.insight.journey;

/// When this member's watches reported the changes of recent entries to their clients. Thread-safe.
final class WatchReports {
    private static final int KEPT = 1_024;

    private final long[] after = new long[KEPT];
    private final long[] upTo = new long[KEPT];
    private final long[] nanos = new long[KEPT];
    private int count;

    /// Records that the changes of the entries `afterIndex < index <= upToIndex` were reported.
    synchronized void add(long afterIndex, long upToIndex, long atNanos) {
        int slot = count++ % KEPT;
        count = count == 2 * KEPT ? KEPT : count; // prevents an overflow without changing any slot
        after[slot] = afterIndex;
        upTo[slot] = upToIndex;
        nanos[slot] = atNanos;
    }

    /// When an entry's changes were reported; 0 if they were not, or if it was too long ago.
    synchronized long of(long index) {
        for (int i = count - 1; i >= Math.max(0, count - KEPT); i--) {
            int slot = i % KEPT;
            if (index > after[slot]) {
                return index <= upTo[slot] ? nanos[slot] : 0;
            }
        }
        return 0;
    }
}
