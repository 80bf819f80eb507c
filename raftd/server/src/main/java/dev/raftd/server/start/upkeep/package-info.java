/// The periodic work of a running member: its checks, its samples and its backup.
///
/// 1. [TaskTable] starts every task. One that fails is logged and runs again after a back-off; a broken invariant halts the member.
/// 2. No task serves a client, so this package uses the replica without the gate.
///
/// Threads: those that the rows name.
@NullMarked
package dev.raftd.server.start.upkeep;

import org.jspecify.annotations.NullMarked;
