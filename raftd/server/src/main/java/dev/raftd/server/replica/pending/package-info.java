/// Holds the writes, reads, membership changes and leadership transfers that wait for the core, and converts their results.
///
/// 1. Every request receives exactly one result, including what is known about its outcome.
/// 2. Every request has a deadline, which is counted in ticks.
///
/// Threads: the queues are confined to the raft loop. Any thread may convert a result.
@NullMarked
package dev.raftd.server.replica.pending;

import org.jspecify.annotations.NullMarked;
