/// The commands that manage the cluster: its members, history, alarms, limits and source. Also the hidden command for the Helm chart's hooks.
///
/// Threads: a command runs on the thread that executes its line.
@NullMarked
package dev.raftd.ctl.command.cluster;

import org.jspecify.annotations.NullMarked;
