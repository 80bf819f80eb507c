/// Runs one member: [Replica] connects the core to the log, the peers, the store and the requests of clients.
///
///     guard                  checks the member's directory, address and data
///     Replica                creates and connects the packages below; each of them uses only lower ones
///     requests   failover    admit the requests of clients; replace a dead leader
///     loop                   handles Readys and ticks, and applies entries
///     pending    storage     hold the requests that wait for the core; write the log and the snapshots
///     host                   the configuration, and the interfaces to the rest of the process
///
/// 1. A message is sent only after the state it depends on is durable.
/// 2. Every request receives exactly one result, including what is known about its outcome.
/// 3. All queues are bounded, either by a maximum length or by the core's limits, and all requests have a timeout.
///
/// These packages do not parse HTTP, open no files directly, and make no decision based on the wall clock.
///
/// Threads: the `raft-loop` owns the RawNode, the store and the pending requests; the `log-writer` writes the log. Long tasks (snapshots,
/// preparing segments, reading old entries) run on a background executor. See [ReplicaThreads].
///
/// ## Decisions
///
/// - *A single write takes no shortcut.* Without the messages that only announce a commit, followers would apply later. Without a log writer,
///   a slow disk would stop the heartbeats. Direct I/O would need native calls.
@NullMarked
package dev.raftd.server.replica;

import org.jspecify.annotations.NullMarked;
