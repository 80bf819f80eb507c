/// Runs one member: passes the core's Readys to the log, the peers and the store, and answers the pending requests.
///
///     http ──> Replica ──> Node(mailbox) ──> RawNode ──> Ready ──> ReadyProcessor
///                 ^                                                    │
///     Proposals, PendingReads, PendingChanges, PendingTransfers        │
///                 │    Transport <── messages ─────────────────────────┤
///                 │    LogWriter <── MsgStorageAppend ─────────────────┤   (own thread: append, one sync per batch, then the responses)
///                 └──  KvStore   <── MsgStorageApply ──────────────────┘   (on the loop)
///
/// 1. A message is sent only after the state it depends on is durable: a MsgStorageAppend's responses are sent after its sync.
/// 2. Every request receives exactly one result, including what is known about its outcome.
/// 3. Entries are applied once, in order and without gaps. The applied index of the published store never decreases.
/// 4. The store is published before requests are answered, so a client can read its own writes on the same member.
/// 5. The store never lags behind what the core knows to be applied or installed.
/// 6. A membership change is checked again right before it is proposed. Its remaining steps are stored in the replicated state, so that any
///    leader can complete them.
/// 7. A removed member takes part in Raft until the remaining members can work without it, but serves no requests.
/// 8. All queues are bounded, either by a maximum length or by the core's limits, and all requests have a timeout.
///
/// This package does not parse HTTP, opens no files directly, and makes no decision based on the wall clock.
///
/// Threads: the `raft-loop` owns the RawNode, the store and the pending requests; the `log-writer` writes the log. Long tasks (snapshots,
/// preparing segments, reading old entries) run on a background executor. See [ReplicaThreads].
///
/// ## Decisions
///
/// - *Snapshots are offered only where they help.* A follower ignores a snapshot whose configuration does not contain it. So the replica
///   withholds a snapshot taken before the member was added, and takes a new one.
/// - *The replica shortens elections, not the core.* `LeaderFailover` and `LeaderTimeout` use only the inputs of `RawNode`, so the core
///   behaves like etcd's, and recordings replay. Neither affects safety: no read or lease relies on a follower's promise not to vote.
/// - *A single write takes no shortcut.* Without the messages that only announce a commit, followers would apply later. Without a log writer,
///   a slow disk would stop the heartbeats. Direct I/O would need native calls.
@NullMarked
package dev.raftd.server.replica;

import org.jspecify.annotations.NullMarked;
