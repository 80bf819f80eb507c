package dev.raftd.node;

import dev.raftd.raft.RawNode;
import dev.raftd.raft.SnapshotStatus;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import java.util.List;
import java.util.function.Consumer;

/// An input that another thread passes to a node.
public sealed interface Event {
    /// Fixed overhead of an event, in addition to its payload.
    long PER_EVENT_BYTES = 64;

    /// A message from another node.
    ///
    /// @param nanos receive time on a monotonic clock; 0 if unknown
    record Receive(Message message, long nanos) implements Event {
        public Receive(Message message) {
            this(message, 0);
        }
    }

    /// A storage operation has finished.
    ///
    /// @param responses the responses attached to its MsgStorageAppend that are addressed to this node
    record StorageDone(List<Message> responses) implements Event {}

    /// Messages to a peer were dropped.
    record PeerUnreachable(long peer) implements Event {}

    /// The result of sending a snapshot.
    record SnapshotSent(long peer, SnapshotStatus status) implements Event {}

    /// An action to run between two steps, such as starting a request or reading the node's state.
    ///
    /// @param heldBytes approximate size of the memory that the action references
    record LoopAction(Consumer<RawNode> action, long heldBytes) implements Event {
        public LoopAction(Consumer<RawNode> action) {
            this(action, 0);
        }
    }

    /// Whether the event comes from another node or concerns one.
    default boolean isAboutPeer() {
        return this instanceof Receive || this instanceof PeerUnreachable || this instanceof SnapshotSent;
    }

    /// Approximate size of the memory that the event references.
    default long sizeBytes() {
        return PER_EVENT_BYTES + switch (this) {
            case Receive r -> entriesBytes(r.message.entries()) + r.message.context().length;
            case StorageDone _,PeerUnreachable _,SnapshotSent _ -> 0;
            case LoopAction c -> c.heldBytes;
        };
    }

    private static long entriesBytes(List<Entry> entries) {
        long sum = 0;
        for (Entry e : entries) {
            sum += e.data().length + PER_EVENT_BYTES;
        }
        return sum;
    }
}
