/// Exchanges messages between members over HTTP/1.1: one long-lived streaming POST per direction, and separate requests for snapshots.
///
///     HttpTransport ── send ──> PeerLink: bounded queue ─> StreamWriter ─> POST /raft/v1/stream   ──> the peer's PeerServer
///                                  ├── copies of signs of life ─> ExpressStream ─> POST /raft/v1/express
///                                  └── MsgSnap ─> virtual thread, checksummed chunks ─> POST /raft/v1/snapshot
///     PeerDialer ─> PeerSocket ─> PeerExchange (streams, snapshots, notices, hashes, echoes) or ForwardingClient (calls of clients)
///     PeerServer ─> ProtocolSelector ── calls that a member forwards ──> ForwardedConnections: the client port's handlers for them
///                     v
///                   PeerConnection ─> PeerRoutes: the table of all calls ─> a handler ─> PeerResponder
///     StreamHandler ───> HandshakeAcceptor ─> FramedBody ─> PeerMessageCheck ─> MessageReceiver.received
///     SnapshotHandler ─> HandshakeAcceptor ─> FramedBody ─> SnapshotReceiver (virtual thread) ─> Snapshots ─> MessageReceiver.received
///
///     frame     = check byte of the length (1 byte), length (3 bytes), CRC32C of the payload (4 bytes), payload; big-endian
///     stream    = frame(raftpb.Message)*
///     snapshot  = frame(raftpb.Message: MsgSnap without data) frame(chunk)*
///                 its headers identify the file (index, term, size, checksum) and the offset of the first chunk
///
/// 1. The request headers contain the cluster, sender, receiver, protocol version, the sender's incarnation, a sequence number, and the
///    receiver's incarnation as known to the sender. They are checked, and a new incarnation is stored, before the server responds with
///    `100 Continue` and the first frame is sent. A request is rejected if it is for another cluster or receiver, if the sender was
///    removed, or if a data directory was lost (see [dev.raftd.server.lifecycle.incarnation]).
/// 2. A frame's length is validated before memory is allocated, its checksum before it is decoded, and the message's type, sender and
///    fields before it is passed to [dev.raftd.server.replica.host.Transport.MessageReceiver#received]. The first invalid frame closes the
///    connection.
/// 3. A sender's new stream replaces its previous one; further data on the old one is ignored. Repeated handshakes are rejected.
/// 4. Queues, frames, connections, pending handshakes and running snapshot transfers are limited. Messages that exceed a limit are dropped
///    and counted, and their receiver is reported as unreachable.
/// 5. A partially received snapshot is kept for a while, so that a sender of the same file can resume. A file is verified completely before
///    it is sent, and again before the member installs it.
/// 6. A removed member receives 410 `member_removed`. A sender that the configuration lacks is answered at the URL in its handshake; see
///    [PeerDirectory]. No answer from that URL stops the member. Without a URL, the sender is rejected.
/// 7. A handshake from before 0.6.0 is rejected with `wrong_version`, which stops neither member, and the link to its sender stays down.
///    No command reaches that peer in the meantime, because a leader sends commands only to peers whose responses it receives.
///
/// 8. While a stream is behind, a message that [ExpressRules] selects may arrive twice, and before earlier ones. No such copy is delivered
///    after the stream has ended. All timeouts come from [PeerTimeouts].
///
/// The transport does not interpret entries, makes no Raft decisions and resends no lost message. It reports the start and end of each
/// stream and the exit notices, and probes a port on request; the replica decides whether its leader is dead.
///
/// Threads: one event loop reads from all peers. Senders write small messages themselves; a platform thread per peer connects and writes
/// the rest. Virtual threads transfer snapshots and store new incarnations. [HttpTransport] is thread-safe and does not block its callers,
/// except when it is started or closed.
///
/// ## Decisions
///
/// - *Outgoing connections have no event loop.* The raft loop and the log writer write small messages to a [PeerSocket] themselves. With
///   an event loop in between, each message would cost a thread's wake-up, which is most of a write's latency.
///
/// - *HTTP/1.1 chunked streams.* One long POST per direction carries length-prefixed frames. It handles over a million small frames per
///   second, and `curl` can talk to it.
/// - *Signs of life overtake as copies, and only when needed.* etcd always sends them on a second stream, so its leader keeps its term even
///   if no entry arrives. Here, the first stream carries everything, its end is final, and a small write never waits for the other.
/// - *Echo requests have connections of their own.* They measure the round trip through proxies, find paths that drop large packets, and
///   carry the number of open files, which a member without free descriptors could not send on a new connection. A member sends them only
///   to a peer that has accepted its stream.
/// - *New connections replace old unidentified ones.* A limit that rejected new connections would let idle ones keep a restarting member
///   out. So the port closes the oldest unidentified connection from the address that has the most of them.
/// - *A partial snapshot is identified by its index, term, size and checksum.* Snapshot files are the same on all members, so a new leader
///   can resume the old leader's transfer. Only the receiver decides where a transfer continues.
@NullMarked
package dev.raftd.server.network.transport;

import org.jspecify.annotations.NullMarked;
