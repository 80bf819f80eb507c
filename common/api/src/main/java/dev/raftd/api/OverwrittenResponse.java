package dev.raftd.api;

import dev.raftd.MemberIds;
import java.util.List;

/// The entries that later leaders have removed from a member's log since the member started, oldest first.
public record OverwrittenResponse(List<OverwrittenRange> ranges) {
    /// Consecutive entries of one term.
    ///
    /// @param to     the last index
    /// @param byTerm the term of the leader that overwrote them
    public record OverwrittenRange(long member, long from, long to, long term, long byTerm) {
        public boolean overlaps(long first, long last) {
            return from <= last && first <= to;
        }

        /// For example, `entry 9 of term 2 was overwritten on member 1 by the leader of term 3`.
        public String sentence() {
            String entries = from == to
                    ? "entry " + from + " of term " + term + " was"
                    : "entries " + from + ".." + to + " of term " + term + " were";
            return entries + " overwritten on " + MemberIds.member(member) + " by the leader of term " + byTerm;
        }
    }
}
