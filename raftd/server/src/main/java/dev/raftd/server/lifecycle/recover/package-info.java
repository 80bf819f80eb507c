/// Creates a new cluster from a backup, or from the remains of a cluster that lost its majority.
///
///     data directories ──> Survivor… ──> SurvivorAnalysis ──> Findings ──> FindingsText
///                              └──────────────┴──> ClusterSeed ──> NewCluster
///     backup file ───────────────────────────────────^
///
///     damaged directories ──> LogProof ──> LogAssembly ──> backup file
///
/// 1. Source directories are locked but never modified. The directory of a running member is rejected.
/// 2. An entry is `certainly committed` if a commit index or a quorum of the present logs proves it, and `possibly committed` if the
///    missing members could have completed a quorum. An entry that is not in the most up-to-date log was never committed (leader
///    completeness).
/// 3. A new cluster has a new id and new voters, and keeps everything else in the store. Its members are created independently from the
///    same backup. Their cluster id covers the store's hash, so members with different stores reject each other.
/// 4. A directory is marked as unfinished until it is complete and durable, so a member never starts on an incomplete one.
/// 5. All changes happen inside the data directory, which may be a mount point or a symbolic link.
///
/// This package never decides that a cluster is lost; the operator does, based on the findings.
///
/// Threads: everything here is confined to one thread.
///
/// ## Decisions
///
/// - *An operator cannot choose the id of a removed member.* After `recover` or `restore`, all former members count as removed, except
///   those whose ids the new voters keep. An id that is derived from a name is always allowed. The new cluster id keeps former members out.
/// - *Large values are read twice from the source, instead of being copied to a temporary file.* The first read verifies the source and
///   builds the index; the second fills the new snapshot and checks each value's checksum. So a command needs no extra disk space.
/// - *The revision is advanced and compacted by default.* A watcher that resumes would otherwise keep lost writes in its cache forever.
///   etcdutl leaves this to two flags that are easy to forget. A move without lost writes uses `--bump-revision 0`.
@NullMarked
package dev.raftd.server.lifecycle.recover;

import org.jspecify.annotations.NullMarked;
