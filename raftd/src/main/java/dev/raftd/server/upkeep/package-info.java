/// The periodic work of a running member: its checks, its samples and its backup.
///
/// 1. A task that fails is logged and runs again.
/// 2. No task serves a client, so this package uses the replica without the gate.
///
/// Threads: one for each `Schedule.Lane`, `archive` and `archive-upkeep`.
@NullMarked
package dev.raftd.server.upkeep;

import org.jspecify.annotations.NullMarked;
