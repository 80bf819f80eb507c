/// Replaces a dead or silent leader sooner than the core would by itself.
///
/// Threads: confined to the raft loop, except for the methods of [LeaderMonitor] that say otherwise.
///
/// ## Decisions
///
/// - *The replica shortens elections, not the core.* [LeaderFailover] and [LeaderTimeout] use only the inputs of `RawNode`, so the core
///   behaves like etcd's, and recordings replay. Neither affects safety: no read or lease relies on a follower's promise not to vote.
@NullMarked
package dev.raftd.server.replica.failover;

import org.jspecify.annotations.NullMarked;
