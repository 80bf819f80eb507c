/// The flight recorder: records a node's inputs and outputs, and replays them from a file.
///
///     inputs ───────────────────────────────────┐
///     results of Storage and ElectionTimeouts ──┼──> FlightRecorder ──> ring of chunks ──> SavedRing ──> file ──> Recording ──> Replay
///     Readys ───────────────────────────────────┘           └─────────> RecordingSink ──> files ──────────────────┘
///
/// A file starts with the eight bytes `RAFTREC1`, followed by frames of u32 length, u32 CRC32C of type and body, u8 type, body; u32 are
/// little-endian:
///
///     H  version, node, cluster, build, configuration        once, first
///     C  number of the previous event, time, first and last  starts a section, which can be replayed by itself
///        index of storage, NodeImage
///     E  records: u32 length, u8 RecordKind, content         any number
///     Z  number of events                                    only if the file is complete
///
/// An event consists of the record of its input, followed by the storage results that a replay cannot derive, each with the number of its
/// call within the event, and the Ready. Other numbers are variable-length, seven bits per byte. Times are microseconds since the previous
/// event.
///
/// 1. The run after a checkpoint is a function of the following records: inputs, election timeouts, storage results.
/// 2. A storage result is not recorded if it equals the previous one or follows from the Readys since the checkpoint ([DerivedEntries]).
/// 3. The ring is limited in bytes and number of events. When it is full, the oldest chunk is dropped. Events that do not fit are counted
///    as lost; recording never blocks.
/// 4. Readys are compared by their encodings, which are equal if and only if the Readys are. Payload is represented by length and CRC32C,
///    because the inputs contain it in full.
/// 5. A file is read up to its last complete frame. A frame with a wrong checksum makes the file invalid; the error contains its offset.
/// 6. A redacted copy has zeros in place of the data of normal entries. It replays like the original, because the core uses only the length.
///
/// Recording never changes the node's behaviour, never blocks and does no IO. Its only clock is the configured one.
///
/// Threads: [FlightRecorder] runs on the node's thread, [SavedRing] on any; [ReadyRing] documents its own rule; everything else is confined
/// to one thread.
///
/// ## Decisions
///
/// - *A recording holds inputs and checkpoints.* The core is a function of its inputs, its election timeouts and the responses of its
///   storage, so these are recorded at the RawNode itself. Most storage responses follow from earlier Readys; only the others are
///   recorded. Each of the sixteen chunks of the ring starts with an image of the node, so a replay can start at any chunk. Readys are
///   recorded only for comparison, so their payloads are reduced to length and checksum.
@NullMarked
package dev.raftd.recording;

import org.jspecify.annotations.NullMarked;
