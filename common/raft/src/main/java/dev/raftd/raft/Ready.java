package dev.raftd.raft;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The pending work of a node. Handle it in this order: store hard state, entries and snapshot (with a sync if `mustSync`), send the
/// messages, apply the snapshot or the committed entries, then call [RawNode#advance].
///
/// With asynchronous storage writes, each message to a storage thread carries the work to do and the responses to deliver afterwards. The
/// other fields are informational. All messages may be sent immediately, and there is no `advance`.
///
/// The lists are immutable.
///
/// @param softState        null if unchanged
/// @param hardState        empty if unchanged
/// @param readStates       reads that may be served once their index is applied
/// @param entries          entries to append to stable storage, replacing overlapping ones
/// @param snapshot         snapshot that replaces the log and the state machine; empty if none
/// @param committedEntries entries to apply to the state machine
/// @param messages         messages to send after `entries` and `hardState` are stable, or immediately with asynchronous storage writes
/// @param mustSync         whether the write must be durable: true if there are entries, or if the term or vote changed
public record Ready(@Nullable SoftState softState, HardState hardState, List<ReadState> readStates, List<Entry> entries, Snapshot snapshot,
        List<Entry> committedEntries, List<Message> messages, boolean mustSync) {
    /// Uses the same format as etcd.
    @Override
    public String toString() {
        return Describe.ready(this, EntryFormatter.QUOTED);
    }
}
