/// Writes recordings of the Raft core to files: `raftd start --record DIR`.
///
///     raft-loop ── RecordingSink.offer(piece) ──> queue, bounded ──> recorder thread ──> member-1-000007.rec
///                                                                                        member-1-000006.rec … oldest deleted
///
/// 1. The raft loop never waits for the disk: if the queue is full, data is dropped until the next checkpoint, and the lost events are
///    counted.
/// 2. Each file starts with a header and a checkpoint, so it can be replayed by itself. It gets its end frame when the
///    next one begins or the member stops.
/// 3. The total size of a member's files is limited, except that the last piece may exceed it. There are at most 64 files.
/// 4. A disk error only affects the recording: writing resumes in a new file at the next checkpoint.
///
/// This package never syncs files and reads no clock.
///
/// Threads: the raft loop offers data, a separate thread writes it.
@NullMarked
package dev.raftd.server.insight.recording;

import org.jspecify.annotations.NullMarked;
