package dev.raftd.server.network.transport;

/// The peer port's paths and headers.
final class PeerPaths {
    static final String STREAM = "/raft/v1/stream";
    /// Receives an [ExpressStream].
    static final String EXPRESS = "/raft/v1/express";
    /// In the request for a stream, and in the response that accepts it: this member knows [Receipts] and [#EXPRESS]. 0.6.0 does not.
    static final String KNOWS_EXPRESS = "Raftd-Express";
    static final String SNAPSHOT = "/raft/v1/snapshot";
    static final String CLUSTER = "/raft/v1/cluster";
    /// The id of the responding member.
    static final String MEMBER = "Raftd-Member";
    /// `?to=INDEX&step=N&count=N`
    static final String HASHES = "/raft/v1/hashes";
    /// Which file a snapshot request sends, and from which offset. If the offset is wrong, the response contains the right one.
    static final String SNAPSHOT_NAME = "Raftd-Snapshot";
    static final String OFFSET = "Raftd-Offset";
    /// The reason for a rejection, in lower case.
    static final String REFUSAL = "Raftd-Refusal";

    /// Receives a [ProcessNotice].
    static final String NOTICE = "/raft/v1/notice";

    /// Receives the requests of an [EchoProbe].
    static final String ECHO = "/raft/v1/echo";
    /// In the response that accepts a stream: this member serves [#ECHO]. Without it, a member of 0.6.0 sends no echo requests.
    static final String SERVES_ECHO = "Raftd-Echo";

    /// `GET ?member=ID` returns the state of the responding member, and `POST` asks the leader for an id; see [RepairClient].
    static final String REPAIR = "/raft/v1/repair";

    private PeerPaths() {}
}
