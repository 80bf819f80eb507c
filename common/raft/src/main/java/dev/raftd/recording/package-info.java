/// The flight recorder: records a node's inputs and outputs, and replays them from a file.
///
///     inputs ───────────────────────────────────┐
///     Storage results, ElectionTimeouts ────────┼──> FlightRecorder ──> ring of chunks ──> SavedRing ──> file ──> Recording ──> Replay
///     Readys ───────────────────────────────────┘           └─────────> RecordingSink ──> files ──────────────────┘
///
/// A file starts with the eight bytes `RAFTREC1`, followed by frames. Each frame has a u32 length, a u32 CRC32C of the type and body, a u8
/// type and the body. All u32 values are little-endian. The frame types are:
///
///     H  version, node, cluster, build, configuration;       once, first
///        from version 2, the step for backlogs
///     C  previous sequence number, time, first and last      starts a section, which can be replayed on its own
///        storage index, NodeImage
///     E  records: u32 length, u8 RecordKind, content         any number
///     Z  number of events                                    only if the file is complete
///
/// An event consists of its input record, the storage results that a replay cannot derive, and the Ready. Each storage result includes the
/// position of its call within the event. Numbers without a stated width are protobuf's varints. Times are microseconds since the
/// previous event.
///
/// 1. The run after a checkpoint is fully determined by the records that follow it: inputs, election timeouts, storage results.
/// 2. A storage result is not recorded if it equals the previous one or can be derived from the Readys since the checkpoint
///    ([DerivedEntries]).
/// 3. The ring is limited by both size and event count. When it is full, the oldest chunk is dropped. Events that do not fit are counted
///    as lost; recording never blocks.
/// 4. Readys are compared by their encodings, which are equal if and only if the Readys are. A payload is represented by its length and
///    CRC32C, because the inputs contain it in full.
/// 5. A file is read up to its last complete frame. A frame with a wrong checksum makes the file invalid; the error reports the frame's
///    offset.
/// 6. A redacted copy has zeros in place of normal entry data. It replays like the original, because the core uses only the length.
///
/// Recording never changes the node's behaviour, never blocks and does no IO. It uses only the configured clock.
///
/// Threads: [FlightRecorder] runs on the node's thread, [SavedRing] on any thread; everything else is
/// confined to one thread.
///
/// ## Decisions
///
/// - *A recording holds inputs and checkpoints.* The core is fully determined by its inputs, election timeouts and storage results, so
///   these are recorded directly at the RawNode. Most storage results can be derived from earlier Readys; only the rest are recorded. Each
///   of the sixteen chunks of the ring starts with an image of the node, so a replay can start at any chunk. Readys are recorded only for
///   comparison, so their payloads are reduced to length and checksum.
/// - *[ByteWriter] encodes numbers itself.* Protobuf's `CodedOutputStream` cannot grow its array or fill in a length later, so a writer on
///   top of it is as long. That writer also makes a recorded proposal in `RawNodeBenchmark` 15 to 20 % slower.
@NullMarked
package dev.raftd.recording;

import org.jspecify.annotations.NullMarked;
