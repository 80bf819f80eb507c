package dev.raftd.server.store.kv;

import static com.google.protobuf.CodedOutputStream.computeUInt32SizeNoTag;
import static com.google.protobuf.CodedOutputStream.computeUInt64SizeNoTag;

import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.ValuePlace;
import dev.raftd.server.store.mvcc.View;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Encodes a view as a stream of chunks of about 64 KiB.
///
///     record*                       record = length kind(1 byte) fields
///       kind 1 head      format(1 byte) revision appliedIndex term compacted hash(8 bytes)                    first, once
///       kind 2 row       table(1 byte) id row                                           sorted by table and id
///       kind 3 key       key value modRevision sub createRevision version lease        the newest version of a key that exists
///       kind 4 old       same fields as kind 3                                          an older version, or a tombstone (version 0)
///       kind 5 end       number of records before it                                   last, once
///       kind 6 placed    key size file offset checksum(4 bytes) hash(8 bytes), then as kind 3    only in an index: a value on disk
///
/// An index is a snapshot that has the places of the values on disk instead of the values. It never leaves its member.
///
/// Keys are sorted; the versions of a key are ordered oldest first. Equal states have equal encodings on all members, regardless of the
/// progress of a compaction. The snapshot file adds checksums. The format follows the store's [FormatLevel].
public final class SnapshotEncoder {
    static final int HEAD = 1;
    static final int ROW = 2;
    static final int KEY = 3;
    static final int OLD = 4;
    static final int END = 5;
    static final int PLACED = 6;
    private static final int CHUNK_BYTES = 64 << 10;
    /// Versions are scattered over the heap. Visiting many before writing them lets the processor load them in parallel.
    private static final int VERSIONS_PER_BATCH = 64;

    private interface Fields {
        void write(CodedOutputStream out) throws IOException;
    }

    private final CodedOutputStream stream;
    private final ByteArrayOutputStream scratch = new ByteArrayOutputStream();
    private final CodedOutputStream body = CodedOutputStream.newInstance(scratch);
    /// Versions that are not written yet. The last one is held back until the next version shows whether it is its key's newest.
    private final List<KeyVersion> pending = new ArrayList<>();
    /// Receives the position in the stream of each value that was on disk; null to write an index.
    private final @Nullable LongConsumer copied;
    private long records;
    private long position;

    private SnapshotEncoder(OutputStream target, @Nullable LongConsumer copied) {
        this.copied = copied;
        stream = CodedOutputStream.newInstance(target, CHUNK_BYTES);
    }

    /// Encodes a whole store.
    public static void encode(StoreView store, OutputStream target) {
        encode(store, target, _ -> {});
    }

    /// @param copied receives the position in the stream of each value that was on disk, in the order of [StoreView#versions]
    public static void encode(StoreView store, OutputStream target, LongConsumer copied) {
        new SnapshotEncoder(target, copied).encode(store.view());
    }

    /// Encodes a store with the places of its values on disk, without reading them.
    public static void encodeIndex(StoreView store, OutputStream target) {
        new SnapshotEncoder(target, null).encode(store.view());
    }

    private void encode(View view) {
        record(HEAD, out -> head(out, view));
        for (SystemTable table : SystemTable.values()) {
            view.rows(table, Bytes.EMPTY, row -> {
                record(ROW, out -> row(out, table, row));
                return true;
            });
        }
        view.versions(Bytes.EMPTY, Bytes.EMPTY, version -> {
            pending.add(version);
            if (pending.size() > VERSIONS_PER_BATCH) {
                writePending(VERSIONS_PER_BATCH);
            }
            return true;
        });
        writePending(pending.size());
        long before = records;
        record(END, out -> out.writeUInt64NoTag(before));
        write(CodedOutputStream::flush);
    }

    private void writePending(int count) {
        write(out -> {
            for (int i = 0; i < count; i++) {
                KeyVersion version = pending.get(i);
                if (copied == null && version.isOnDisk()) {
                    placed(out, version);
                    continue;
                }
                boolean isNewest = i + 1 == pending.size() || !sameKey(version, pending.get(i + 1));
                out.writeUInt32NoTag(1 + encodedSize(version));
                out.write((byte) (isNewest && !version.isTombstone() ? KEY : OLD));
                version(out, version);
            }
        });
        pending.subList(0, count).clear();
        records += count;
    }

