package dev.raftd.api;

import java.util.List;

/// A member's most recent Readys, oldest first.
public record ReadyResponse(List<ReadyTrace> readys) {
    /// One Ready in etcd's printed form.
    ///
    /// @param seq  sequence number, beginning at 1 when the member starts
    /// @param time when the core returned it, ISO-8601 with offset Z
    /// @param text several lines, each terminated by a line feed
    public record ReadyTrace(long node, long seq, String time, String text) {}

    /// The Readys in which a member stores, sends, commits or applies one entry, oldest first.
    ///
    /// @param complete whether the member has appended the entry since it started, and still has all Readys since then
    public record EntryReadys(List<ReadyTrace> readys, boolean complete) {}
}
