/// Checks the results that clients received: is there an order of their operations that respects real time and explains every result?
///
///     HistoryRecorder ──> History ──┬── IndexCheck       sorts by the index in each response, replays, compares     O(n log n)
///                                   └── Linearizability  searches for an order, key by key, and trusts no index     exponential
///
/// 1. An operation with an unknown outcome, or one that is still running at the end, may take effect at any later time or never. Its
///    process runs no more operations.
/// 2. A definitely rejected operation ([OperationOutcome.NotApplied]) must never have an effect.
/// 3. A write repeated with the same idempotency key is a single operation, from its first call to its last response.
/// 4. Values are unique among the puts of a key, so a read identifies the write that it saw.
/// 5. All times are from one monotonic clock. Operations with equal times overlap.
/// 6. Both checks are sound: they never reject a history that a correct store can produce. The search may give up
///    ([CheckResult.Undecided]), which does not count as a pass.
///
/// The checks read no clock, do no IO, use no random numbers, and share no code with the store.
///
/// Threads: a [HistoryRecorder] is confined to one thread; everything else is immutable or local to one call.
@NullMarked
package dev.raftd.simulation.check;

import org.jspecify.annotations.NullMarked;
