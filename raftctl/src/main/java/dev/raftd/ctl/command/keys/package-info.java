/// The commands that read and write keys. [dev.raftd.ctl.kv] has their larger steps.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.keys;

import org.jspecify.annotations.NullMarked;
