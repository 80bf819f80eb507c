package dev.raftd.raftpb;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.Objects;

/// Encodes and decodes all types as `raft.proto` defines them, byte-compatible with etcd.
///
/// **Encoding** writes fields in field number order. Scalars, and messages embedded in snapshots, are always written, even if
/// zero; bytes and lists only if not empty; [Message#snapshot] only if not null. Each value therefore has exactly one encoding: an all-zero
/// [Entry] is `08 00 10 00 18 00`. (etcd distinguishes nil from empty bytes and writes the latter as a field of length 0. Here the two are
/// the same value, written like nil; either form can be read.)
///
/// **Decoding** accepts the output of any protobuf writer: fields in any order, missing fields (zero), unknown fields (skipped), repeated
/// ids packed or not. If a scalar occurs twice, the last value wins; if an embedded message occurs twice, the two are merged. Decoding is
/// stricter than protobuf in four cases where guessing could put a wrong value into the log:
/// - a known field with an unexpected wire type is rejected, not treated as an unknown field;
/// - an unknown enum number is rejected, not replaced with the default: an entry of an unknown type must not be applied as a normal entry;
/// - a term or index of 2^63 or more is rejected (invariant 2 of this package);
/// - responses may nest at most [#RESPONSES_DEPTH_MAX] levels.
///
/// Decoding always yields a value or a [CodecException], and allocates at most a fixed multiple of the input's size. Decoded values share
/// no memory with the input array.
public final class Codec {
    /// Maximum nesting of [Message#responses]. The protocol uses one level; the limit prevents malicious input from overflowing the stack.
    public static final int RESPONSES_DEPTH_MAX = 8;

    private Codec() {}

    public static byte[] encode(Entry e) {
        return encode(sizeOf(e), out -> Encoder.write(e, out));
    }

    public static byte[] encode(Message m) {
        return encode(sizeOf(m), out -> Encoder.write(m, out));
    }

    public static byte[] encode(HardState h) {
        return encode(sizeOf(h), out -> Encoder.write(h, out));
    }

    public static byte[] encode(Snapshot s) {
        return encode(sizeOf(s), out -> Encoder.write(s, out));
    }

    public static byte[] encode(SnapshotMetadata m) {
        return encode(sizeOf(m), out -> Encoder.write(m, out));
    }

    public static byte[] encode(ConfState c) {
        return encode(sizeOf(c), out -> Encoder.write(c, out));
    }

    public static byte[] encode(ConfChange c) {
        return encode(sizeOf(c), out -> Encoder.write(c, out));
    }

    public static byte[] encode(ConfChangeV2 c) {
        return encode(sizeOf(c), out -> Encoder.write(c, out));
    }

    public static byte[] encode(ConfChangeSingle c) {
        return encode(sizeOf(c), out -> Encoder.write(c, out));
    }

    /// Encodes a change as V1 or V2, whichever it is. The result is the data of an entry of type [ConfChangeI#entryType].
    public static byte[] encode(ConfChangeI c) {
        return switch (c) {
            case ConfChange v1 -> encode(v1);
            case ConfChangeV2 v2 -> encode(v2);
        };
    }

    /// Size of [#encode(Entry)] in bytes. Raft's byte limits use this size. Allocates nothing.
    public static int sizeOf(Entry e) {
        return Encoder.sizeOf(e);
    }

    public static int sizeOf(Message m) {
        return Encoder.sizeOf(m);
    }

    public static int sizeOf(HardState h) {
        return Encoder.sizeOf(h);
    }

    public static int sizeOf(Snapshot s) {
        return Encoder.sizeOf(s);
    }

    public static int sizeOf(SnapshotMetadata m) {
        return Encoder.sizeOf(m);
    }

    public static int sizeOf(ConfState c) {
        return Encoder.sizeOf(c);
    }

    public static int sizeOf(ConfChange c) {
        return Encoder.sizeOf(c);
    }

    public static int sizeOf(ConfChangeV2 c) {
        return Encoder.sizeOf(c);
    }

    public static int sizeOf(ConfChangeSingle c) {
        return Encoder.sizeOf(c);
    }

    /// Writes the message as exactly [#sizeOf(Message)] bytes, without a length prefix and without flushing.
    public static void write(Message m, CodedOutputStream out) throws IOException {
        Encoder.write(m, out);
    }

