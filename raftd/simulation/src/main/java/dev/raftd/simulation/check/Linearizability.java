package dev.raftd.simulation.check;

import java.util.ArrayList;
import java.util.List;

/// Checks whether the operations of each key have an order that respects real time and explains all results. Does not trust any index.
/// Revisions and versions are part of a read's result, so they are checked, too.
///
/// The search is exponential in the number of overlapping operations. Use at most five clients per key, and avoid unknown outcomes.
public final class Linearizability {
    /// About a thousand times the steps needed for 10,000 operations by five clients on one key. Reaching this limit takes a few seconds
    /// and a few hundred megabytes.
    public static final long STEPS_MAX = 5_000_000;

    private Linearizability() {}

    public static CheckResult check(History history) {
        return check(history, STEPS_MAX);
    }

    /// @param stepsMax maximum number of search steps per key
    public static CheckResult check(History history, long stepsMax) {
        List<String> undecided = new ArrayList<>();
        for (KeyHistory key : KeyHistory.of(history)) {
            switch (new KeySearch(key).run(stepsMax)) {
                case LEGAL -> {}
                case ILLEGAL -> {
                    return new CheckResult.Illegal(HistoryMinimizer.explain(key, stepsMax));
                }
                case UNDECIDED -> undecided.add(key.key() + " (" + key.operations().size() + " operations)");
            }
        }
        return undecided.isEmpty()
                ? CheckResult.OK
                : new CheckResult.Undecided("no result within " + stepsMax + " steps for the keys " + undecided);
    }
}
