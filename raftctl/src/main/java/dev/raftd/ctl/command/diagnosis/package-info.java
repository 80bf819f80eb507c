/// The commands that diagnose problems. [dev.raftd.ctl.survey] collects their evidence.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.diagnosis;

import org.jspecify.annotations.NullMarked;
