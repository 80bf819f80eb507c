/// The daemon as a process of the operating system: signals, exit reasons, systemd, its heap, its metrics and its log.
///
///     StopSignal.install();                      // first, so that SIGTERM never ends a starting member with status 143
///     StopSignal.onSignal(member::stop);
///     ServiceManager.notify("READY=1");
///
/// 1. A process ends with status 0 after SIGTERM or SIGINT, and with one of `ExitStatus` otherwise.
/// 2. Nothing here is needed for safety: a member may be killed at any instruction.
///
/// [RotatingLog] does not use Logback's rolling appender, whose policies cannot follow etcd's options. One limits the age of the files but
/// not their number, the other keeps at most 21 and ignores their age, and neither can name a file after the time of its rotation. Logback
/// also creates compressed files with the umask's permissions, and reads a percent sign in the path as part of a pattern.
///
/// Threads: all classes are thread-safe. The heap warning and the collection trigger each have a thread.
@NullMarked
package dev.raftd.server.start.process;

import org.jspecify.annotations.NullMarked;
