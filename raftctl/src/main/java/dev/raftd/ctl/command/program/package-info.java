/// The commands about raftctl itself, such as the shell and the help. Those that need all commands get the tree as a function, because the
/// tree depends on this package.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.program;

import org.jspecify.annotations.NullMarked;
