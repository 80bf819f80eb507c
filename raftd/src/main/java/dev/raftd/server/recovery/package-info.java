/// Creates a new cluster from a backup, or from the remains of a cluster that lost its majority.
///
///     data directories ──> Survivor… ──> SurvivorAnalysis ──> Findings ──> FindingsText
///                              └──────────────┴──> ClusterSeed ──> NewCluster: NEW.tmp ── rename ──> NEW
///     backup file ───────────────────────────────────^
///
/// 1. Source directories are locked but never modified. The directory of a running member is rejected.
/// 2. An entry is `certainly committed` if a commit index or a quorum of the present logs proves it, and `possibly committed` if the
///    missing members could have completed a quorum. An entry that is not in the most up-to-date log was never committed (leader
///    completeness).
/// 3. A new cluster has a new id and a single voter, and keeps everything else in the store. The voter may keep the id of a
///    current member, but cannot take the id of a removed one.
/// 4. A new directory gets its final name only when it is complete and durable, so a crash never leaves an incomplete one.
///
/// This package never decides that a cluster is lost; the operator does, based on the findings.
///
/// Threads: everything here is confined to one thread.
///
/// ## Decisions
///
/// - *A new cluster never reuses the id of a removed member.* After `recover` or `restore`, all former members count as removed, except
///   one whose id the new voter keeps. The new cluster id keeps them out.
@NullMarked
package dev.raftd.server.recovery;

import org.jspecify.annotations.NullMarked;
