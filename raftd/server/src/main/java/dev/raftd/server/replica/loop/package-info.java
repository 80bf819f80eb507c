/// Does the work of the raft loop: passes the core's Readys to the log, the peers and the store, and runs the periodic tasks.
///
///     RaftLoop ──> LoopRequests ──> RawNode ──> Ready ──> ReadyProcessor
///                       ^                                       │
///                       │    Transport <── messages ────────────┤
///                       │    LogWriter <── MsgStorageAppend ────┤   (own thread: append, one sync per batch, then the responses)
///                       └──  Applier   <── MsgStorageApply ─────┘   (on the loop)
///
/// [RaftLoop] is the entry point. [LoopParts] creates the parts, which share a [LoopState], and [LoopTicker] runs them on each tick.
///
/// 1. Entries are applied once, in order and without gaps. The applied index of the published store never decreases.
/// 2. The store is published before requests are answered, so a client can read its own writes on the same member.
/// 3. The store never lags behind what the core knows to be applied or installed.
/// 4. The remaining steps of a membership change are stored in the replicated state, so that any leader can complete them.
/// 5. A removed member takes part in Raft until the remaining members can work without it, but serves no requests.
///
/// Threads: confined to the raft loop, except for [Inbox], [PeerAlarms], and the methods that say otherwise.
@NullMarked
package dev.raftd.server.replica.loop;

import org.jspecify.annotations.NullMarked;
