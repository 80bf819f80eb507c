/// The commands that break and repair the cluster of `raftctl dev`.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.faults;

import org.jspecify.annotations.NullMarked;
