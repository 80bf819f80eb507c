/// The replicated store: applies committed entries with etcd's semantics.
///
///     KvStore store = new KvStore();
///     new StateMachine(store, ConfState.EMPTY, null).apply(entry);   // ApplyResult.AppliedWrite with a WriteResult
///     store.publish();
///     try (StoreView view = store.view()) {                          // any thread
///         view.range(RangeQuery.of(KeyRange.prefix(key)).limit(100));
///     }
///
///     Entry ── CommandCodec ──> Proposal{ProposalOrigin, RequestId, Command} ── KvStore ── Evaluation ──> changes ── Keyspace ──> mvcc.Versions
///                                                                         │
///                                          StoreView <── publish, view ───┘ ── SnapshotEncoder ──> chunks ── SnapshotDecoder ──> KvStore
///
/// 1. The same entries in the same order yield the same store, with a byte-identical snapshot, on every member and after every restart.
/// 2. Entries are applied once, in order and without gaps: only entry `appliedIndex + 1` is accepted.
/// 3. An empty store is at revision 1. A command that changes keys creates one revision, however many keys it changes; other commands
///    create none.
/// 4. A [Write] is applied completely or not at all: an [Evaluation] computes all changes before the first one is made.
/// 5. Every valid command can be applied. Reasons to reject it are either checked before it is proposed ([WriteCheck]), or produce the same
///    result on all members ([StoreRefusal]).
/// 6. A command with a [RequestId] takes effect once, and a repeat returns the same result. [IdempotencyTable] and [Sessions]
///    state the limits.
/// 7. A proposal that Raft delivers twice takes effect once: see [ProposalOrigin].
/// 8. The id of a removed member is never reused.
/// 9. The [FormatLevel] determines commands, snapshots and hashes, so all releases that support a level agree on them. A command of an
///    unknown format or kind is never skipped: the store stops before it.
/// 10. While authentication is enabled, a command runs only if its [Requester] meets its [Requirement]s in the [AuthState] just before its
///     entry. A check before the proposal cannot replace this, because a revocation may be committed in between.
///
/// The store reads no clock, uses no random numbers, does no IO and never iterates over a hash map.
///
/// Threads: a [KvStore] is confined to the raft loop, except for [KvStore#view]; everything else is immutable.
///
/// ## Decisions
///
/// - *One command form for every write.* A put, a delete and a transaction are the same command: a list of compares, the
///   operations to run if they all hold, and the operations to run otherwise. All results and changes are computed before the first change
///   is made, so a transaction is applied completely or not at all.
/// - *The smallest quota applies to all members.* Members announce how much their heap can hold, and the store applies the smallest quota
///   to each write in the log. As a result, all members accept the same writes, and the data fits on each of them. etcd checks its quota
///   only before the proposal.
/// - *Users and roles are rows.* Snapshots, backups and the state hash therefore cover them like everything else. [AuthState] mirrors the
///   rows for fast checks. Tokens are not part of the store: a login's entry contains only a hash, which each member keeps in memory.
@NullMarked
package dev.raftd.server.store.kv;

import org.jspecify.annotations.NullMarked;
