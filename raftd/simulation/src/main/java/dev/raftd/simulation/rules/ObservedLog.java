package dev.raftd.simulation.rules;

import java.util.Arrays;

/// The term of each log entry, as last observed. Entries up to the base are committed, but are not tracked.
public final class ObservedLog {
    private long[] terms = new long[64];
    private long base;
    private long last;

    long base() {
        return base;
    }

    public long last() {
        return last;
    }

    /// Returns -1 if the term is unknown.
    public long term(long index) {
        return index >= base && index <= last ? terms[(int) index] : -1;
    }

    /// Whether the log contains the entry, or contained it before it was compacted or replaced by a snapshot.
    boolean holds(long index, long term) {
        return index <= base || term(index) == term;
    }

    /// Discards all terms and restarts at a new base, after a snapshot or a compaction.
    void reset(long newBase, long term) {
        base = newBase;
        last = newBase;
        put(newBase, term);
    }

    /// Drops the entries after an index, but never those up to the base.
    void dropAbove(long index) {
        last = Math.min(last, Math.max(index, base));
    }

    void append(long term) {
        put(++last, term);
    }

    private void put(long index, long term) {
        if (index >= terms.length) {
            terms = Arrays.copyOf(terms, (int) Math.max(index + 1, 2L * terms.length));
        }
        terms[(int) index] = term;
    }
}
