package dev.raftd.server.replica.loop;

import dev.raftd.raft.RawNode;
import dev.raftd.server.insight.inspect.Instruments;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.ReplicaListeners;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.placement.Placements;
import dev.raftd.server.replica.storage.Backups;
import dev.raftd.server.replica.storage.Compactor;
import dev.raftd.server.replica.storage.DiskMaintenance;
import dev.raftd.server.replica.storage.IndexWriter;
import dev.raftd.server.replica.storage.LogWriter;
import dev.raftd.server.replica.storage.SnapshotGate;

/// The components that a replica creates for its [RaftLoop], all of which exist before the first Ready.
///
/// @param removed called once, when this member was removed and the remaining members can work without it
public record ReplicaParts(ReplicaConfig config, RawNode raft, DiskParts storage, Transport transport, Inbox inbox, Instruments instruments,
        FatalHandler fatal, Runnable removed, ReplicaListeners listeners, Placements placements) {
    /// The components that write to the disk.
    public record DiskParts(SnapshotGate log, LogWriter writer, Compactor compactor, IndexWriter index, Backups backups,
            DiskMaintenance maintenance) {}
}
