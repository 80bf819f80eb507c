/// The protocol of `--self-repair`, the leader's rules, and the data that is set aside. `startup` has the starting member's rules.
///
///     GET  /raft/v1/repair ──> PeerState      every listed member, running or waiting
///     POST /raft/v1/repair ──> RepairAnswer   the leader: RepairRules ─> a learner ─> Promotions
///
/// 1. The leader offers each id to one request, and only the directory that stored the offer uses the id.
/// 2. The leader admits a member only with a healthy quorum, while no other new member is catching up, and within the limit per hour.
/// 3. A cluster with users or client certificates gets no new peer URL without a verified certificate or an operator; see [JoinRules].
///
/// This package uses neither clocks, random numbers nor sockets, so the simulation runs it unchanged.
///
/// Threads: none of its own; the rules are pure functions.
///
/// ## Decisions
///
/// - *The id of a repaired member contains its URL's hash and the time.* The store already keeps the ids of removed members, so the limit
///   survives lost volumes and leader changes without a new command or format.
/// - *A silent learner is ignored, not removed.* If it returned to find itself removed, it could not tell that from an operator's decision.
/// - *With `--self-repair-rejoin`, a removed member waits instead of exiting.* A kubelet would restart it at once, and undo the removal. So a
///   start on a removed member's volume always means that the member is wanted again.
/// - *A request for a member's URL needs no credentials.* The leader sends the data to that URL, and not to the sender of the request.
@NullMarked
package dev.raftd.server.lifecycle.repair;

import org.jspecify.annotations.NullMarked;
