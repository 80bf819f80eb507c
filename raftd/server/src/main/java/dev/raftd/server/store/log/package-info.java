/// The stable storage of a member: a segmented log that implements the core's `Storage`, snapshots, and recovery after a crash.
///
///     DataDir dir = DataDir.open(disk, identity);               // creates the directory, or checks its owner
///     Recovered found = CrashRecovery.open(dir, config);         // repairs the effects of a crash, or throws StorageException
///     SegmentedLog log = found.log();                            // load found.snapshot() first, then pass the log to the core
///     log.append(hardState, entries);
///     log.sync();                                                // now durable, and readable by any thread
///     log.entries(lo, hi, sizeBytesMax);
///     SnapshotWriter out = found.snapshots().begin(metadata);    // write the store, then commit
///     log.markSnapshot(metadata);
///     log.compact(index);                                        // releases segments that the snapshot replaces
///
/// ## The segment file
///
///     wal/0000000000000007.wal    one segment, named by its sequence number; numbers in it are big-endian
///     | header 512 | batch | batch | … | zero sector | preallocated zeros, or old data of a recycled file
///
///     header   magic, format version, CRC, cluster, member, sequence, file size, end of the previous segment, initial end,
///              index and term of the preceding entry, hard state
///     batch    starts on a sector (512 bytes): magic, CRC, body length, durable position (sequence, offset), preceding index;
///              then records: length, CRC, type, payload, zeros to a multiple of 4; then zeros to the next sector.
///              An empty body is a sync mark. A batch and the zero sector after it are written in one write, with
///              further zeros up to a multiple of 4 KiB.
///     "followed" mark   an empty batch that ends a segment and states that the start of the next segment is durable. Written once
///              the next segment has its final name, so that the loss of the newest segment is detected.
///
/// All checksums are CRC32C and include the position (cluster, sequence, offset), so that a valid record is invalid at any other position.
/// A record is valid iff its checksum is right, its batch's header, records and padding are valid, and all previous batches in the segment
/// are valid. A segment is valid iff its header is valid, the header's sequence number matches the file name, and its batches reach the end
/// that the next segment's header states. A log is valid iff its segments are valid and without gaps, and each record is consistent with
/// the previous ones.
///
/// Repairing the log after a crash needs a new segment. So that a member can restart on a full disk, the last spare segment is not used
/// until there is space for another. The file `reserve` holds space for other essential writes (see `SpaceReserve`).
///
/// Assumptions about the disk: synced data persists, and a power failure damages only sectors that are being written.
///
/// ## Effects of a crash, and how recovery handles them
///
/// - *The last batch is incomplete, in any combination of sectors*: it was never acknowledged. Recovery removes it, saves a copy as `.torn`
///   and logs it. No position of a segment is written twice (except for empty marks), so a batch cannot be a mix of two.
/// - *The last batch is complete, but no later header states that it is durable*: recovery keeps it, but writes it again, because after a
///   failed sync it may exist only in the page cache. It is written to the start of a new segment, so that possibly durable data is never
///   overwritten.
/// - *A segment without its final name* (`.tmp`): deleted. A segment gets its name after its header and first batch are durable (`initial
///   end`).
/// - *A released segment that was not renamed or deleted yet*: kept; the log is merely longer than necessary.
/// - *A received snapshot that is not recorded in the log*: deleted; the leader sends it again.
/// - *A directory without an identity*: initialized again if it contains no records, otherwise rejected.
/// - *An invalid record in data that is known to be durable* (from a later batch header, a segment header or a snapshot taken by this
///   member): a crash cannot cause this. Recovery fails with file, offset and index range, and changes nothing.
///
/// Two kinds of damage cannot be detected. Damage to the last batch looks like an unfinished write while no later header exists; the sync
/// mark, written when the log is idle, closes this window. And if the end of the log is lost exactly at a batch boundary, including the
/// zero sectors, the log just looks shorter.
///
/// ## Invariants
///
/// 1. `Storage` returns only data whose sync has completed.
/// 2. A batch is applied completely or not at all. The hard state in a batch refers only to entries in or before the batch.
/// 3. At most one batch is not known to be durable. It starts on a sector that contains nothing else.
/// 4. Each segment's header contains the hard state, so releasing older segments does not lose it.
/// 5. A snapshot gets its final name once it is durable and verified. Then the log records it, and only then are segments released.
/// 6. After a failed write or sync, nothing is written until the member restarts.
///
/// This package never truncates durable data, never retries a sync, never holds a whole snapshot in memory, starts no threads and reads no
/// clock.
///
/// Threads: one thread writes (see `SegmentedLog`), any thread reads. The log's lock is never held during IO.
@NullMarked
package dev.raftd.server.store.log;

import org.jspecify.annotations.NullMarked;
