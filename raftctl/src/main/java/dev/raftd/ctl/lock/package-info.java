/// Locks and elections: waits in the queue, holds the lock while a [dev.raftd.ctl.job.Job] runs, and reports the holder and its lease.
///
///     lock, elect ──> LockHolder ──> LockQueue ──> one key per client, attached to its lease
///
/// Threads: [LockHolder] blocks the command's thread. Other threads renew the lease and watch the holder's key.
@NullMarked
package dev.raftd.ctl.lock;

import org.jspecify.annotations.NullMarked;
