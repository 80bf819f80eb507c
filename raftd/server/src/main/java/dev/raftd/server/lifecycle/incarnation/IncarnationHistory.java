package dev.raftd.server.lifecycle.incarnation;

import dev.raftd.server.lifecycle.incarnation.Incarnation.Loss;
import java.util.List;

/// An incarnation, and the start ids of earlier incarnations on the same data directory.
///
/// The start counter alone does not detect a copied directory: the copy's counter may exceed the original's after enough starts. But the
/// copy's history then contains other start ids.
///
/// @param previous the earlier start ids, newest first
public record IncarnationHistory(Incarnation current, List<Long> previous) {
    /// Number of earlier start ids to store. A copy is detected if the member contacts its peers at least once in this many starts.
    public static final int PREVIOUS_MAX = 63;

    public IncarnationHistory {
        previous = List.copyOf(previous);
        if (previous.size() > PREVIOUS_MAX || previous.size() >= current.startCount()) {
            throw new IllegalArgumentException(previous.size() + " previous starts are invalid for start " + current.startCount());
        }
    }

    /// How much data the member has lost since `seen`, the latest of its incarnations that a peer has seen. Unlike
    /// [Incarnation#lossSince], this also detects a copy whose start counter has passed that of `seen`.
    Loss lossSince(Incarnation seen) {
        Loss loss = current.lossSince(seen);
        return loss == Loss.NOTHING && !descendsFrom(seen) ? Loss.NEWEST : loss;
    }

    /// Whether a peer that has seen `seen` would reject this incarnation.
    public boolean hasLostDataSince(Incarnation seen) {
        return lossSince(seen) != Loss.NOTHING;
    }

    /// Whether `seen` is this incarnation or an earlier one in its history. Also true if `seen` is too old to be in the history.
    private boolean descendsFrom(Incarnation seen) {
        long back = current.startCount() - seen.startCount() - 1;
        return back < 0 || back >= previous.size() || previous.get((int) back) == seen.startId();
    }
}
