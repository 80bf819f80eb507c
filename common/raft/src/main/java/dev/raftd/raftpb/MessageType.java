package dev.raftd.raftpb;

/// The purpose of a [Message]. The ordinal is the number on the wire.
public enum MessageType {
    /// Local: start an election.
    MSG_HUP("MsgHup"),
    /// Local: makes a leader send heartbeats.
    MSG_BEAT("MsgBeat"),
    /// A proposal, local or forwarded to the leader.
    MSG_PROP("MsgProp"),
    /// AppendEntries (Raft paper, figure 2).
    MSG_APP("MsgApp"),
    /// Response to MSG_APP and MSG_SNAP.
    MSG_APP_RESP("MsgAppResp"),
    /// RequestVote (Raft paper, figure 2).
    MSG_VOTE("MsgVote"),
    /// Response to MSG_VOTE.
    MSG_VOTE_RESP("MsgVoteResp"),
    /// InstallSnapshot (Raft paper, figure 13).
    MSG_SNAP("MsgSnap"),
    /// An AppendEntries without entries: keeps followers from campaigning and carries the commit index.
    MSG_HEARTBEAT("MsgHeartbeat"),
    /// Response to MSG_HEARTBEAT.
    MSG_HEARTBEAT_RESP("MsgHeartbeatResp"),
    /// Local: a message to the node in `from` could not be delivered.
    MSG_UNREACHABLE("MsgUnreachable"),
    /// Local: result of sending a snapshot.
    MSG_SNAP_STATUS("MsgSnapStatus"),
    /// Local: check that the leader has heard from a quorum.
    MSG_CHECK_QUORUM("MsgCheckQuorum"),
    /// Asks the leader to transfer leadership to the node in `from` (thesis, section 3.10).
    MSG_TRANSFER_LEADER("MsgTransferLeader"),
    /// Makes the transfer target campaign immediately.
    MSG_TIMEOUT_NOW("MsgTimeoutNow"),
    /// Requests a read index (thesis, section 6.4).
    MSG_READ_INDEX("MsgReadIndex"),
    /// Response to MSG_READ_INDEX.
    MSG_READ_INDEX_RESP("MsgReadIndexResp"),
    /// Asks whether a vote would be granted (thesis, section 9.6).
    MSG_PRE_VOTE("MsgPreVote"),
    /// Response to MSG_PRE_VOTE.
    MSG_PRE_VOTE_RESP("MsgPreVoteResp"),
    /// Local, asynchronous storage writes: request to the append thread.
    MSG_STORAGE_APPEND("MsgStorageAppend"),
    /// Local: response of the append thread, sent when the data is durable.
    MSG_STORAGE_APPEND_RESP("MsgStorageAppendResp"),
    /// Local, asynchronous storage writes: request to the apply thread.
    MSG_STORAGE_APPLY("MsgStorageApply"),
    /// Local: response of the apply thread.
    MSG_STORAGE_APPLY_RESP("MsgStorageApplyResp"),
    /// Local: a follower forgets its leader so that it can vote immediately.
    MSG_FORGET_LEADER("MsgForgetLeader");

    private final String text;

    MessageType(String text) {
        this.text = text;
    }

    /// etcd's name, such as `MsgAppResp`.
    @Override
    public String toString() {
        return text;
    }
}
