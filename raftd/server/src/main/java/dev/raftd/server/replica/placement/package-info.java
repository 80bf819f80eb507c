/// Knows where the members are, and decides when the leadership moves to a better one.
///
///     Transport ── round trips, announcements ──> Placements ── Ranking ──> campaigns (`failover`), transfers (`Handover`)
///
/// 1. Placement never affects safety or availability: any voter leads if no better one can.
/// 2. A leader transfers its leadership by itself only to a member that has kept up with it for a while; see [Succession].
///
/// Threads: confined to the raft loop, except for the methods that say otherwise.
///
/// ## Decisions
///
/// - *Each member announces one round trip, that to a majority.* The round trip to a member that is down stays at its last value, so a
///   restart elsewhere does not change the order.
/// - *Distance moves the leadership at most once per election.* A leader that a transfer chose stays, unless its predecessor had to
///   give way. So an operator's choice holds, and a link that is slow under the leader's load cannot pass the leadership around.
@NullMarked
package dev.raftd.server.replica.placement;

import org.jspecify.annotations.NullMarked;
