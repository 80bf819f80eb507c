/// The daemon as a process of the operating system: signals, exit reasons, systemd, its heap, its metrics and its log.
///
///     StopSignal.install();                      // first, so that SIGTERM never ends a starting member with status 143
///     StopSignal.onSignal(member::stop);
///     ServiceManager.notify("READY=1");
///
/// 1. A process ends with status 0 after SIGTERM or SIGINT, and with one of `ExitStatus` otherwise.
/// 2. Nothing here is needed for safety: a member may be killed at any instruction.
///
/// Threads: all classes are thread-safe. The heap warning and the collection trigger each have a thread.
@NullMarked
package dev.raftd.server.start.process;

import org.jspecify.annotations.NullMarked;
