package dev.raftd.server.lifecycle.recover;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.Bytes;
import dev.raftd.api.StatusResponse.ConfigStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of `raftd recover inspect`, also in its JSON form.
///
/// @param clusterId          16 hex digits
/// @param best               the member with the most up-to-date log, 0 if no directory is usable
/// @param quorumPresent      whether the available members form a quorum
/// @param missing            voters whose logs are missing or unreadable
/// @param missingMayHoldMore whether the missing voters may have acknowledged entries that are not in the best log
/// @param next               the next safe step, as a sentence
public record Findings(String clusterId, List<InspectedMember> members, long best, boolean quorumPresent, List<Long> missing,
        boolean missingMayHoldMore, List<InspectedRange> ranges, String next) {

    public Findings withNext(String step) {
        return new Findings(clusterId, members, best, quorumPresent, missing, missingMayHoldMore, ranges, step);
    }

    /// An inspected directory.
    ///
    /// @param config  the newest committed configuration in the directory
    /// @param pending configuration changes in the log that the member does not know to be committed
    /// @param damage  why the directory is unusable, in which case all numbers are 0; null if it is usable
    /// @param notes   what the member would repair or ignore at startup
    public record InspectedMember(String directory, long id, long term, long vote, @JsonUnwrapped InspectedLog log, ConfigStatus config,
            List<PendingConfig> pending, @Nullable String damage, List<String> notes) {}

    /// The log in a directory.
    ///
    /// @param commit the highest index that the member knows to be committed
    public record InspectedLog(long commit, long snapshotIndex, long firstIndex, long lastIndex, long lastTerm) {
        static final InspectedLog NONE = new InspectedLog(0, 0, 0, 0, 0);
    }

    /// The configuration after an uncommitted change.
    public record PendingConfig(long index, ConfigStatus config) {}

    /// Whether entries were committed, as far as the logs show.
    public enum EntryFate {
        /// Committed, according to a commit index or a quorum of the available logs.
        COMMITTED,
        /// In the best log, and possibly committed with the help of the missing members.
        POSSIBLE,
        /// In the best log, but cannot have reached a quorum.
        NOT_COMMITTED,
        /// Only in another log, and never committed.
        DROPPED
    }

    /// A range of entries with the same fate.
    ///
    /// @param member      the member whose log contains them
    /// @param compacted   number of entries from `first` on that only the snapshot contains
    /// @param entries     a sample of the entries: the last ones for COMMITTED, otherwise the first ones
    /// @param entriesMore number of entries that are not listed
    public record InspectedRange(EntryFate fate, long member, long first, long last, long compacted, List<EntryEffect> entries,
            long entriesMore) {}

    /// The effect of an entry.
    ///
    /// @param op     put, delete, txn, lease, compact, session, alarm, announce, config, empty, or unreadable
    /// @param key    for put and delete
    /// @param change description of other operations
    public record EntryEffect(long index, long term, String op, @Nullable Bytes key, @Nullable String change) {}
}
