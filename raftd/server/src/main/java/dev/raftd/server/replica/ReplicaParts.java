package dev.raftd.server.replica;

import dev.raftd.raft.RawNode;
import dev.raftd.server.insight.inspect.Instruments;

/// The components that a replica creates for its [RaftLoop], all of which exist before the first Ready.
///
/// @param removed called once, when this member was removed and the remaining members can work without it
record ReplicaParts(ReplicaConfig config, RawNode raft, DiskParts storage, Transport transport, Inbox inbox, Instruments instruments,
        FatalHandler fatal, Runnable removed, ReplicaListeners listeners) {
    /// The components that write to the disk.
    record DiskParts(SnapshotGate log, LogWriter writer, Compactor compactor, IndexWriter index, Backups backups,
            DiskMaintenance maintenance) {}
}
