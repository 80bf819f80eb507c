/// `raftctl top`: a live full-screen view of members, logs and replication, of the clients' load, and of the space by prefix.
///
///     UsagePoller ── UsagePanel ──────────────────┐
///     StatusPoller ── Poll ──> ChangeTracker ── Frame ────────┐
///     Keyboard ── Key ──> Controls ── ViewState, UserAction ──┴──> Painter ── lines ──> Screen (the terminal)
///
/// 1. The results of [ChangeTracker], [Controls] and [Painter] depend only on their inputs: no clock, no terminal, no network.
/// 2. Columns keep their position from frame to frame; long numbers are shortened.
/// 3. [Screen#close] restores the terminal, even if the process is terminated.
/// 4. A member that does not answer delays a frame by at most one interval or one second, whichever is longer.
/// 5. The load and the space are requested only while their view is visible.
///
/// This package never changes the cluster without confirmation.
///
/// Threads: the thread that calls [Top#run] owns the terminal and all state. Requests run on virtual threads, which pass their results
/// through a queue. [Screen#close] may be called from any thread.
@NullMarked
package dev.raftd.ctl.top;

import org.jspecify.annotations.NullMarked;
