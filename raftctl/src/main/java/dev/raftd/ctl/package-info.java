/// Entry point of raftctl: connects the process (arguments, streams, exit status) to the command tree.
///
///     main(args) ──> Session (streams, environment) ──> CommandTree ──> exit status
///
/// 1. Only the classes that a command needs are loaded: `version` uses neither the HTTP client nor the line editor.
/// 2. The program ends with System.exit, so that idle library threads cannot delay it.
///
/// This package does not depend on individual commands.
///
/// Threads: main.
@NullMarked
package dev.raftd.ctl;

import org.jspecify.annotations.NullMarked;
