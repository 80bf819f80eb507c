package dev.raftd.server.store.log;

import dev.raftd.raft.Storage;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The terms of a contiguous range of indexes, run-length encoded because terms rarely change. The first index, `base`, is the entry before
/// the log; only its term is known.
///
///     base=10 t3 | 11 t3, 12 t3, 13 t5      starts {10, 13}, terms {3, 5}, last 13
final class TermIndex {
    private long[] starts = new long[8];
    private long[] terms = new long[8];
    private int runs;
    private long last;

    TermIndex(long baseIndex, long baseTerm) {
        reset(baseIndex, baseTerm);
    }

    TermIndex(TermIndex other) {
        starts = other.starts.clone();
        terms = other.terms.clone();
        runs = other.runs;
        last = other.last;
    }

    /// Empties the range; the next entry follows the given one.
    void reset(long baseIndex, long baseTerm) {
        runs = 1;
        starts[0] = baseIndex;
        terms[0] = baseTerm;
        last = baseIndex;
    }

    long base() {
        return starts[0];
    }

    long last() {
        return last;
    }

    long lastTerm() {
        return terms[runs - 1];
    }

    /// See [Storage#term].
    long of(long index) {
        if (index < starts[0]) {
            return Storage.COMPACTED;
        }
        return index > last ? Storage.UNAVAILABLE : terms[run(index)];
    }

    private int run(long index) {
        int found = Arrays.binarySearch(starts, 0, runs, index);
        return found >= 0 ? found : -found - 2;
    }

    /// Appends the next entry.
    void append(long term) {
        last++;
        if (term != terms[runs - 1]) {
            addRun(last, term);
        }
    }

    private void addRun(long start, long term) {
        if (runs == starts.length) {
            starts = Arrays.copyOf(starts, 2 * runs);
            terms = Arrays.copyOf(terms, 2 * runs);
        }
        starts[runs] = start;
        terms[runs++] = term;
    }

    /// Removes the entries after `index`, which must not be below the base.
    void truncate(long index) {
        last = index;
        while (starts[runs - 1] > index) {
            runs--;
        }
    }

    /// Why the record is inconsistent with the log; null if it is consistent.
    @Nullable
    String problem(LogRecord record) {
        return switch (record) {
            case LogRecord.AppendedEntry a ->
                a.entry().index() == last + 1 ? null : "entry " + a.entry().index() + " follows entry " + last;
            case LogRecord.Truncated t -> truncationProblem(t.index(), t.term());
            case LogRecord.HardStateSet _,LogRecord.SnapshotTaken _,LogRecord.SnapshotInstalled _ -> null;
        };
    }

    private @Nullable String truncationProblem(long index, long term) {
        if (index > last) {
            return "cannot truncate the log at " + index + " because it ends at " + last;
        }
        boolean isKnown = index >= starts[0];
        return isKnown && of(index) != term ? "entry " + index + " has term " + of(index) + ", not " + term : null;
    }

    /// Updates the range for a record.
    void apply(LogRecord record) {
        switch (record) {
            case LogRecord.AppendedEntry a -> append(a.entry().term());
            case LogRecord.Truncated t -> truncate(t.index(), t.term());
            case LogRecord.SnapshotInstalled i -> reset(i.metadata().index(), i.metadata().term());
            case LogRecord.HardStateSet s -> {
                // no entry
            }
            case LogRecord.SnapshotTaken t -> {
                // entries are unchanged
            }
        }
    }

    private void truncate(long index, long term) {
        if (index >= starts[0]) {
            truncate(index);
        } else {
            // The truncation point is in a released segment, so the log restarts after it.
            reset(index, term);
        }
    }

    /// Raises the base to `index`, which must not exceed the last index.
    void drop(long index) {
        int droppedRuns = run(index);
        runs -= droppedRuns;
        System.arraycopy(starts, droppedRuns, starts, 0, runs);
        System.arraycopy(terms, droppedRuns, terms, 0, runs);
        starts[0] = index;
    }
}
