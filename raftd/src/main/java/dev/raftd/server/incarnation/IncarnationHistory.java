package dev.raftd.server.incarnation;

import dev.raftd.server.incarnation.Incarnation.Loss;
import java.util.List;

/// An incarnation, and the ids of the starts before it on the same data directory.
///
/// The start counter alone does not detect a copied directory: the copy's counter may exceed the original's after enough starts. But the
/// copy's history then contains other start ids.
///
/// @param previous the ids of the previous starts, latest first
public record IncarnationHistory(Incarnation current, List<Long> previous) {
    /// Number of previous starts to store. A copy is detected if the member contacts its peers at least once in this many starts.
    public static final int PREVIOUS_MAX = 63;

    public IncarnationHistory {
        previous = List.copyOf(previous);
        if (previous.size() > PREVIOUS_MAX || previous.size() >= current.startCount()) {
            throw new IllegalArgumentException(previous.size() + " previous starts are invalid for start " + current.startCount());
        }
    }

    /// How much data the member has lost since `seen`, the latest of its incarnations that a peer has seen. Unlike [Incarnation#since],
    /// this also detects a copy whose start counter has passed that of `seen`.
    Loss since(Incarnation seen) {
        Loss loss = current.since(seen);
        return loss == Loss.NOTHING && !descendsFrom(seen) ? Loss.NEWEST : loss;
    }

    /// Whether `seen` is this start or one of the previous ones. Also true if it is too old to be in the history.
    private boolean descendsFrom(Incarnation seen) {
        long back = current.startCount() - seen.startCount() - 1;
        return back < 0 || back >= previous.size() || previous.get((int) back) == seen.startId();
    }
}
