/// The commands that inspect Raft: the members' status, logs, Readys, journeys and recordings.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.raft;

import org.jspecify.annotations.NullMarked;
