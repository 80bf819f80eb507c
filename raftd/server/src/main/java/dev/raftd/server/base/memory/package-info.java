/// Divides the heap among the parts of a member, and limits what each of them uses.
///
///     MemoryPlan plan = MemoryPlan.of(heapBytes, settings);     // one number for each share
///     Budget requests = new Budgets(plan).share(Share.REQUESTS);
///     if (requests.tryAcquire(bytes)) { ...; requests.release(bytes); }
///
/// 1. With default settings and a heap of at least [MemoryPlan#HEAP_BYTES_MIN], the shares add up to no more than the heap.
/// 2. No other package derives a limit from the size of the heap.
/// 3. Every [Budget] of a member is known to its [Budgets], and so has metrics.
/// 4. Each share has one owner. Parts that need the same share borrow from its [Budget], or from the [SpareStore].
/// 5. What ends by itself waits for its turn in a [FairQueue]. What may stay for ever is refused by [ClientMemory], heaviest client first.
///
/// Threads: [MemoryPlan] is immutable; the other classes are thread-safe.
@NullMarked
package dev.raftd.server.base.memory;

import org.jspecify.annotations.NullMarked;
