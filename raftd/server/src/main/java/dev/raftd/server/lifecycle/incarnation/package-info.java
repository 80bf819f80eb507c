/// Detects members whose data directory was emptied or replaced by an older copy, and rejects them.
///
///     handshake ──> KnownPeers.check ──> HandshakeVerdict: accepted, the sender lost data, or this member lost data
///                        │ accepted and new
///                        └──> store (durable) ──> the sender may communicate
///
/// A member that lost its votes or entries could vote twice in a term, or lose entries that it acknowledged. To detect this, each data
/// directory has a random id and a durable start counter, and each member stores the latest incarnation of each peer. If a member is
/// restarted many times on a copied directory before it contacts a peer, the copy's counter may catch up with the original's. So each
/// directory also stores its last 64 random start ids, which the peers compare with the id they stored.
///
/// 1. An incarnation is stored durably before any message from that member is accepted.
/// 2. A member is rejected permanently if it uses a different directory, a lower start counter, or the same counter with a different
///    start id. It is also rejected if its history contains a different start id for the stored start counter.
/// 3. Both sides of a handshake send what they know about each other, so each side can detect its own data loss and the other's.
/// 4. The table is bounded: it has one row per member, and rows of removed members are deleted.
///
/// This package uses neither clocks nor random numbers, and opens no files.
///
/// Threads: [KnownPeers] is thread-safe. Checking never blocks; storing blocks on disk IO.
///
/// ## Decisions
///
/// - *An incarnation consists of directory, start counter and start id.* A restored copy that was started often enough has a higher start
///   counter than the others have seen. But it reports its last 64 start ids, and the id that the others stored is not among them.
/// - *A member exits only if a peer that it connected to rejects it.* That peer's URL comes from the replicated list of members. An
///   incoming connection proves nothing, because anyone can connect. `LossClaims` exempts a majority that has served writes.
/// - *A stale copy is refused before it is stored, and never forgiven afterwards.* By rule 1, no vote or acknowledgement of a refused copy
///   has counted, so the original has lost nothing. Once a copy is stored, it may have promised something that the original lacks.
@NullMarked
package dev.raftd.server.lifecycle.incarnation;

import org.jspecify.annotations.NullMarked;
