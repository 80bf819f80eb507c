/// Reconstructs the path of one entry through the cluster from the members' recordings.
///
///     JourneyPart (a member, by its own clock) ─┐
///     JourneyPart ──────────────────────────────┼──> JourneyMerge ──> Journey (all members, by the leader's clock; critical path; quorum)
///     members that did not answer ──────────────┘
///
/// 1. The offset between two clocks is bounded by messages in both directions: every message was received after it was sent.
/// 2. No effect precedes its cause. If a stage was moved to ensure this, a note says how far.
/// 3. A missing member leaves a gap with a reason; it is not an error.
///
/// This package reads no clock and sends no requests.
///
/// Threads: stateless functions.
@NullMarked
package dev.raftd.journey;

import org.jspecify.annotations.NullMarked;
