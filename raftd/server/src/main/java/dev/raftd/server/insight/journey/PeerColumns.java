package dev.raftd.server.insight.journey;

import java.util.Arrays;
import java.util.Collection;

/// Assigns each peer a column, its index in the per-peer arrays of [StageTimes]. Columns of removed members are reused. Confined to the
/// raft loop.
final class PeerColumns {
    /// Maximum number of peers; further ones are not recorded.
    static final int MAX = 16;
    static final int NONE = -1;

    /// 0 for a free column.
    private final long[] ids = new long[MAX];
    /// The highest index acknowledged under the current leadership, 0 for none.
    final long[] ackedTo = new long[MAX];
    /// The first index sent under the current leadership, 0 for none.
    final long[] sentFrom = new long[MAX];

    long id(int column) {
        return ids[column];
    }

    int of(long id) {
        for (int c = 0; c < MAX; c++) {
            if (ids[c] == id) {
                return c;
            }
        }
        return NONE;
    }

    /// The peer's column, which is allocated if necessary; [#NONE] if there are too many peers.
    int allocate(long id) {
        int known = of(id);
        int column = known == NONE ? of(0) : known;
        if (column != NONE) {
            ids[column] = id;
        }
        return column;
    }

    /// Frees the column of one peer that is no longer a member.
    ///
    /// @return the column, [#NONE] if all peers are members
    int release(Collection<Long> members) {
        for (int c = 0; c < MAX; c++) {
            if (ids[c] != 0 && !members.contains(ids[c])) {
                ids[c] = 0;
                ackedTo[c] = 0;
                sentFrom[c] = 0;
                return c;
            }
        }
        return NONE;
    }

    /// Discards the progress recorded under the previous leadership.
    void leaderChanged() {
        Arrays.fill(ackedTo, 0);
        Arrays.fill(sentFrom, 0);
    }
}
