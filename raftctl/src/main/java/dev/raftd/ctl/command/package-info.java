/// The tree of all commands. One-shot invocations of raftctl and its interactive shell use the same tree.
///
///     words ──> CommandTree ──> picocli ──> XCommand.call() ──> XClient ──> record ──> view
///                    │                           │
///                    └── FailureMapper <── exceptions ──> one line on standard error, ExitCode
///
/// 1. Each command is a class in the subpackage of its [CommandGroup]. No subpackage depends on this package.
/// 2. Each command line gets new command objects, so no state leaks from one line to the next.
/// 3. Only the commands named in the line are created, which makes startup faster.
/// 4. [FailureMapper] reports every failure as one line with a code and the next step.
///
/// Commands delegate HTTP to [dev.raftd.ctl.client.service] and keep no state outside [dev.raftd.ctl.session.Session].
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command;

import org.jspecify.annotations.NullMarked;
