package dev.raftd.simulation.check;

import dev.raftd.raftpb.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Checks a history using the log index in each response. The indexes define the order, so no search is needed: O(n log n) for any number
/// of clients and keys.
///
/// 1. Each index belongs to one write. The write's result matches a replay of all writes in index order.
/// 2. A read returns the replay's state at its index.
/// 3. Real time: an operation that was called after another one returned comes later in the order. `a.ret < b.call` implies `index(a) <
///    index(b)` for a write b, and `index(a) <= index(b)` for a linearizable read b.
/// 4. Writes that were definitely rejected are not in the log. Every write occurs in the log at most as often as it was requested.
///
/// If the log is available, it resolves unknown outcomes. Without it, keys with unknown writes are only checked for stale reads, and each
/// such write may account for one skipped revision.
public final class IndexCheck {
    private static final int FINDINGS_MAX = 10;

    private IndexCheck() {}

    /// Checks a history without the log.
    public static CheckResult check(History history) {
        return check(history, new TreeSet<>());
    }

    /// Checks a history without the log.
    ///
    /// @param otherRevisions revisions created by writes to other keys that are not in the history
    public static CheckResult check(History history, NavigableSet<Long> otherRevisions) {
        Contradictions findings = new Contradictions();
        KnownReplay replay = new KnownReplay(history, otherRevisions, findings);
        replay.run();
        new RealTimeCheck(history.operations(), replay.indexes(), findings).check(replay.timelines());
        return findings.verdict();
    }

    /// @param committed all entries that the members ever committed, starting at index 1
    public static CheckResult check(History history, List<Entry> committed) {
        for (int i = 0; i < committed.size(); i++) {
            if (committed.get(i).index() != i + 1) {
                throw new IllegalArgumentException("entry " + committed.get(i).index() + " is at the position of entry " + (i + 1));
            }
        }
        Contradictions findings = new Contradictions();
        LogReplay replay = new LogReplay(history, committed, findings);
        replay.run();
        new RealTimeCheck(history.operations(), replay.indexes(), findings).check(replay.timelines());
        return findings.verdict();
    }

    /// Collects contradictions and reports the first few.
    static final class Contradictions {
        private final List<String> reported = new ArrayList<>();
        private int count;

        void add(String finding) {
            if (count++ < FINDINGS_MAX) {
                reported.add(finding);
            }
        }

        CheckResult verdict() {
            if (count == 0) {
                return CheckResult.OK;
            }
            String more = count > FINDINGS_MAX ? "\n... and " + (count - FINDINGS_MAX) + " more" : "";
            return new CheckResult.Illegal(String.join("\n", reported) + more);
        }
    }
}
