/// Verifies that the members' stores are equal: each member keeps a history of its store's hashes, compares it with the others', and
/// reports differences.
///
///     KvStore.apply ── hash ──> HashRing <── HashRequest ── others           [LocalState]: the local member
///                                  │                                           ^
///     [StateCheck.PeerHashes] ── HashResponse ──> StateCheck ── HashGroups, DivergenceSearch ──> agreed | StateDifference
///
/// 1. Only hashes of the same index are compared, so a member that lags behind does not count as different.
/// 2. Hashes are cumulative: once two stores differ, all later hashes differ, too. A single comparison therefore covers all previous
///    indexes, and the first difference can be found by narrowing the range.
/// 3. A member is wrong if it differs from a majority of all voters, in both halves of a joint configuration. Without such a majority, the
///    correct store is unknown.
/// 4. A member that does not answer counts as neither equal nor different.
/// 5. A wrong member stays wrong until its data is replaced, even if its hashes match again after a restart. [ReplacementRule] decides
///    when it may stop for that.
///
/// This package never changes the store or the log, and never blocks the raft loop.
///
/// Threads: the raft loop writes [HashRing], any thread reads it. A [StateCheck] runs on one background thread at a time. Records are
/// immutable.
///
/// ## Decisions
///
/// - *A rolling hash outside the log.* Checksums detect disk corruption, and Raft detects missing entries. Neither detects a store that
///   reached a different state from the same log. The hash is updated with each write (about 50 ns) and includes the index, so one equal
///   hash proves that the stores were equal at all earlier indexes. A check that goes through the log, as in etcd, could itself
///   be applied wrongly.
/// - *Members keep running if no majority agrees on one state.* They raise an alarm. Stopping all of them would turn one flipped bit into
///   an outage, and stopping some would be a guess. A member that differs from the majority keeps voting and replicating its log, but
///   avoids leading and sends no snapshots.
@NullMarked
package dev.raftd.server.replica.statecheck;

import org.jspecify.annotations.NullMarked;
