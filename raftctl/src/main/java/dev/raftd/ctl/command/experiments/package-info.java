/// The commands to try and measure raftd: a local cluster, the lab and the load test.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.experiments;

import org.jspecify.annotations.NullMarked;
