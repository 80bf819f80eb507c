/// Admits the requests of clients and of other members, and passes them to the raft loop or, on a copy, to the source.
///
/// 1. No method of [Requests] blocks, and each reply receives exactly one result.
/// 2. The number of pending requests and the size of pending writes are limited.
/// 3. A membership change is checked again right before it is proposed.
///
/// Threads: thread-safe, except for [RepairRequests], which is confined to the raft loop.
@NullMarked
package dev.raftd.server.replica.requests;

import org.jspecify.annotations.NullMarked;
