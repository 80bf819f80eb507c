package dev.raftd.ctl.top;

import dev.raftd.api.StatusResponse.RaftLogStatus;
import java.util.List;

/// The index axis shared by all log bars. Each cell covers one or more indexes.
///
/// @param from  first index of the axis
/// @param span  number of indexes, at least the number of cells
/// @param cells number of cells in a bar
record Axis(long from, long span, int cells) {
    private static final int[] STEPS = {1, 2, 5};

    Axis {
        if (cells < 1 || span < cells) {
            throw new IllegalArgumentException(span + " indexes in " + cells + " cells");
        }
    }

    /// Covers all entries that any member has.
    static Axis whole(List<RaftLogStatus> logs, int cells) {
        long from = logs.stream().mapToLong(RaftLogStatus::firstIndex).min().orElse(1);
        return new Axis(from, Math.max(cells, last(logs) - from + 1), cells);
    }

    /// Covers the end of the logs, starting where the members differ. A cell covers 1, 2, 5, 10, 20, 50, ... entries, so that the scale
    /// rarely changes between frames.
    static Axis end(List<RaftLogStatus> logs, int cells) {
        long last = last(logs);
        long lowest = logs.stream().mapToLong(log -> Math.min(log.applied(), log.stable().stableIndex())).min().orElse(last);
        long step = 1;
        for (int i = 1; (last - lowest + 1) > step * cells; i++) {
            step = STEPS[i % STEPS.length] * (long) Math.pow(10, i / STEPS.length);
        }
        return new Axis(last - step * cells + 1, step * cells, cells);
    }

    private static long last(List<RaftLogStatus> logs) {
        return logs.stream().mapToLong(RaftLogStatus::lastIndex).max().orElse(0);
    }

    /// The last index of the axis.
    long to() {
        return from + span - 1;
    }

    /// The last index of a cell.
    private long lastOf(int cell) {
        return from + span / cells * (cell + 1L) + span % cells * (cell + 1L) / cells - 1;
    }

    /// The region to draw for a cell. A cell is represented by its last entry, which has made the least progress.
    Region region(RaftLogStatus log, int cell) {
        long first = cell == 0 ? from : lastOf(cell - 1) + 1;
        if (lastOf(cell) < 1 || first > log.lastIndex()) {
            return Region.NONE;
        }
        return Region.of(log, Math.min(lastOf(cell), log.lastIndex()));
    }
}
