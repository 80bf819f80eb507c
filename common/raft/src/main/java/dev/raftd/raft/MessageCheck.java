package dev.raftd.raft;

import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.Snapshot;
import org.jspecify.annotations.Nullable;

/// Validates a message before it can change any state, so that no peer can break an invariant. Checks that depend on the node's state are
/// made where the message is handled.
final class MessageCheck {
    /// Upper bound for terms and indexes, so that adding to them never overflows.
    private static final long TERM_AND_INDEX_LIMIT = 1L << 62;

    private MessageCheck() {}

    /// Describes the flaw, or returns null if the message is valid.
    static @Nullable String flaw(Message m, long self) {
        if (!inRange(m.term()) || !inRange(m.logTerm()) || !inRange(m.index()) || !inRange(m.commit()) || !inRange(m.rejectHint())) {
            return "a term or index is out of range";
        }
        return switch (m.type()) {
            case MSG_APP -> appendFlaw(m, self);
            case MSG_SNAP -> snapshotFlaw(m, self);
            case MSG_HEARTBEAT, MSG_TIMEOUT_NOW, MSG_VOTE, MSG_PRE_VOTE -> termFlaw(m, self);
            case MSG_PROP -> m.entries().isEmpty() ? "the proposal has no entries" : null;
            case MSG_READ_INDEX -> m.entries().size() != 1 ? "a read request must have exactly one entry, which holds its context" : null;
            case MSG_HUP, MSG_BEAT, MSG_APP_RESP, MSG_VOTE_RESP, MSG_HEARTBEAT_RESP, MSG_UNREACHABLE, MSG_SNAP_STATUS, MSG_CHECK_QUORUM,
                    MSG_TRANSFER_LEADER, MSG_READ_INDEX_RESP, MSG_PRE_VOTE_RESP, MSG_STORAGE_APPEND, MSG_STORAGE_APPEND_RESP,
                    MSG_STORAGE_APPLY, MSG_STORAGE_APPLY_RESP, MSG_FORGET_LEADER ->
                null;
        };
    }

    private static boolean inRange(long value) {
        return 0 <= value && value < TERM_AND_INDEX_LIMIT;
    }

    private static @Nullable String appendFlaw(Message m, long self) {
        String flaw = termFlaw(m, self);
        return flaw != null ? flaw : LogSlice.of(m).flaw();
    }

    private static @Nullable String snapshotFlaw(Message m, long self) {
        Snapshot s = m.snapshot();
        if (s != null && (!inRange(s.metadata().index()) || !inRange(s.metadata().term()))) {
            return "the snapshot's term or index is out of range";
        }
        return termFlaw(m, self);
    }

    /// Messages from leaders and candidates must have a term: term 0 would be treated as the current term.
    private static @Nullable String termFlaw(Message m, long self) {
        return m.term() == 0 ? "the term is missing" : senderFlaw(m, self);
    }

    /// Only another node can be this node's leader or ask for its vote.
    private static @Nullable String senderFlaw(Message m, long self) {
        boolean isPeer = m.from() != self && m.from() != LocalNodes.NONE && !LocalNodes.isStorageThread(m.from());
        return isPeer ? null : "invalid sender " + Describe.node(m.from());
    }

    /// Whether the message is only valid within a node.
    static boolean isLocal(Message m) {
        return switch (m.type()) {
            case MSG_HUP, MSG_BEAT, MSG_UNREACHABLE, MSG_SNAP_STATUS, MSG_CHECK_QUORUM, MSG_STORAGE_APPEND, MSG_STORAGE_APPEND_RESP,
                    MSG_STORAGE_APPLY, MSG_STORAGE_APPLY_RESP ->
                true;
            case MSG_PROP, MSG_APP, MSG_APP_RESP, MSG_VOTE, MSG_VOTE_RESP, MSG_SNAP, MSG_HEARTBEAT, MSG_HEARTBEAT_RESP,
                    MSG_TRANSFER_LEADER, MSG_TIMEOUT_NOW, MSG_READ_INDEX, MSG_READ_INDEX_RESP, MSG_PRE_VOTE, MSG_PRE_VOTE_RESP,
                    MSG_FORGET_LEADER ->
                false;
        };
    }

    /// Whether this is a response. Responses from peers that are not members are rejected.
    static boolean isResponse(Message m) {
        return switch (m.type()) {
            case MSG_APP_RESP, MSG_VOTE_RESP, MSG_HEARTBEAT_RESP, MSG_UNREACHABLE, MSG_READ_INDEX_RESP, MSG_PRE_VOTE_RESP,
                    MSG_STORAGE_APPEND_RESP, MSG_STORAGE_APPLY_RESP ->
                true;
            case MSG_HUP, MSG_BEAT, MSG_PROP, MSG_APP, MSG_VOTE, MSG_SNAP, MSG_HEARTBEAT, MSG_SNAP_STATUS, MSG_CHECK_QUORUM,
                    MSG_TRANSFER_LEADER, MSG_TIMEOUT_NOW, MSG_READ_INDEX, MSG_PRE_VOTE, MSG_STORAGE_APPEND, MSG_STORAGE_APPLY,
                    MSG_FORGET_LEADER ->
                false;
        };
    }
}
