/// Tracks lease deadlines on the leader and decides when a lease expires.
///
///     leader elected ─> lead(all leases)      each gets its checkpoint or its full time to live, plus an election timeout
///     tick ─> ticked(now) ─> Command.ExpireLease through the log ─> the store deletes the lease and its keys
///     keep-alive ─> a majority confirms the leader ─> renew(lease, tick of the request) ─> whenRenewalIsSafe ─> response
///     tick ─> CheckpointSchedule.due ─> Command.CheckpointLeases through the log ─> the store keeps the time that idle leases have left
///
/// 1. A lease never expires early. Time is counted in ticks of the leader, which stop while the leader is paused.
/// 2. A renewal takes effect only after a majority has confirmed the leadership, because a newer leader may already have expired the lease.
/// 3. A former leader's decision has no effect: the command contains the term of that decision.
/// 4. A checkpoint never shows less time than a lease has left. A renewal is confirmed only after the lease's checkpoint is removed.
///
/// This package neither changes the store nor reads a clock.
///
/// Threads: confined to the raft loop, except for `ExpiryCounter`.
@NullMarked
package dev.raftd.server.replica.lease;

import org.jspecify.annotations.NullMarked;
