/// The daemon's command line: one class per command, and the mapping from errors to exit statuses.
///
///     Main ── raftd start ──────────> RaftdConfig ──> Raftd.run
///        ├─── raftd etcd ───────────> StartCommand, with etcd's flags
///        ├─── raftd config check ───> StartCommand's options, without a start
///        ├─── raftd log ────────────> storage: reads the log on disk
///        ├─── raftd recover, restore > recovery: creates a new cluster from data directories or a backup
///        └─── raftd simulate ───────> sim
///
/// 1. The command line is validated before anything is opened or bound. The error message is one line that names the option.
/// 2. Each reason for exiting has its own [dev.raftd.server.ExitStatus].
/// 3. A command's options are its table of settings. `Settings` turns variables and the keys of a file into flags before picocli parses
///    them, so a new option needs no further code, and all sources share one validation.
/// 4. `raftd start` combines flags, variables and the file, and rejects an unknown key. `raftd etcd` keeps etcd's rules, where a file
///    replaces the other sources.
/// 5. An option whose name contains `secret` or `password`, or ends in `-key` or `-token`, is never shown; see `Settings.isSecret`.
///
/// This package does not serve clients or peers; [dev.raftd.server.Raftd] does.
///
/// Threads: all code runs on `main`.
@NullMarked
package dev.raftd.server.command;

import org.jspecify.annotations.NullMarked;
