/// Reads standalone snapshot files, such as backups, and verifies all their checksums.
///
///     file ──> BackupReader ── content, piece by piece ──> StoreTally: revision, keys
///                   └── header: cluster, index, term, configuration
///
/// `dev.raftd.server.store.log` defines and writes the format. This independent reader is for programs that have a file but no data
/// directory: `raftctl snapshot`, `raftd restore` and `raftd recover`.
///
/// 1. Content is returned only after its chunk's checksum is verified; the end is reported only if the whole file is valid.
/// 2. Only one chunk is in memory at a time.
/// 3. Any input yields either content or a [BackupException] with the offset of the error.
///
/// This package never writes and never opens files.
///
/// Threads: readers are confined to one thread.
@NullMarked
package dev.raftd.backup;

import org.jspecify.annotations.NullMarked;
