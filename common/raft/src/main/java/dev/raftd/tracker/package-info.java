/// A leader's view of its peers: the configuration, and for each peer how much of the log it has and how much is in flight.
///
///     ProgressTracker ── config ────> TrackerConfig   voters (joint), learners
///        │        └────── progress ─> ProgressMap ──> Progress ── inflights ──> Inflights
///        └── committed(), quorumActive(), tallyVotes() are computed by dev.raftd.quorum
///
/// State transitions of a peer:
///
///     PROBE ── append acknowledged ───────> REPLICATE
///     REPLICATE ── append rejected, unreachable ──> PROBE
///     PROBE, REPLICATE ── needed entry compacted ──> SNAPSHOT ── sent or failed ──> PROBE ; caught up ──> REPLICATE
///
/// 1. `0 <= match < next` for every peer.
/// 2. Every id in the configuration has a [Progress]. A voter of either half is never a learner.
/// 3. Peers are visited in ascending order of ids.
///
/// This package neither sends messages nor reads the log.
///
/// Threads: [TrackerConfig] is immutable; everything else is confined to the thread that steps the Raft node.
@NullMarked
package dev.raftd.tracker;

import org.jspecify.annotations.NullMarked;
