/// Finds the member that the user names, plans how to shrink a cluster, and explains how to start a new member.
///
/// Threads: runs on the command's thread.
@NullMarked
package dev.raftd.ctl.membership;

import org.jspecify.annotations.NullMarked;
