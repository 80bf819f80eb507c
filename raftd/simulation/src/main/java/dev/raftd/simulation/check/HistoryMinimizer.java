package dev.raftd.simulation.check;

import java.util.ArrayList;
import java.util.List;

/// Reduces an illegal history of one key to a readable size: cuts it after the first unexplained result, and drops reads that do not
/// contribute. Writes are kept, because dropping one could make a legal history illegal.
final class HistoryMinimizer {
    private static final int LINES_MAX = 20;
    private static final int TRIES_MAX = 200;

    private final long stepsMax;
    private KeyHistory smallest;
    private int tries;

    private HistoryMinimizer(KeyHistory illegal, long stepsMax) {
        smallest = illegal;
        this.stepsMax = stepsMax;
    }

    static String explain(KeyHistory illegal, long stepsMax) {
        HistoryMinimizer minimizer = new HistoryMinimizer(illegal, stepsMax);
        minimizer.cutAfterFirstWrongResult();
        minimizer.dropReads();
        return minimizer.explanation();
    }

    private boolean keepIfIllegal(KeyHistory smaller) {
        tries++;
        if (new KeySearch(smaller).run(stepsMax) != KeySearch.SearchResult.ILLEGAL) {
            return false;
        }
        smallest = smaller;
        return true;
    }

    private void cutAfterFirstWrongResult() {
        KeyHistory whole = smallest;
        long[] ends = whole.operations().stream().filter(KeyOperation::isAnswered).mapToLong(KeyOperation::ret).sorted().toArray();
        int low = 0;
        int high = ends.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (keepIfIllegal(whole.until(ends[middle]))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
    }

    /// Keeps the last result, which is the unexplained one.
    private void dropReads() {
        for (int chunk = smallest.operations().size(); chunk >= 1; chunk /= 2) {
            List<KeyOperation> reads = reads();
            for (int from = 0; from < reads.size() && tries < TRIES_MAX; from += chunk) {
                List<KeyOperation> batch = reads.subList(from, Math.min(reads.size(), from + chunk));
                List<RecordedOperation> sources = batch.stream().map(KeyOperation::source).toList();
                keepIfIllegal(smallest.without(smallest.operations().stream().filter(o -> sources.contains(o.source())).toList()));
            }
        }
    }

    private List<KeyOperation> reads() {
        return smallest.operations().stream().filter(o -> o.effect() instanceof KeyOperation.ReadEffect).toList();
    }

    private String explanation() {
        List<KeyOperation> all = smallest.operations();
        KeyOperation wrong = all.stream().filter(KeyOperation::isAnswered).reduce((a, b) -> b.ret() >= a.ret() ? b : a).orElseThrow();
        List<String> lines = new ArrayList<>();
        lines.add("key " + smallest.key() + ": no order of its operations explains this result:");
        lines.add("  " + wrong.source());
        lines.add("given these operations:");
        if (all.size() > LINES_MAX) {
            lines.add("  ... " + (all.size() - LINES_MAX) + " earlier operations");
        }
        for (KeyOperation o : all.subList(Math.max(0, all.size() - LINES_MAX), all.size())) {
            if (o != wrong) {
                lines.add("  " + o.source() + (o.isAnswered() || o.source().ret() == RecordedOperation.NEVER ? "" : " (returned later)"));
            }
        }
        return String.join("\n", lines);
    }
}
