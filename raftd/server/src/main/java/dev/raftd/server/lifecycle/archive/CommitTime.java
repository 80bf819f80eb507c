package dev.raftd.server.lifecycle.archive;

/// The times between which entries were committed, in milliseconds since the epoch.
///
/// @param earliestMillis 0 if no lower bound is known
public record CommitTime(long earliestMillis, long latestMillis) {
    public static final CommitTime NONE = new CommitTime(0, 0);

    /// These times, raised as far as necessary to follow the times of an earlier entry.
    public CommitTime notBefore(CommitTime previous) {
        long earliest = Math.max(earliestMillis, previous.earliestMillis);
        return new CommitTime(earliest, Math.max(earliest, Math.max(latestMillis, previous.latestMillis)));
    }
}
