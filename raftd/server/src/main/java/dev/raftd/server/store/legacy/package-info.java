/// Reads what only old data contains. No member writes these formats any more.
///
/// - Format level 1, from release 0.0.1: [LegacyCommand], [LegacySnapshot] and [LegacyResult] decode it, and [LegacyReplay] applies its
///   writes. `kv.LegacyStore` translates them to the store's types, and `kv.StoreFormat` decides when they apply.
/// - [OldDirectories] knows what releases before 0.6.0 left in and beside a data directory.
///
/// Release 0.1.0 skips the entries of level 1, and accepts writes to the empty store that results. A log can therefore have commands of
/// level 2 that were applied without the data before them.
///
/// The package knows neither the store nor the log, so that both can call it.
///
/// Threads: none of its own. A [LegacyReplay] is confined to the raft loop, and a [LegacySnapshot] to the thread that reads the file.
@NullMarked
package dev.raftd.server.store.legacy;

import org.jspecify.annotations.NullMarked;
