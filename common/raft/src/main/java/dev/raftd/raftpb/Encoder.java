package dev.raftd.raftpb;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.List;

/// Computes sizes and encodes all types. For each type, `sizeOf` and `write` cover the same fields in field number order, so `sizeOf`
/// returns exactly the number of bytes that `write` produces.
///
/// A size above [Integer#MAX_VALUE] throws an [ArithmeticException]; Raft's limits keep messages far below it.
final class Encoder {
    private static final int BYTES = 2;

    private Encoder() {}

    static int sizeOf(Entry e) {
        long size = 3 + varintSize(e.type().ordinal()) + varintSize(e.term()) + varintSize(e.index()) + bytesFieldSize(e.data());
        return Math.toIntExact(size);
    }

    static void write(Entry e, CodedOutputStream out) throws IOException {
        out.writeEnum(1, e.type().ordinal());
        out.writeUInt64(2, e.term());
        out.writeUInt64(3, e.index());
        writeBytes(4, e.data(), out);
    }

    static int sizeOf(ConfState c) {
        long size = 2 + idsSize(c.voters()) + idsSize(c.learners()) + idsSize(c.votersOutgoing()) + idsSize(c.learnersNext());
        return Math.toIntExact(size);
    }

    static void write(ConfState c, CodedOutputStream out) throws IOException {
        writeIds(1, c.voters(), out);
        writeIds(2, c.learners(), out);
        writeIds(3, c.votersOutgoing(), out);
        writeIds(4, c.learnersNext(), out);
        out.writeBool(5, c.autoLeave());
    }

    static int sizeOf(SnapshotMetadata m) {
        return Math.toIntExact(2 + embeddedSize(sizeOf(m.confState())) + varintSize(m.index()) + varintSize(m.term()));
    }

    static void write(SnapshotMetadata m, CodedOutputStream out) throws IOException {
        writeHeader(1, sizeOf(m.confState()), out);
        write(m.confState(), out);
        out.writeUInt64(2, m.index());
        out.writeUInt64(3, m.term());
    }

    static int sizeOf(Snapshot s) {
        return Math.toIntExact(bytesFieldSize(s.data()) + embeddedSize(sizeOf(s.metadata())));
    }

    static void write(Snapshot s, CodedOutputStream out) throws IOException {
        writeBytes(1, s.data(), out);
        writeHeader(2, sizeOf(s.metadata()), out);
        write(s.metadata(), out);
    }

    static int sizeOf(Message m) {
        // ten scalars that are always written, with one tag byte each; the boolean takes one more byte
        long size = 10 + varintSize(m.type().ordinal()) + varintSize(m.to()) + varintSize(m.from()) + varintSize(m.term())
                + varintSize(m.logTerm()) + varintSize(m.index()) + varintSize(m.commit()) + 1 + varintSize(m.rejectHint())
                + varintSize(m.vote()) + bytesFieldSize(m.context());
        for (Entry e : m.entries()) {
            size += embeddedSize(sizeOf(e));
        }
        if (m.snapshot() != null) {
            size += embeddedSize(sizeOf(m.snapshot()));
        }
        for (Message r : m.responses()) {
            size += embeddedSize(sizeOf(r));
        }
        return Math.toIntExact(size);
    }

    static void write(Message m, CodedOutputStream out) throws IOException {
        out.writeEnum(1, m.type().ordinal());
        out.writeUInt64(2, m.to());
        out.writeUInt64(3, m.from());
        out.writeUInt64(4, m.term());
        out.writeUInt64(5, m.logTerm());
        out.writeUInt64(6, m.index());
        for (Entry e : m.entries()) {
            writeHeader(7, sizeOf(e), out);
            write(e, out);
        }
        out.writeUInt64(8, m.commit());
        if (m.snapshot() != null) {
            writeHeader(9, sizeOf(m.snapshot()), out);
            write(m.snapshot(), out);
        }
        out.writeBool(10, m.reject());
        out.writeUInt64(11, m.rejectHint());
        writeBytes(12, m.context(), out);
        out.writeUInt64(13, m.vote());
        for (Message r : m.responses()) {
            writeHeader(14, sizeOf(r), out);
            write(r, out);
        }
    }

    static int sizeOf(HardState h) {
        return 3 + varintSize(h.term()) + varintSize(h.vote()) + varintSize(h.commit());
    }

    static void write(HardState h, CodedOutputStream out) throws IOException {
        out.writeUInt64(1, h.term());
        out.writeUInt64(2, h.vote());
        out.writeUInt64(3, h.commit());
    }

    static int sizeOf(ConfChange c) {
        long size = 3 + varintSize(c.id()) + varintSize(c.type().ordinal()) + varintSize(c.nodeId()) + bytesFieldSize(c.context());
        return Math.toIntExact(size);
    }

    static void write(ConfChange c, CodedOutputStream out) throws IOException {
        out.writeUInt64(1, c.id());
        out.writeEnum(2, c.type().ordinal());
        out.writeUInt64(3, c.nodeId());
        writeBytes(4, c.context(), out);
    }

    static int sizeOf(ConfChangeSingle c) {
        return 2 + varintSize(c.type().ordinal()) + varintSize(c.nodeId());
    }

    static void write(ConfChangeSingle c, CodedOutputStream out) throws IOException {
        out.writeEnum(1, c.type().ordinal());
        out.writeUInt64(2, c.nodeId());
    }

    static int sizeOf(ConfChangeV2 c) {
        long size = 1 + varintSize(c.transition().ordinal()) + bytesFieldSize(c.context());
        for (ConfChangeSingle change : c.changes()) {
            size += embeddedSize(sizeOf(change));
        }
        return Math.toIntExact(size);
    }

    static void write(ConfChangeV2 c, CodedOutputStream out) throws IOException {
        out.writeEnum(1, c.transition().ordinal());
        for (ConfChangeSingle change : c.changes()) {
            writeHeader(2, sizeOf(change), out);
            write(change, out);
        }
        writeBytes(3, c.context(), out);
    }

    private static int varintSize(long v) {
        return CodedOutputStream.computeUInt64SizeNoTag(v);
    }

    /// Size of tag, length and content; 0 if the content is empty.
    private static long bytesFieldSize(byte[] b) {
        return b.length == 0 ? 0 : embeddedSize(b.length);
    }

    /// Size of tag, length and content, even if the content is empty.
    private static long embeddedSize(int size) {
        return 1L + varintSize(size) + size;
    }

    private static long idsSize(List<Long> ids) {
        long size = ids.size();
        for (long id : ids) {
            size += varintSize(id);
        }
        return size;
    }

    private static void writeBytes(int field, byte[] b, CodedOutputStream out) throws IOException {
        if (b.length != 0) {
            out.writeByteArray(field, b);
        }
    }

    private static void writeHeader(int field, int size, CodedOutputStream out) throws IOException {
        out.writeTag(field, BYTES);
        out.writeUInt32NoTag(size);
    }

    private static void writeIds(int field, List<Long> ids, CodedOutputStream out) throws IOException {
        for (long id : ids) {
            out.writeUInt64(field, id);
        }
    }
}
