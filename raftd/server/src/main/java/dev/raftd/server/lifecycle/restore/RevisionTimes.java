package dev.raftd.server.lifecycle.restore;

import dev.raftd.server.lifecycle.archive.CommitListener;
import dev.raftd.server.lifecycle.archive.CommitTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// When the revisions since the member's start were committed. Thread-safe.
///
/// When the table is full, its older half keeps one row for each second. If that is not enough, the oldest rows are dropped.
public final class RevisionTimes implements CommitListener {
    /// About 1 MiB.
    private static final int ROWS_MAX = 1 << 15;
    private static final long MERGED_MILLIS = 1_000;
    /// A member that was stalled or cut off does not know when the revisions that it missed were committed.
    private static final long UNCERTAIN_MILLIS_MAX = 2_000;

    /// The revisions after the previous row, up to this one, were committed between two times.
    private record TimedRevision(long revision, long earliestMillis, long latestMillis) {}

    private List<TimedRevision> rows = new ArrayList<>();
    private long commitIndex;
    /// The times of the entries that are committed but not applied.
    private long earliestMillis = Long.MAX_VALUE;
    private long latestMillis;
    /// The last time from which the clock was set back. The size of the step is unknown, so every earlier time may have occurred twice.
    private long setBackFromMillis;

    @Override
    public synchronized void committed(long index, long earliest, long latest) {
        commitIndex = index;
        if (latestMillis - latest > UNCERTAIN_MILLIS_MAX) {
            setBackFromMillis = latestMillis;
        }
        earliestMillis = Math.min(earliestMillis, earliest);
        latestMillis = Math.max(latestMillis, latest);
    }

    @Override
    public synchronized void applied(long index, long revision, long hash) {
        if (rows.isEmpty() || revision > rows.getLast().revision) {
            rows.add(new TimedRevision(revision, Math.min(earliestMillis, latestMillis), latestMillis));
        }
        if (index >= commitIndex) {
            earliestMillis = Long.MAX_VALUE;
        }
        if (rows.size() == ROWS_MAX) {
            thin();
        }
    }

    private void thin() {
        List<TimedRevision> kept = new ArrayList<>();
        for (TimedRevision row : rows.subList(0, ROWS_MAX / 2)) {
            boolean merges = !kept.isEmpty() && kept.getLast().latestMillis / MERGED_MILLIS == row.latestMillis / MERGED_MILLIS;
            kept.add(merges ? new TimedRevision(row.revision, kept.removeLast().earliestMillis, row.latestMillis) : row);
        }
        kept.subList(0, Math.max(0, kept.size() - ROWS_MAX / 4)).clear();
        kept.addAll(rows.subList(ROWS_MAX / 2, ROWS_MAX));
        rows = kept;
    }

    /// About when a revision was committed; null if the member does not know it.
    public synchronized @Nullable Long timeOf(long revision) {
        int found = Collections.binarySearch(rows, new TimedRevision(revision, 0, 0), Comparator.comparingLong(TimedRevision::revision));
        int row = found >= 0 ? found : -found - 1;
        // the first row also stands for all revisions before the member's start
        return row == 0 || row == rows.size()
                ? null
                : new CommitTime(rows.get(row).earliestMillis, rows.get(row).latestMillis).approximateMillis();
    }

    /// The last revision that is known to have been committed by a past time; null if the member does not know it.
    ///
    /// @param currentRevision the result of a linearizable read
    public @Nullable Long revisionAt(long millis, long currentRevision) {
        return revisionAt(millis, currentRevision, UNCERTAIN_MILLIS_MAX);
    }

    /// @param toleranceMillis the result may lack the writes of this span before the time; 0 for an exact result
    public synchronized @Nullable Long revisionAt(long millis, long currentRevision, long toleranceMillis) {
        int next = rows.size();
        while (next > 0 && rows.get(next - 1).latestMillis > millis) {
            next--;
        }
        if (next == 0 || millis < setBackFromMillis) {
            return null;
        }
        long revision = rows.get(next - 1).revision;
        boolean isKnown = next == rows.size() ? revision >= currentRevision : millis - rows.get(next).earliestMillis < toleranceMillis;
        return isKnown ? revision : null;
    }
}
