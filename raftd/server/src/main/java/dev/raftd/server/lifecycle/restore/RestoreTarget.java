package dev.raftd.server.lifecycle.restore;

/// The moment at which a replay ends.
public sealed interface RestoreTarget {
    /// Right after the entry that created the revision.
    record AtRevision(long revision) implements RestoreTarget {}

    /// After the last entry that is known to have been committed at or before a time, in milliseconds since the epoch.
    record AtTime(long millis) implements RestoreTarget {}

    /// After the last entry of the archive.
    record AtEnd() implements RestoreTarget {}
}
