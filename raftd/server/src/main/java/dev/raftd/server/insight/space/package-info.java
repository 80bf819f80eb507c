/// Finds out what fills the store: sizes and growth by prefix, the time until a limit is reached, and mass expiries of leases.
///
///     once a second ── sample ──> SpaceTracker ──> FillForecast, ExpiryBursts, SizeProfile ──> trend     (for `why`)
///     a request ────── report ──> SpaceReport ──> PrefixTree ──> the sums in the store's tree            (for `du`)
///
/// 1. Sizes are exact, and come from one view. No value is read, and no view is kept.
/// 2. Memory is bounded, whatever the number of keys and prefixes. So is time, except that the keys which a running compaction has not
///    reached yet are read.
/// 3. Growth is never overstated. It is exact for the prefixes that were among the largest at the start of the period.
///
/// This package reads no clock and starts no threads. Nothing in it runs on the raft loop.
///
/// Threads: one thread at a time calls [SpaceTracker#sample]; its other methods are thread-safe.
@NullMarked
package dev.raftd.server.insight.space;

import org.jspecify.annotations.NullMarked;
