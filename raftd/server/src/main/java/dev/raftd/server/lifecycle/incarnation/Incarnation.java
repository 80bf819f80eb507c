package dev.raftd.server.lifecycle.incarnation;

/// One run of a member's process on a data directory.
///
/// @param directoryId the directory's random id, chosen when it was created
/// @param startCount  start counter, beginning at 1
/// @param startId     random id chosen at startup; distinguishes runs that have the same counter on copies of a directory
public record Incarnation(long directoryId, long startCount, long startId) {
    public Incarnation {
        if (startCount < 1) {
            throw new IllegalArgumentException("startCount must be at least 1");
        }
    }

    /// How much data the member has lost since `seen`, its latest known incarnation.
    Loss lossSince(Incarnation seen) {
        if (directoryId != seen.directoryId) {
            return Loss.ALL;
        }
        boolean stale = startCount < seen.startCount || startCount == seen.startCount && startId != seen.startId;
        return stale ? Loss.NEWEST : Loss.NOTHING;
    }

    /// How much data a member lost.
    enum Loss {
        /// No data: this is the same or a later incarnation on the same directory.
        NOTHING,
        /// All data: the member uses another directory.
        ALL,
        /// The most recent data: the directory is an older copy.
        NEWEST
    }
}
