package dev.raftd.server.replica;

import dev.raftd.server.kv.StoreState;
import java.util.ArrayDeque;

/// Estimates the size of the old versions that recent deletions have left. Confined to the raft loop.
///
/// For each period, it takes the largest fall of the live size. A queue whose keys come and go therefore adds almost nothing, and a revert
/// that refills the store takes nothing away.
final class RecentDeletions {
    /// A deleted key leaves its last version and a tombstone, which is at most as large.
    private static final int VERSIONS_PER_KEY = 2;

    /// @param revision a compaction at this revision discards the versions
    private record PeriodFall(long period, long revision, long bytes) {}

    private final long periodTicks;
    private final int periodsKept;
    private final ArrayDeque<PeriodFall> falls = new ArrayDeque<>();
    private long period;
    private long liveBytes;
    private long peakBytes;
    private long bytes;

    RecentDeletions(long periodTicks, int periodsKept) {
        this.periodTicks = periodTicks;
        this.periodsKept = periodsKept;
    }

    void ticked(long tick) {
        if (tick / periodTicks != period) {
            period = tick / periodTicks;
            peakBytes = liveBytes;
        }
    }

    /// Starts again with a store whose last changes were not observed.
    void reset(StoreState store, long deletedBytes) {
        falls.clear();
        falls.add(new PeriodFall(period - 1, store.revision(), deletedBytes));
        bytes = deletedBytes;
        liveBytes = store.usage().liveBytes();
        peakBytes = liveBytes;
    }

    void observe(StoreState store) {
        while (!falls.isEmpty()
                && (falls.getFirst().revision <= store.position().compacted() || period - falls.getFirst().period > periodsKept)) {
            PeriodFall ended = falls.removeFirst();
            bytes -= ended.bytes;
            peakBytes = ended.period == period ? liveBytes : peakBytes;
        }
        liveBytes = store.usage().liveBytes();
        peakBytes = Math.max(peakBytes, liveBytes);
        long fallBytes = VERSIONS_PER_KEY * (peakBytes - liveBytes);
        boolean hasFallen = !falls.isEmpty() && falls.getLast().period == period;
        if (fallBytes > (hasFallen ? falls.getLast().bytes : 0)) {
            bytes += fallBytes - (hasFallen ? falls.removeLast().bytes : 0);
            falls.add(new PeriodFall(period, store.revision(), fallBytes));
        }
    }

    long bytes() {
        return bytes;
    }
}
