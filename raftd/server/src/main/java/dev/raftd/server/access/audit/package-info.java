/// The audit log: one line of JSON for each login, refusal and administrative action, and optionally for each write.
///
///     audit.add(new AuditEvent(Kind.LOGIN, "alice", "10.0.0.7:51234", "authenticate", "ok"));
///
///     any thread ─> AuditLog's bounded queue ─> thread `audit` ─> AuditFile: FILE, FILE.1 ... FILE.4
///
/// 1. Adding an event never waits. An event that finds the queue full, or cannot be written, is counted in a metric and in a later line.
/// 2. A line has a limited length, and its texts are escaped, so no name or key can end it.
/// 3. The files together stay within the configured size, and only their owner can read them.
///
/// [AuditFile] does not use Logback's rolling appender, which cannot keep these invariants. After a failed write, that appender discards
/// lines for a while without an error, so they cannot be counted, and it appends to an incomplete line. It also rotates a file only after
/// the file has exceeded its size.
///
/// Threads: [dev.raftd.server.access.audit.AuditLog] is thread-safe. Only its own thread touches the disk.
@NullMarked
package dev.raftd.server.access.audit;

import org.jspecify.annotations.NullMarked;
