package dev.raftd.server.lifecycle.archive;

import dev.raftd.Invariant;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// When the entries of the log were committed, in a fixed amount of memory. Every member keeps one, because it may become the leader.
/// Thread-safe; no lock is held during IO.
///
/// A row describes the entries after the previous row. When the table is full, it drops the rows of truncated entries, and then merges
/// neighbours in its older half. Their times become wider, but stay true.
public final class CommitHistory {
    /// 2.5 MiB.
    private static final int ROWS_MAX = 1 << 16;

    private final LongSupplier firstLogIndex;
    private final long[] indexes;
    private final long[] earliest;
    private final long[] latest;
    /// 0 if the store's state after the row is unknown.
    private final long[] revisions;
    private final long[] hashes;
    private int count;

    public CommitHistory(LongSupplier firstLogIndex) {
        this(firstLogIndex, ROWS_MAX);
    }

    CommitHistory(LongSupplier firstLogIndex, int rowsMax) {
        this.firstLogIndex = firstLogIndex;
        indexes = new long[rowsMax];
        earliest = new long[rowsMax];
        latest = new long[rowsMax];
        revisions = new long[rowsMax];
        hashes = new long[rowsMax];
    }

    /// Adds the entries after those of the previous call.
    public synchronized void committed(long index, CommitTime time) {
        makeRoom();
        Invariant.check(count == 0 || index > indexes[count - 1], "entry %d is committed twice", index);
        CommitTime ordered = count == 0 ? time : time.notBefore(time(count - 1));
        indexes[count] = index;
        earliest[count] = ordered.earliestMillis();
        latest[count] = ordered.latestMillis();
        revisions[count] = 0;
        count++;
    }

    /// Notes the state after a committed entry.
    public synchronized void applied(AppliedState state) {
        makeRoom();
        int row = rowOf(state.index());
        if (row == count) {
            return;
        }
        if (indexes[row] != state.index()) {
            move(row, row + 1, count - row);
            count++;
            indexes[row] = state.index();
        }
        revisions[row] = state.revision();
        hashes[row] = state.hash();
    }

    /// When a committed entry was committed.
    synchronized CommitTime timeOf(long index) {
        return count == 0 ? CommitTime.NONE : time(Math.min(rowOf(index), count - 1));
    }

    /// The last entry that has the same row as this one.
    synchronized long endOfRow(long index) {
        int row = rowOf(index);
        return row == count ? index : indexes[row];
    }

    /// The last known state after one of the entries `from` to `to`.
    synchronized @Nullable AppliedState lastState(long from, long to) {
        for (int row = rowOf(to + 1) - 1; row >= 0 && indexes[row] >= from; row--) {
            if (revisions[row] != 0) {
                return new AppliedState(indexes[row], revisions[row], hashes[row]);
            }
        }
        return null;
    }

    private CommitTime time(int row) {
        return new CommitTime(earliest[row], latest[row]);
    }

    private int rowOf(long index) {
        int found = Arrays.binarySearch(indexes, 0, count, index);
        return found >= 0 ? found : -found - 1;
    }

    private void makeRoom() {
        if (count < indexes.length) {
            return;
        }
        // the entry before the log is that of a snapshot
        int truncated = Math.min(rowOf(firstLogIndex.getAsLong() - 1), count - 1);
        if (truncated > 0) {
            earliest[truncated - 1] = earliest[0];
            move(truncated - 1, 0, count - truncated + 1);
            count -= truncated - 1;
        }
        for (int resolutionBits = 0; count > indexes.length / 4 * 3; resolutionBits += 2) {
            mergeOldRows(resolutionBits);
        }
    }

    private void mergeOldRows(int resolutionBits) {
        int old = count - indexes.length / 2;
        int kept = 1;
        for (int row = 1; row < old; row++) {
            if (latest[row] >> resolutionBits == latest[kept - 1] >> resolutionBits) {
                kept--;
                earliest[row] = earliest[kept];
            }
            move(row, kept++, 1);
        }
        move(old, kept, count - old);
        count -= old - kept;
    }

    private void move(int from, int to, int rows) {
        System.arraycopy(indexes, from, indexes, to, rows);
        System.arraycopy(earliest, from, earliest, to, rows);
        System.arraycopy(latest, from, latest, to, rows);
        System.arraycopy(revisions, from, revisions, to, rows);
        System.arraycopy(hashes, from, hashes, to, rows);
    }
}
