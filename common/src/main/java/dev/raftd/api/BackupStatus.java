package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// The state of the continuous backup on one member. Only the leader writes the archive; on other members, all numbers are 0.
///
/// @param location   the value of `--backup-to`
/// @param index      the last archived entry; 0 until this leader has reached the archive
/// @param revision   the revision up to which the archive is known to reach
/// @param lagEntries applied entries that are not known to be archived
/// @param lagMillis  the age of the oldest of them, or the time for which the archive has been unusable, whichever is longer
/// @param problem    the fault and the next step; null if the last attempts succeeded
public record BackupStatus(String location, boolean writing, long index, long revision, long lagEntries, long lagMillis,
        @Nullable String problem) {
    /// A healthy backup lags by about a second.
    private static final long LAG_MILLIS_MAX = 10_000;

    /// The status of a member that does not lead.
    public static BackupStatus standby(String location) {
        return new BackupStatus(location, false, 0, 0, 0, 0, null);
    }

    public boolean needsAttention() {
        return problem != null || lagMillis > LAG_MILLIS_MAX;
    }
}
