/// Decides how a member with `--self-repair` starts: it continues, founds a cluster, replaces itself, joins, or waits.
///
///     the starting member                                       the others
///     SelfRepair ── RepairVolume: identity, note, old data
///         ├── GET  /raft/v1/repair ──> PeerState ── StartRules  every listed member, running or waiting
///         └── POST /raft/v1/repair ──> RepairAnswer             the leader: RepairRules ─> a learner ─> Promotions
///
/// 1. Founding has two phases. A member stores that it is a founder only if all others are empty or founders, and starts only if all others
///    are founders or one of them has started. So an empty member that finds a running cluster never takes a founder's id.
/// 2. A member that has data, or has seen a cluster or its archive, never reports that it is empty. It founds, and reports that it is a
///    founder, only while its target answers that it holds no archive. An operator can override this for one waiting process without data.
/// 3. The leader offers each id to one request, and only the directory that stored the offer uses the id.
/// 4. Old data is moved only after the new member is committed, or the old one is removed. Until then, `raftd recover` can use it.
/// 5. The leader admits a member only with a healthy quorum, while no other new member is catching up, and within the limit per hour.
/// 6. With `--follow`, only the founder with the lowest URL starts. It imports the source, and the others join it as new members.
/// 7. With or without `--self-repair`, [ListRules] stops a member whose list of members would give two clusters.
///
/// This package uses neither clocks, random numbers nor sockets, so the simulation runs it unchanged.
///
/// Threads: the rules are pure functions. [SelfRepair] is confined to the thread that starts the member.
///
/// ## Decisions
///
/// - *The id of a repaired member contains its URL's hash and the time.* The store already keeps the ids of removed members, so the limit
///   survives lost volumes and leader changes without a new command or format.
/// - *A silent learner is ignored, not removed.* If it returned to find itself removed, it could not tell that from an operator's decision.
/// - *With `--self-repair-rejoin`, a removed member waits instead of exiting.* A kubelet would restart it at once, and undo the removal. So a
///   start on a removed member's volume always means that the member is wanted again.
/// - *The peer port needs no further credentials.* A program that can use this port can already forward any call in the name of any user.
@NullMarked
package dev.raftd.server.repair;

import org.jspecify.annotations.NullMarked;
