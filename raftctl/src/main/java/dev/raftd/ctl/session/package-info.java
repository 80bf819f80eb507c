/// What all commands share: the session, the global options, common arguments, the terminal and the exit statuses.
///
///     Session (one per process or shell) ──┬──> Invocation (one per line) ──> Cluster, output in the chosen format
///     GlobalOptions of the line ───────────┘
///
/// 1. An option overrides the session's default, which overrides the environment.
/// 2. A command that fails for a reason other than a request throws [CommandException]. Each [ExitCode] has one meaning.
///
/// This package does not depend on commands.
///
/// Threads: [Session] and [Invocation] are confined to the thread that executes commands.
@NullMarked
package dev.raftd.ctl.session;

import org.jspecify.annotations.NullMarked;
