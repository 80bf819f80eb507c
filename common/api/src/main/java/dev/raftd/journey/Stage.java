package dev.raftd.journey;

import java.util.Locale;

/// The stages of an entry, in the order in which a single member can observe them.
public enum Stage {
    /// The request arrived over HTTP.
    RECEIVED,
    /// The write was proposed to Raft.
    PROPOSED,
    /// A follower forwarded it to the leader as a MsgProp.
    FORWARDED,
    /// The leader received a follower's MsgProp.
    PROPOSAL_RECEIVED,
    /// A follower received the leader's MsgApp.
    APPEND_RECEIVED,
    /// The entry is in the unstable part of the log and queued for the log writer.
    APPENDED,
    /// The leader sent a MsgApp to a peer.
    SENT,
    /// The log writer started to write the entry.
    WRITE_BEGUN,
    /// The entry is durable.
    SYNCED,
    /// A follower sent its MsgAppResp.
    ACK_SENT,
    /// The leader received a peer's MsgAppResp.
    ACK_RECEIVED,
    /// This member knows that the entry is committed.
    COMMITTED,
    /// The store has applied the entry.
    APPLIED,
    /// The request was answered.
    ANSWERED,
    /// The member has sent the events to its watchers.
    REPORTED;

    private final String text = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /// The name in the API, such as `append-received`.
    @Override
    public String toString() {
        return text;
    }
}
