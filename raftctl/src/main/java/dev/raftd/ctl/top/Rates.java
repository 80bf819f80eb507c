package dev.raftd.ctl.top;

import dev.raftd.api.StatusResponse.ActivityStatus;
import dev.raftd.api.StatusResponse;
import org.jspecify.annotations.Nullable;

/// A member's activity per second, measured between two status responses.
///
/// @param applied  entries applied to the store
/// @param appended entries appended to the log
record Rates(double applied, double appended, double writes, double reads, MessageRates messages, DiskRates disk) {
    private static final double SECOND_NANOS = 1e9;
    private static final double MILLI_NANOS = 1e6;

    record MessageRates(double sent, double received) {}

    /// @param syncMillis      average duration of an fsync, negative if there was no fsync
    /// @param entriesPerBatch average number of entries per fsync, 0 if there was no fsync
    record DiskRates(double syncs, double syncMillis, double entriesPerBatch) {}

    /// Returns null if the member restarted between the responses, because that resets its counters.
    static @Nullable Rates between(StatusResponse before, StatusResponse after, long nanos) {
        ActivityStatus a = before.activity();
        ActivityStatus b = after.activity();
        if (nanos <= 0 || after.uptimeMillis() < before.uptimeMillis() || anyCounterDecreased(a, b)) {
            return null;
        }
        double seconds = nanos / SECOND_NANOS;
        long syncs = b.disk().syncs() - a.disk().syncs();
        long batches = b.disk().batches() - a.disk().batches();
        return new Rates((b.totals().entriesApplied() - a.totals().entriesApplied()) / seconds,
                (b.totals().entriesAppended() - a.totals().entriesAppended()) / seconds,
                (b.totals().writes() - a.totals().writes()) / seconds, (b.totals().reads() - a.totals().reads()) / seconds,
                new MessageRates((b.messages().messagesSent() - a.messages().messagesSent()) / seconds,
                        (b.messages().messagesReceived() - a.messages().messagesReceived()) / seconds),
                new DiskRates(syncs / seconds, syncs == 0 ? -1 : (b.disk().syncNanos() - a.disk().syncNanos()) / MILLI_NANOS / syncs,
                        batches == 0 ? 0 : (double) (b.totals().entriesAppended() - a.totals().entriesAppended()) / batches));
    }

    /// Counters only grow, so a decrease reveals a restart even if the new uptime already exceeds the previous uptime.
    private static boolean anyCounterDecreased(ActivityStatus a, ActivityStatus b) {
        return b.totals().entriesAppended() < a.totals().entriesAppended() || b.totals().entriesApplied() < a.totals().entriesApplied()
                || b.totals().writes() < a.totals().writes()
                || b.totals().reads() < a.totals().reads() || b.disk().syncs() < a.disk().syncs()
                || b.disk().syncNanos() < a.disk().syncNanos() || b.disk().batches() < a.disk().batches()
                || b.totals().elections() < a.totals().elections() || b.messages().messagesSent() < a.messages().messagesSent()
                || b.messages().messagesReceived() < a.messages().messagesReceived();
    }
}
