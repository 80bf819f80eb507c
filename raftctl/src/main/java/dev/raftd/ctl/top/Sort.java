package dev.raftd.ctl.top;

import dev.raftd.api.StateName;
import dev.raftd.ctl.top.Frame.MemberRow;
import java.util.Comparator;
import java.util.List;

/// Sort order of the member rows.
enum Sort {
    ID("id"),
    ROLE("role"),
    LAG("lag"),
    RATE("rate");

    final String label;

    Sort(String label) {
        this.label = label;
    }

    Sort next() {
        return values()[(ordinal() + 1) % values().length];
    }

    /// Unreachable members come last, except when sorting by id. Ties are ordered by id.
    List<MemberRow> sortedRows(Frame frame, boolean reversed) {
        Comparator<MemberRow> order = reversed ? order(frame).reversed() : order(frame);
        Comparator<MemberRow> unreachableLast = Comparator.comparing(r -> this != ID && r.status() == null);
        return frame.rows().stream().sorted(unreachableLast.thenComparing(order).thenComparing(MemberRow::id, Long::compareUnsigned))
                .toList();
    }

    private Comparator<MemberRow> order(Frame frame) {
        return switch (this) {
            case ID -> Comparator.comparing(MemberRow::id, Long::compareUnsigned);
            case ROLE -> Comparator.comparingInt(Sort::rank);
            case LAG -> Comparator.comparingLong((MemberRow r) -> r.status() == null ? 0 : frame.lag(r.status())).reversed();
            case RATE -> Comparator.comparingDouble((MemberRow r) -> r.rates() == null ? -1 : r.rates().applied()).reversed();
        };
    }

    /// The leader first, learners last.
    private static int rank(MemberRow row) {
        if (row.status() == null || row.isLeader()) {
            return 0;
        }
        if (row.status().config().learners().contains(row.id())) {
            return 3;
        }
        return row.status().raft().role().equals(StateName.FOLLOWER) ? 2 : 1;
    }
}
