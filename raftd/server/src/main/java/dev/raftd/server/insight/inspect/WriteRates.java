package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence.RecentWrites;
import java.util.ArrayDeque;

/// How much was written to the log in the last five seconds, and how long the commits took. Thread-safe.
final class WriteRates {
    private static final int SECONDS = 5;

    /// Totals since the member started.
    record WriteTotals(long atNanos, long entries, long bytes, long commits, long commitNanos) {}

    private final ArrayDeque<WriteTotals> samples = new ArrayDeque<>();
    private long sampledTerm;

    /// Called once a second.
    synchronized void add(long term, WriteTotals now) {
        // the first commits after an election are slow, whatever the load
        if (term != sampledTerm) {
            samples.clear();
            sampledTerm = term;
        }
        samples.addLast(now);
        if (samples.size() > SECONDS + 1) {
            samples.removeFirst();
        }
    }

    /// Returns zeros during the first five seconds of a term.
    synchronized RecentWrites recent() {
        if (samples.size() <= SECONDS) {
            return RecentWrites.NONE;
        }
        WriteTotals from = samples.getFirst();
        WriteTotals to = samples.getLast();
        long millis = Math.max(1, (to.atNanos - from.atNanos) / 1_000_000);
        return new RecentWrites((to.entries - from.entries) * 1_000 / millis, (to.bytes - from.bytes) * 1_000 / millis,
                (to.commitNanos - from.commitNanos) / Math.max(1, to.commits - from.commits) / 1_000_000);
    }
}
