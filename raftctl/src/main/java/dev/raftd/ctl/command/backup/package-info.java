/// The commands that back up and restore. [dev.raftd.ctl.files] handles their files, and [dev.raftd.ctl.reconcile] reverts keys.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.backup;

import org.jspecify.annotations.NullMarked;
