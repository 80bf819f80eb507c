/// Raft's wire types: the messages, entries and states of etcd's `raft.proto` as immutable records.
///
///     Message ── entries ──> Entry ── data ──> ConfChange | ConfChangeV2
///        └────── snapshot ─> Snapshot ── metadata ──> SnapshotMetadata ── confState ──> ConfState
///
/// 1. Byte-compatible with etcd's `raftpb` (proto2): same field numbers, scalars always written, absent and empty bytes are the same value.
/// 2. `uint64` is a Java `long`. Node ids use all 64 bits and compare as unsigned numbers. Terms, indexes and sizes stay below 2^63:
///    decoding rejects larger ones.
/// 3. Records do not copy byte arrays: callers must not modify an array after passing it in.
///
/// This package contains no Raft logic and uses neither IO nor clocks. Only `Codec`, `Encoder` and `Decoder` depend on protobuf, and only
/// on its coded streams.
///
/// Threads: everything here is immutable and may be shared.
///
/// ## Decisions
///
/// - *Handwritten codec on protobuf's coded streams.* Records with a codec allocate half as much per acknowledgement as generated classes,
///   and keep builders out of the core. Tests check the codec against the generated classes.
@NullMarked
package dev.raftd.raftpb;

import org.jspecify.annotations.NullMarked;
