/// Starts and stops the cluster of `raftctl dev`, with its ports and certificates, and waits until its members have noticed a fault.
///
/// The processes and their faults are in [dev.raftd.ctl.dev], because the session refers to them.
///
/// Threads: runs on the command's thread. A shutdown hook stops the members.
@NullMarked
package dev.raftd.ctl.devcluster;

import org.jspecify.annotations.NullMarked;
