package dev.raftd.recording;

import dev.raftd.raftpb.Entry;
import java.util.List;

/// The index range `from .. to` of the stable entries that a replay can derive from the last checkpoint and the Readys after it.
/// The recorder and the replay both track this range.
///
/// Reads of these entries need not be recorded. The core reads from storage only below the unstable part, where no write is in progress, so
/// storage returns exactly what the Readys contained.
final class DerivedEntries {
    private long from = 1;
    private long to;

    void clear() {
        from = 1;
        to = 0;
    }

    /// Adds the entries that a Ready contained.
    void append(List<Entry> entries) {
        long first = entries.get(0).index();
        if (to < from || first < from || first > to + 1) {
            from = first;
        }
        to = first + entries.size() - 1;
    }

    long to() {
        return to;
    }

    boolean has(long index) {
        return from <= index && index <= to;
    }

    /// Whether all of `lo <= index < hi` is in the range.
    boolean covers(long lo, long hi) {
        return lo < hi && has(lo) && has(hi - 1);
    }
}
