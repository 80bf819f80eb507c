/// Replays an archive: to restore the store of a revision or a time, to read keys from it, and to verify the archive.
///
///     ArchiveReader archive = ArchiveReader.open(target, scratch, progress);
///     try (ArchiveReplay replay = archive.replayTo(new RestoreTarget.AtRevision(4711))) {
///         replay.store();                                              // as every member had it at that moment
///     }
///     ArchiveReport report = ArchiveVerifier.verify(archive, null);
///
///     snapshot ──┐                                  ┌──> BackupRestore: a new data directory
///     chunks ────┴──> ArchiveReplay ──> KvStore ────┼──> the keys for `raftctl revert`
///                          └─> ScratchValues        └──> ArchiveVerifier: hashes
///
/// 1. A replay applies the same entries with the same code as a member, and compares the store's hash wherever the archive names one.
/// 2. A file that a replay needs is never skipped. If it is damaged, the error names it.
/// 3. The heap holds the index of one store and a few MiB of chunks. Large values are in a temporary file.
/// 4. The archive is only read. A member takes keys only from the part that `Descent` finds to be its own past.
///
/// Threads: everything here is confined to one thread, except for [MemberArchive] and [RevisionTimes]. A member reads its archive on `archive-read`.
///
/// ## Decisions
///
/// - *A revision means the moment at which it was created.* Users and leases change without a new revision, so a revision lasts for many
///   entries. Only the first of them is the same however far a growing archive has come, and all members of a new cluster must agree.
/// - *A time includes only the entries that are known to be committed by then.* A restore is meant to end before an accident.
/// - *Verification starts again at each snapshot.* This proves that every snapshot can be loaded, and bounds the temporary file.
@NullMarked
package dev.raftd.server.lifecycle.restore;

import org.jspecify.annotations.NullMarked;
