/// The continuous backup: copies snapshots and committed entries to a directory or an S3 bucket, and reads them back.
///
///     ArchiveCatalog catalog = ArchiveCatalog.read(target);          // from the names of the files alone
///     RestorableRange range = catalog.ranges().getLast();
///     ArchivedSnapshot base = range.snapshots().getLast();           // target.read(base.name()) is a regular snapshot file
///     for (ArchivedChunk chunk : range.chunksAfter(base.index())) {
///         ChunkFormat.read(target, catalog.clusterId(), chunk);      // skip the entries that are applied already
///     }
///
/// ## The files, format 1
///
///     owner                                                     text: the format, the cluster id, a random id of the archive
///     members/ARCHIVE-DIRECTORY                                 empty: the ids of the archive and of a member's data directory
///     snapshots/INDEX-TERM-REVISION-HASH-EARLIEST-LATEST.snap   a regular snapshot file
///     changes/LAST-FIRST-REVISION-HASH-EARLIEST-LATEST.chunk    the committed entries FIRST to LAST; see `ChunkFormat`
///     complete/INDEX-TIME                                       empty: no entry after INDEX was committed before TIME
///     gaps/FIRST-LAST                                           empty: the log lost these entries before they were archived
///     clock/FROM-TO                                             empty: a clock jumped, so the times in this period are unreliable
///
/// Numbers have 16 or more decimal digits, so that names sort by index. A chunk's name starts with its last index, so that a listing can
/// start at any entry. Ids and hashes are hexadecimal. Times are milliseconds since the epoch. Other files are ignored.
///
/// Each entry has two times, between which it was committed. They are equal if the writer was the leader that committed the entry.
///
/// ## Invariants
///
/// 1. A file appears completely or not at all, and never changes.
/// 2. Only committed entries are archived. So if an old and a new leader both write, their chunks overlap but agree, except in their times.
/// 3. Neither of the two times decreases from one entry to the next. A reader of overlapping chunks keeps the maximum so far.
/// 4. A snapshot is written after the chunks up to its index, unless it starts a range. So a leader finds the end of the archive by listing
///    the chunks from the newest snapshot on.
/// 5. A member writes and deletes only if the archive has its cluster id, names a data directory that it knows, and does not contradict its
///    log. The cluster id alone is not enough, because a cluster that is founded again with the same members has the same id.
/// 6. Files are deleted only if they precede a snapshot that is older than the retention period and has just been verified. For this,
///    time passes no faster than on the leader's monotonic clock.
///
/// Threads: `archive` writes chunks, and `archive-upkeep` uploads snapshots and deletes old files. The raft loop only notes times, and
/// never waits for them. Targets are thread-safe, and catalogs are immutable.
@NullMarked
package dev.raftd.server.archive;

import org.jspecify.annotations.NullMarked;
