/// The continuous backup: copies snapshots and committed entries to a directory or an S3 bucket, and reads them back.
///
///     ArchivedTimeline timeline = TimelineTree.read(target).newest(target);
///     ArchiveTarget files = timeline.filesIn(target);
///     RestorableRange range = ArchiveCatalog.read(files).ranges().getLast();     // from the names of the files alone
///     ArchivedSnapshot base = range.snapshots().getLast();                       // a regular snapshot file
///     new ChunkCursor(files, timeline.clusterId(), base.index(), range.lastIndex()).read();
///
///     Archiver ─┬─ TimelineChoice ── Descent ── TimelineRules      where the leader may write
///               │     └─ WriterWatch ── WriterRules                which of two clusters may
///               ├─ ChunkWriter, SnapshotUploader                   each with an ArchiveClaim
///               └─ ChunkMerger, ExpiredFiles ── RetentionRules     what may be deleted
///
/// ## The files
///
/// Format 1 has one timeline, whose id is that of the archive:
///
///     owner                                                     text: the format, the cluster id, a random id of the archive
///     members/TIMELINE-DIRECTORY                                empty: the ids of the timeline and of a member's data directory
///     snapshots/INDEX-TERM-REVISION-HASH-EARLIEST-LATEST.snap   a regular snapshot file
///     changes/LAST-FIRST-REVISION-HASH-EARLIEST-LATEST.chunk    the committed entries FIRST to LAST; see `ChunkFormat`
///     complete/INDEX-TIME                                       empty: no entry after INDEX was committed before TIME
///     gaps/FIRST-LAST                                           empty: the log lost these entries before they were archived
///     clock/FROM-TO                                             empty: a clock jumped, so the times in this period are unreliable
///
/// Format 2 only adds files. `owner` still names format 1, because it describes the first timeline.
///
///     tenures/TERM-ID-INDEX-REVISION                            empty: a leader has begun to append; see `TenureMark`
///     timelines/TIME-ID-CLUSTER-PARENT-INDEX-REVISION-CAUSE     empty: a timeline has branched; see `ArchivedTimeline`
///     timeline-ID/                                              its files: all the above, except `owner` and `timelines/`
///
/// Only an operator's command creates these empty files; see `MissingPast`.
///
///     accepted/tenure-ID                                        the target may lack the timeline of this tenure
///     accepted/gap-FIRST-LAST                                   in a timeline: this gap raises no warning
///     takeovers/TIME-TENURE                                     a cluster that stayed out may write; see `Takeover`
///
/// A timeline also has `places/HASH`: an empty file for each peer URL of its cluster.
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
/// 5. A leader appends to a timeline only if it has proved that all of it is its own past. Otherwise it branches, or, while it must keep to
///    format 1, writes nothing. A cluster that descends from no timeline writes nothing. No proof depends on a process's memory.
/// 6. A file expires only if it is the cluster's own past, and precedes a snapshot that is older than the retention period and has just been
///    verified. For this, time passes no faster than on the leader's monotonic clock. Changes beyond a branch point stay restorable.
/// 7. A chunk is deleted earlier only after a larger chunk with its entries has been read back.
/// 8. The status reports the newest state that can be restored, not the last one that was written.
/// 9. A leader writes nothing to a target that lacks the cluster's last timeline, and reports each gap, until an operator accepts that.
///    A new `--backup-to` counts as accepted; see `TenureIds`.
/// 10. Of two running clusters, the later writer stays out until an operator hands it the archive, and its writes raise no alarm about
///    a rollback in the earlier one; see `WriterRules`.
///
/// Threads: `archive` writes chunks, and `archive-upkeep` uploads snapshots, merges chunks and deletes old files. The raft loop only notes
/// times, and never waits for them. Targets are thread-safe, and catalogs are immutable.
///
/// ## Decisions
///
/// - *Each timeline starts with a snapshot of its own.* That costs one upload, but an operator can remove any timeline without harming
///   another, and a branch point only needs to be a lower bound.
/// - *A gap alone starts no timeline.* The tenures in the store prove the descent without the log. A branch would keep the files before
///   every outage for ever.
/// - *A merged chunk is an ordinary chunk.* Chunks may overlap anyway, so a merge needs no journal.
@NullMarked
package dev.raftd.server.lifecycle.archive;

import org.jspecify.annotations.NullMarked;
