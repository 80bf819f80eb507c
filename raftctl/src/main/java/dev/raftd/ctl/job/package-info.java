/// Runs a command under a lock, so that none of its processes outlives the lock.
///
///     raftctl: Job ── orders ──> JobGuard ──> the command ──> its children, daemons and orphans
///                 <── reports ──
///
/// The guard is a process of its own, because a raftctl that was killed or stopped cannot end the job.
///
/// 1. The job is the command and all its descendants. It has ended when the last of them has. On Linux, the guard adopts their orphans,
///    so none escapes. Elsewhere, the guard knows only the processes that it has seen in one of its ticks.
/// 2. The guard ends the job by itself at a deadline, which only a renewal of the lease moves.
/// 3. If raftctl dies, the guard ends the job. If the guard dies, raftctl does.
/// 4. The job stays in raftctl's process group and keeps its terminal. The guard leaves both, so it survives a signal to the group.
///
/// The two talk over a loopback connection, because the job inherits all three standard streams, and there may be no writable directory.
///
/// Threads: [Job] is thread-safe.
@NullMarked
package dev.raftd.ctl.job;

import org.jspecify.annotations.NullMarked;
