/// The commands that coordinate programs with leases, locks and elections. [dev.raftd.ctl.lock] holds the locks.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.coordination;

import org.jspecify.annotations.NullMarked;
