/// Quorum arithmetic for simple majorities and joint configurations (thesis, section 4.3).
///
///     (id → acknowledged index) ──> MajorityConfig ──┐
///                                   MajorityConfig ──┴─> JointConfig ──> committed index
///     (id → vote) ─────────────────────────────────────────────────────> VoteResult
///
/// 1. Ids are distinct and visited in ascending unsigned order.
/// 2. An empty majority agrees with everything, so a joint configuration with one empty half behaves like the other half.
/// 3. With up to seven voters, no decision allocates memory.
///
/// This package knows nothing about terms, logs or messages.
///
/// Threads: everything here is immutable and may be shared.
@NullMarked
package dev.raftd.quorum;

import org.jspecify.annotations.NullMarked;
