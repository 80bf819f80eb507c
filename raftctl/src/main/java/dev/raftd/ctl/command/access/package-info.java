/// The commands that control access: users, roles, and whether authentication is on.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.access;

import org.jspecify.annotations.NullMarked;
