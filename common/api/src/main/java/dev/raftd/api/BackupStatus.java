package dev.raftd.api;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The state of the continuous backup on one member. Only the leader writes the archive; on other members, all numbers are 0.
///
/// @param location   the value of `--backup-to`
/// @param index      the last entry that can be restored; 0 if this leader knows of none
/// @param revision   the newest revision that can be restored
/// @param lagEntries applied entries that are not known to be restorable
/// @param lagMillis  the age of the oldest of them, or the time for which the archive has been unusable, whichever is longer
/// @param problem    the fault and the next step; null if the last attempts succeeded
/// @param checking   true for at most a few seconds, while a new leader reads the archive for the first time
/// @param foreign    whether the archive is that of a cluster from which this one does not descend
/// @param timeline   the id of the timeline that the leader writes; null if there is none
/// @param notice     a weakness of the target that does not stop the backup; null for none
/// @param lost       what the cluster lost by rollbacks, until an operator clears the alarm
/// @param gap        a part of the cluster's past that the archive lacks, until it expires or an operator accepts it; null for none
/// @param contested  whether the problem is a second cluster that uses the same archive
public record BackupStatus(String location, boolean writing, long index, long revision, long lagEntries, long lagMillis,
        @Nullable String problem, boolean checking, boolean foreign, @Nullable String timeline, @Nullable String notice,
        List<LostRevisions> lost, @Nullable String gap, boolean contested) {
    /// A healthy backup lags by about a second.
    private static final long LAG_MILLIS_MAX = 10_000;

    /// Revisions that a timeline holds and the cluster lacks. There are none if the lost entries changed no key.
    ///
    /// @param restoreOptions the options with which `raftd restore` selects them
    public record LostRevisions(String timeline, long firstRevision, long lastRevision, List<String> restoreOptions) {
        public long count() {
            return Math.max(0, lastRevision - firstRevision + 1);
        }

        public String sentence() {
            return "the cluster was rolled back, and lacks " + (count() == 0
                    ? "entries of timeline " + timeline + ", in which the archive has no change of a key"
                    : "the revisions " + firstRevision + " to " + lastRevision + " of timeline " + timeline + ", which the archive holds");
        }
    }

    public BackupStatus {
        // a bundle may lack it
        lost = List.copyOf(Objects.requireNonNullElse(lost, List.of()));
    }

    /// The status of a member that does not lead.
    public static BackupStatus standby(String location) {
        return new BackupStatus(location, false, 0, 0, 0, 0, null, false, false, null, null, List.of(), null, false);
    }

    /// Whether the backup fails, lags, or has nothing to restore.
    public boolean needsAttention() {
        return problem != null || (!checking && (lagMillis > LAG_MILLIS_MAX || (writing && index == 0)));
    }
}
