/// Read access to a member: status, `why`, the live view, the log and metrics.
///
///     replica ── counts and records ──> Instruments ──┐
///        └── ObservedMember.observe ──> Observation ──┴─> Inspector ──> http, metrics
///
/// 1. All answers are based on one [Observation], which any thread can take, even while the raft loop is stuck.
/// 2. Data that only the core has is read on the raft loop. `why` answers without it if the loop is busy or its mailbox is full.
/// 3. Nothing here changes the member, and no decision depends on the counters.
///
/// Threads: [Inspector] and [Instruments] are thread-safe; the disk is read in the background.
@NullMarked
package dev.raftd.server.insight.inspect;

import org.jspecify.annotations.NullMarked;
