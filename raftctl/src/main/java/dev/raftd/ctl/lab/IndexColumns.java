package dev.raftd.ctl.lab;

import java.util.ArrayList;
import java.util.List;

/// The log indexes that a diagram shows. If there are too many, the diagram omits the middle of the longest run of entries that all nodes
/// share. If that run is too short, it omits the indexes right after the first one instead.
///
/// @param indexes ascending, with [#GAP] in place of the omitted ones
record IndexColumns(List<Long> indexes, long firstElided, long lastElided, boolean identicalOnAllNodes) {
    static final long GAP = -1;
    private static final int CELLS_MIN = 3;

    IndexColumns {
        indexes = List.copyOf(indexes);
    }

    boolean isElided() {
        return lastElided >= firstElided;
    }

    String elisionNote(String mark) {
        return mark + " stands for " + firstElided + ".." + lastElided + (identicalOnAllNodes ? ", identical on all members" : "");
    }

    /// @param shared   for each index, whether all nodes have the same entry
    /// @param cellsMax number of columns that fit
    static IndexColumns fit(long first, List<Boolean> shared, int cellsMax) {
        int limit = Math.max(cellsMax, CELLS_MIN);
        if (shared.size() <= limit) {
            return without(first, shared, 0, 0);
        }
        int surplus = shared.size() - limit + 1;
        int from = longestRun(shared);
        int removable = runLength(shared, from) - 2; // the first and last entry of the run stay visible
        return removable >= surplus ? without(first, shared, from + 1, surplus) : without(first, shared, 1, surplus);
    }

    private static int longestRun(List<Boolean> shared) {
        int best = 0;
        for (int i = 0; i < shared.size(); i += Math.max(1, runLength(shared, i))) {
            if (runLength(shared, i) > runLength(shared, best)) {
                best = i;
            }
        }
        return best;
    }

    private static int runLength(List<Boolean> shared, int from) {
        int to = from;
        while (to < shared.size() && shared.get(to)) {
            to++;
        }
        return to - from;
    }

    private static IndexColumns without(long first, List<Boolean> shared, int from, int count) {
        List<Long> indexes = new ArrayList<>();
        for (int i = 0; i < shared.size(); i++) {
            if (i < from || i >= from + count) {
                indexes.add(first + i);
            } else if (i == from) {
                indexes.add(GAP);
            }
        }
        boolean identicalOnAllNodes = shared.subList(from, from + count).stream().allMatch(s -> s);
        return new IndexColumns(indexes, first + from, first + from + count - 1, identicalOnAllNodes);
    }
}
