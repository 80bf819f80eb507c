/// Membership changes: one voter at a time, or any number through a joint configuration (thesis, chapter 4).
///
///     ProgressTracker ──> Changer ── simple ───────────────────────────────> Changed ──> ProgressTracker.adopt
///                            ├────── enterJoint ──> (joint) ── leaveJoint ──>
///     ConfState ─────────> Restore (applies changes to an empty configuration)
///
/// 1. A rejected change has no effect.
/// 2. The result satisfies the invariants of [dev.raftd.tracker.TrackerConfig], and has a `Progress` for each member and for no other node.
/// 3. Existing members keep their progress. A new member starts with `match = 0` and `next = max(last index, 1)`, and counts as active.
///
/// This package does not decide when a change may be proposed or applied.
///
/// Threads: confined to the tracker's thread.
@NullMarked
package dev.raftd.confchange;

import org.jspecify.annotations.NullMarked;
