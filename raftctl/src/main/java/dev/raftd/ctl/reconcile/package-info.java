/// Makes the keys in the store equal to wanted ones: those of an earlier revision, or those of a file.
///
///     earlier keys ──> RevertPlanner ──> RevertPlan (and KeptPlan, until the end) ──┐
///     keys of a file ──> Importer, batch by batch ──────────────────────────────────┼──> StepWriter ──> guarded transactions
///     keys that the file lacks ──> Pruning ─────────────────────────────────────────┘
///
/// All three produce a `Step` for each key that differs.
///
/// 1. A key is written or deleted only if it has not changed since it was read. Only an import of a value that fills a whole
///    request has no room for this guard.
/// 2. A key is never taken from a live lease.
///
/// Threads: runs on the command's thread.
@NullMarked
package dev.raftd.ctl.reconcile;

import org.jspecify.annotations.NullMarked;
