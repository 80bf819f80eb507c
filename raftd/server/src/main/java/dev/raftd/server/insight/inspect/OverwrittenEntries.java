package dev.raftd.server.insight.inspect;

import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.raft.LogState;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/// Notices when a later leader overwrites entries of this member's log, and remembers the latest ones. The log itself keeps no trace of
/// them. Confined to the raft loop.
public final class OverwrittenEntries {
    private static final int RANGES_MAX = 100;

    private final long self;
    /// The term of the entries from each index on. Covers at least the uncommitted ones.
    private final TreeMap<Long, Long> terms = new TreeMap<>();
    private final ArrayDeque<OverwrittenRange> ranges = new ArrayDeque<>();
    private long lastIndex;
    private long lastTerm;

    public OverwrittenEntries(long self) {
        this.self = self;
    }

    /// Call it before the first Ready.
    public void start(RawNode raft) {
        LogState log = raft.logState();
        for (long index = log.committed() + 1; index <= log.lastIndex(); index++) {
            extend(index, raft.term(index));
        }
    }

    /// A snapshot does not show which of the entries that it replaces were committed.
    public void replacedBySnapshot() {
        terms.clear();
        lastIndex = 0;
        lastTerm = 0;
    }

    /// @param entries those of a Ready, at least one
    /// @param term    the member's current term
    /// @param applied no entry up to this index can be overwritten
    public void appended(List<Entry> entries, long term, long applied) {
        if (entries.getFirst().index() <= lastIndex) {
            truncate(entries.getFirst().index(), term);
        }
        for (Entry entry : entries) {
            extend(entry.index(), entry.term());
        }
        while (terms.size() > 1 && terms.higherKey(terms.firstKey()) <= applied) {
            terms.pollFirstEntry();
        }
    }

    private void extend(long index, long term) {
        if (term != lastTerm) {
            terms.put(index, term);
            lastTerm = term;
        }
        lastIndex = index;
    }

    private void truncate(long from, long byTerm) {
        terms.forEach((first, term) -> {
            long last = Objects.requireNonNullElse(terms.higherKey(first), lastIndex + 1) - 1;
            if (last >= from) {
                ranges.add(new OverwrittenRange(self, Math.max(first, from), last, term, byTerm));
            }
        });
        while (ranges.size() > RANGES_MAX) {
            ranges.remove();
        }
        terms.tailMap(from).clear();
        lastTerm = terms.isEmpty() ? 0 : terms.lastEntry().getValue();
    }

    /// Omits the entries that a still later leader has brought back, as in figure 8 of the Raft paper, and compacted ones, for which that
    /// is unknown.
    ///
    /// @param termAt see [RawNode#term]
    OverwrittenResponse report(LongUnaryOperator termAt) {
        List<OverwrittenRange> lost = new ArrayList<>();
        for (OverwrittenRange range : ranges) {
            long from = range.from();
            while (from <= range.to() && (termAt.applyAsLong(from) == range.term() || termAt.applyAsLong(from) == Storage.COMPACTED)) {
                from++;
            }
            if (from <= range.to()) {
                lost.add(new OverwrittenRange(self, from, range.to(), range.term(), range.byTerm()));
            }
        }
        return new OverwrittenResponse(lost);
    }
}
