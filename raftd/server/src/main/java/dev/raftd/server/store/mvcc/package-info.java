/// The multi-version storage engine: versions by key and revision, and small tables.
///
///     Versions versions = new MemoryVersions();
///     versions.add(KeyVersion.put(key, value, new VersionMetadata(2, 0, 2, 1, 0, hash)));
///     try (View view = versions.publish(new Position(index, term, 2, stateHash, 0))) {
///         view.get(key, View.NEWEST);
///     }
///
///     raft loop ── newest, add, set ──> Versions ── publish ──> View ──> get, range, count, events, rows    (any thread)
///                                          │                      └──> versions, rows ──> snapshot, backup, transfer
///                                          └── compact, a slice at a time
///
/// 1. Writes become visible to other threads together, in [Versions#publish]. A published view never changes, even during a compaction.
/// 2. Versions are ordered by revision and sub-revision, which only increase. A read at revision R returns the key's newest version at or
///    below R.
/// 3. A compaction at revision R keeps the versions from R on, and the older ones that are still current at R. A tombstone at R is kept,
///    too, so that a watch that starts at R reports the delete.
/// 4. The contents of a view and [View#usage] depend only on the writes and the compacted revision, not on the progress of
///    [Versions#compact].
/// 5. Every view must be closed.
/// 6. The heap holds keys, metadata and small values. A larger value is a [ValuePlace] in the store's [ValueFiles]. It can be read while the
///    view that returned its version is open, and only its place ever changes.
///
/// This package reads no clock, does no IO of its own, starts no threads, and does not depend on commands, compares or leases.
///
/// Threads: one writer calls [Versions]. A [View] may be used on any thread.
///
/// ## Decisions
///
/// - *The engine writes no files.* Its contents are durable in the snapshots and the log, which also have its values.
/// - *A place changes inside its version.* Copying the versions instead would double the index after each snapshot. All places of a value
///   have the same bytes, so it does not matter to a view which one it reads.
/// - *Each node keeps the sums of its subtree.* The size of any key range then takes two paths through the tree, see [KeySizes]. A put
///   updates only the nodes that it changes anyway.
/// - *A compaction follows the tree, not the events.* Each node records the lowest revision at which a compaction has work in it. Following
///   the events would search for a key and copy its leaf once per old version; in key order, each leaf is copied once per compaction.
@NullMarked
package dev.raftd.server.store.mvcc;

import org.jspecify.annotations.NullMarked;
