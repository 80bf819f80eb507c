/// The commands, one class each. One-shot invocations of raftctl and its interactive shell use the same command tree.
///
///     words ──> CommandTree ──> picocli ──> XCommand.call() ──> Cluster ──> record ──> view
///                    │                           │
///                    └── FailureMapper <── exceptions ──> one line on standard error, ExitCode
///
/// 1. Each command line gets new command objects, so no state leaks from one line to the next.
/// 2. Only the commands named in the line are created, which makes startup faster.
/// 3. [FailureMapper] reports every failure as one line with a code and the next step. Each [ExitCode] has one meaning.
///
/// Commands delegate HTTP to [dev.raftd.ctl.client] and keep no state outside [Session].
///
/// Threads: a command runs on the thread that executes its line. `status`, `why` and `bench` send requests on other threads;
/// `bench --grpc` uses an event loop.
@NullMarked
package dev.raftd.ctl.command;

import org.jspecify.annotations.NullMarked;
