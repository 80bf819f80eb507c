/// Puts keys back to their values at an earlier revision.
///
///     earlier keys, current keys ──> RevertPlanner ──> RevertPlan ──> RevertWriter ──> guarded transactions
///                                                          └──> KeptPlan, from the first write until the end
///
/// Threads: runs on the command's thread.
@NullMarked
package dev.raftd.ctl.revert;

import org.jspecify.annotations.NullMarked;
