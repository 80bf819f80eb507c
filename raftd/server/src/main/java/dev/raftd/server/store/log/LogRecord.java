package dev.raftd.server.store.log;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.SnapshotMetadata;

/// A record of a batch. Records are replayed in order.
public sealed interface LogRecord {
    /// Appends the next entry.
    record AppendedEntry(Entry entry) implements LogRecord {}

    /// Replaces the hard state.
    record HardStateSet(HardState state) implements LogRecord {}

    /// Truncates the log after the entry with this index and term, because the later entries conflict with the leader's.
    record Truncated(long index, long term) implements LogRecord {}

    /// A snapshot of this member's own state machine is durable.
    record SnapshotTaken(SnapshotMetadata metadata) implements LogRecord {}

    /// A snapshot received from the leader is durable and replaces the whole log, which continues after it.
    record SnapshotInstalled(SnapshotMetadata metadata) implements LogRecord {}
}
