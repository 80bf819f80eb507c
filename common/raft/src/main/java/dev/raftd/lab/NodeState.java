package dev.raftd.lab;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.LogState;
import dev.raftd.raft.ReadState;
import dev.raftd.raftpb.Entry;
import dev.raftd.tracker.ProgressMap;
import dev.raftd.tracker.TrackerConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The complete state of a node at one moment. For a crashed node, it shows the contents of its storage.
///
/// @param isUp           false between `crash` and `restart`
/// @param log            the log's positions; all entries of a crashed node are stable
/// @param snapshotTerm   term of the entry before the first readable one
/// @param entries        all entries from the first to the last index, stable or not
/// @param config         the configuration in force; empty for a crashed node
/// @param progress       the leader's view of its peers; empty on other nodes
/// @param reads          the results of `read-index`, in order
/// @param readsRequested the number of `read-index` requests made
public record NodeState(boolean isUp, BasicStatus basic, LogState log, long snapshotTerm, List<Entry> entries, TrackerConfig config,
        ProgressMap progress, List<ReadState> reads, int readsRequested, PendingWork work) {

    /// The node's pending work: whether it has a Ready, and how many operations are queued for each storage thread.
    public record PendingWork(boolean hasReady, int append, int apply) {
        public static final PendingWork NONE = new PendingWork(false, 0, 0);
    }

    public NodeState {
        entries = List.copyOf(entries);
        reads = List.copyOf(reads);
    }

    public long id() {
        return basic.id();
    }

    public long snapshotIndex() {
        return log.firstIndex() - 1;
    }

    public @Nullable Entry entry(long index) {
        boolean inLog = index >= log.firstIndex() && index <= log.lastIndex();
        return inLog ? entries.get((int) (index - log.firstIndex())) : null;
    }

    /// Whether the entry is known to be durable.
    public boolean isStable(long index) {
        return index < log.unstable().offset();
    }
}
