/// Asynchronous results of requests: a [Reply] receives one [Result], which is a value or a [Failure], and no thread waits for it.
///
///     void read(boolean serializable, Reply<StoreView> reply);
///
/// 1. Every request receives exactly one result.
/// 2. A failure that no caller waits for is logged, and a broken invariant halts the member; see [Uncaught].
///
/// Threads: a reply may be called on any thread, often on the raft loop, and must not block.
@NullMarked
package dev.raftd.server.base.reply;

import org.jspecify.annotations.NullMarked;
