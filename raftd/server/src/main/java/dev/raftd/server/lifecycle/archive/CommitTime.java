package dev.raftd.server.lifecycle.archive;

import org.jspecify.annotations.Nullable;

/// The times between which entries were committed, in milliseconds since the epoch.
///
/// @param earliestMillis 0 if no lower bound is known
public record CommitTime(long earliestMillis, long latestMillis) {
    public static final CommitTime NONE = new CommitTime(0, 0);
    private static final long APPROXIMATE_MILLIS_MAX = 5_000;

    /// The latest time, if the entries were committed within a few seconds before it; otherwise null.
    public @Nullable Long approximateMillis() {
        return earliestMillis > 0 && latestMillis - earliestMillis <= APPROXIMATE_MILLIS_MAX ? latestMillis : null;
    }

    /// These times, raised as far as necessary to follow the times of an earlier entry.
    public CommitTime notBefore(CommitTime previous) {
        long earliest = Math.max(earliestMillis, previous.earliestMillis);
        return new CommitTime(earliest, Math.max(earliest, Math.max(latestMillis, previous.latestMillis)));
    }
}
