package dev.raftd.api;

import dev.raftd.api.StatusResponse.RaftLogStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Entries of a member's log in order, with the log's committed, applied and stable indexes.
///
/// @param next the value of `from` for the rest of the requested range; null on the last page
public record LogResponse(long node, RaftLogStatus log, List<LogEntry> entries, @Nullable Long next) {
    /// Maximum number of entries per page, and the largest allowed `limit`.
    public static final int ENTRIES_MAX = 1_000;

    /// An entry of a member's log.
    ///
    /// @param type      EntryNormal, EntryConfChange or EntryConfChangeV2
    /// @param sizeBytes size of its data
    /// @param text      description of its data: a key-value command, a configuration change, or quoted bytes
    /// @param place     `stable`, `in-progress` (being written) or `unstable`
    public record LogEntry(long index, long term, String type, int sizeBytes, String text, String place, boolean committed,
            boolean applied) {}
}