    /// Writes the entry as exactly [#sizeOf(Entry)] bytes, without a length prefix and without flushing.
    public static void write(Entry e, CodedOutputStream out) throws IOException {
        Encoder.write(e, out);
    }

    public static Entry decodeEntry(byte[] bytes) throws CodecException {
        return decodeEntry(bytes, 0, bytes.length);
    }

    public static Entry decodeEntry(byte[] bytes, int offset, int length) throws CodecException {
        return decode("Entry", bytes, offset, length, Decoder::entry);
    }

    public static Message decodeMessage(byte[] bytes) throws CodecException {
        return decodeMessage(bytes, 0, bytes.length);
    }

    public static Message decodeMessage(byte[] bytes, int offset, int length) throws CodecException {
        return decode("Message", bytes, offset, length, in -> Decoder.message(in, RESPONSES_DEPTH_MAX));
    }

    public static HardState decodeHardState(byte[] bytes) throws CodecException {
        return decodeHardState(bytes, 0, bytes.length);
    }

    public static HardState decodeHardState(byte[] bytes, int offset, int length) throws CodecException {
        return decode("HardState", bytes, offset, length, Decoder::hardState);
    }

    public static Snapshot decodeSnapshot(byte[] bytes) throws CodecException {
        return decodeSnapshot(bytes, 0, bytes.length);
    }

    public static Snapshot decodeSnapshot(byte[] bytes, int offset, int length) throws CodecException {
        return decode("Snapshot", bytes, offset, length, in -> Decoder.snapshot(in, Snapshot.EMPTY));
    }

    public static SnapshotMetadata decodeSnapshotMetadata(byte[] bytes) throws CodecException {
        return decodeSnapshotMetadata(bytes, 0, bytes.length);
    }

    public static SnapshotMetadata decodeSnapshotMetadata(byte[] bytes, int offset, int length) throws CodecException {
        return decode("SnapshotMetadata", bytes, offset, length, in -> Decoder.snapshotMetadata(in, SnapshotMetadata.EMPTY));
    }

    public static ConfState decodeConfState(byte[] bytes) throws CodecException {
        return decodeConfState(bytes, 0, bytes.length);
    }

    public static ConfState decodeConfState(byte[] bytes, int offset, int length) throws CodecException {
        return decode("ConfState", bytes, offset, length, in -> Decoder.confState(in, ConfState.EMPTY));
    }

    public static ConfChange decodeConfChange(byte[] bytes) throws CodecException {
        return decode("ConfChange", bytes, 0, bytes.length, Decoder::confChange);
    }

    public static ConfChangeV2 decodeConfChangeV2(byte[] bytes) throws CodecException {
        return decode("ConfChangeV2", bytes, 0, bytes.length, Decoder::confChangeV2);
    }

    public static ConfChangeSingle decodeConfChangeSingle(byte[] bytes) throws CodecException {
        return decode("ConfChangeSingle", bytes, 0, bytes.length, Decoder::confChangeSingle);
    }

    /// Decodes an entry's configuration change as V1 or V2, depending on the entry type. Empty data decodes to the zero value: "leave
    /// the joint configuration" for V2, and "add node 0", which changes nothing, for V1.
    public static ConfChangeI decodeConfChange(Entry e) throws CodecException {
        return switch (e.type()) {
            case NORMAL -> throw new CodecException("entry " + e.index() + " is a normal entry, not a configuration change");
            case CONF_CHANGE -> decodeConfChange(e.data());
            case CONF_CHANGE_V2 -> decodeConfChangeV2(e.data());
        };
    }

    @FunctionalInterface
    private interface FieldWriter {
        void to(CodedOutputStream out) throws IOException;
    }

    private static byte[] encode(int sizeBytes, FieldWriter write) {
        byte[] bytes = new byte[sizeBytes];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            write.to(out);
        } catch (IOException e) { // writing to an array only fails if the array is too short
            throw new IllegalStateException("sizeOf returned " + sizeBytes + " bytes, but the encoding is longer", e);
        }
        out.checkNoSpaceLeft();
        return bytes;
    }

    private static <T> T decode(String type, byte[] bytes, int offset, int length, Decoder.FieldReader<T> read) throws CodecException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        CodedInputStream in = CodedInputStream.newInstance(bytes, offset, length);
        try {
            return read.from(in);
        } catch (IOException e) {
            throw new CodecException(
                    "not a valid " + type + ", near byte " + in.getTotalBytesRead() + " of " + length + ": " + e.getMessage(), e);
        }
    }
}