    private static boolean sameKey(KeyVersion a, KeyVersion b) {
        return Arrays.equals(a.array(), a.keyOffset(), a.valueOffset(), b.array(), b.keyOffset(), b.valueOffset());
    }

    private void record(int kind, Fields fields) {
        write(out -> {
            scratch.reset();
            body.write((byte) kind);
            fields.write(body);
            body.flush();
            out.writeByteArrayNoTag(scratch.toByteArray());
        });
        records++;
    }

    private void write(Fields fields) {
        try {
            fields.write(stream);
            position();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the snapshot", e);
        }
    }

    private static void head(CodedOutputStream out, View view) throws IOException {
        out.write((byte) FormatLevel.snapshotFormat(FormatLevel.toWrite(FormatLevel.of(view))));
        out.writeUInt64NoTag(view.position().revision());
        out.writeUInt64NoTag(view.position().index());
        out.writeUInt64NoTag(view.position().term());
        out.writeUInt64NoTag(view.position().compacted());
        out.writeFixed64NoTag(view.position().hash());
    }

    private static void row(CodedOutputStream out, SystemTable table, View.TableRow row) throws IOException {
        out.write((byte) table.ordinal());
        out.writeByteArrayNoTag(row.id().array());
        out.writeByteArrayNoTag(row.row().array());
    }

    /// The number of bytes that [#version] writes.
    private static int encodedSize(KeyVersion v) {
        return computeUInt32SizeNoTag(v.keySize()) + v.keySize() + computeUInt32SizeNoTag(v.valueSize()) + v.valueSize() + metadataSize(v);
    }

    private static int metadataSize(KeyVersion v) {
        return computeUInt64SizeNoTag(v.modRevision()) + computeUInt32SizeNoTag(v.sub()) + computeUInt64SizeNoTag(v.createRevision())
                + computeUInt64SizeNoTag(v.version()) + computeUInt64SizeNoTag(v.lease());
    }

    /// The stream counts its bytes in an `int`, which overflows; this is called often enough to notice.
    private long position() {
        position += stream.getTotalBytesWritten() - (int) position;
        return position;
    }

    private static void placed(CodedOutputStream out, KeyVersion v) throws IOException {
        ValuePlace place = v.place();
        out.writeUInt32NoTag(1 + computeUInt32SizeNoTag(v.keySize()) + v.keySize() + computeUInt32SizeNoTag(place.size())
                + CodedOutputStream.computeSInt64SizeNoTag(place.file()) + computeUInt64SizeNoTag(place.offset()) + Integer.BYTES
                + Long.BYTES
                + metadataSize(v));
        out.write((byte) PLACED);
        out.writeUInt32NoTag(v.keySize());
        out.writeRawBytes(v.array(), v.keyOffset(), v.keySize());
        out.writeUInt32NoTag(place.size());
        out.writeSInt64NoTag(place.file());
        out.writeUInt64NoTag(place.offset());
        out.writeFixed32NoTag(place.checksum());
        out.writeFixed64NoTag(v.hash());
        metadata(out, v);
    }

    private void version(CodedOutputStream out, KeyVersion v) throws IOException {
        out.writeUInt32NoTag(v.keySize());
        out.writeRawBytes(v.array(), v.keyOffset(), v.keySize());
        out.writeUInt32NoTag(v.valueSize());
        long valuePosition = position();
        if (copied != null && v.isOnDisk()) {
            copied.accept(valuePosition);
        }
        out.writeRawBytes(v.loaded().array(), v.valueOffset(), v.valueSize());
        metadata(out, v);
    }

    private static void metadata(CodedOutputStream out, KeyVersion v) throws IOException {
        out.writeUInt64NoTag(v.modRevision());
        out.writeUInt32NoTag(v.sub());
        out.writeUInt64NoTag(v.createRevision());
        out.writeUInt64NoTag(v.version());
        out.writeUInt64NoTag(v.lease());
    }
}
