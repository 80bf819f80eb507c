/// The daemon's command line: one class per command, and the mapping from errors to exit statuses.
///
///     Main ── raftd start, etcd ────> settings ──>  Raftd.run
///        ├─── raftd config check ───> settings, without a start
///        ├─── raftd log ────────────> storage: reads the log on disk
///        ├─── raftd recover, restore > recovery: creates a new cluster from data directories or a backup
///        └─── raftd simulate ───────> sim
///
/// 1. The command line is validated before anything is opened or bound. The error message is one line that names the option.
/// 2. Each reason for exiting has its own [dev.raftd.server.base.exit.ExitStatus].
///
/// This package does not serve clients or peers; [dev.raftd.server.start.Raftd] does.
///
/// Threads: all code runs on `main`.
@NullMarked
package dev.raftd.server.start.command;

import org.jspecify.annotations.NullMarked;
