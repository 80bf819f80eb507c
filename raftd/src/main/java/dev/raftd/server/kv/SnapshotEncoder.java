package dev.raftd.server.kv;

import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.Bytes;
import dev.raftd.server.mvcc.KeyVersion;
import dev.raftd.server.mvcc.SystemTable;
import dev.raftd.server.mvcc.View;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Encodes a view as a stream of chunks of about 64 KiB.
///
///     record*                       record = length kind(1 byte) fields
///       kind 1 head      format(1 byte) revision appliedIndex term compacted hash(8 bytes)                    first, once
///       kind 2 row       table(1 byte) id row                                           sorted by table and id
///       kind 3 key       key value modRevision sub createRevision version lease        the newest version of a key that exists
///       kind 4 old       same fields as kind 3                                          an older version, or a tombstone (version 0)
///       kind 5 end       number of records before it                                   last, once
///
/// Keys are sorted; the versions of a key are ordered oldest first. Equal states have equal encodings on all members, regardless of the
/// progress of a compaction. The snapshot file adds checksums.
public final class SnapshotEncoder {
    static final int FORMAT = 3;
    static final int HEAD = 1;
    static final int ROW = 2;
    static final int KEY = 3;
    static final int OLD = 4;
    static final int END = 5;
    private static final int CHUNK_BYTES = 64 << 10;

    private interface Fields {
        void write(CodedOutputStream out) throws IOException;
    }

    private final Consumer<byte[]> chunks;
    private final ByteArrayOutputStream chunk = new ByteArrayOutputStream(CHUNK_BYTES + 1024);
    private final ByteArrayOutputStream scratch = new ByteArrayOutputStream();
    // reused, because allocating new ones for each record would be expensive
    private final CodedOutputStream length = CodedOutputStream.newInstance(chunk);
    private final CodedOutputStream body = CodedOutputStream.newInstance(scratch);
    /// The version visited last. It is held back until the next version shows whether it is its key's newest.
    private @Nullable KeyVersion pending;
    private long records;

    private SnapshotEncoder(Consumer<byte[]> chunks) {
        this.chunks = chunks;
    }

    /// Encodes a whole store.
    public static void encode(StoreView store, Consumer<byte[]> chunks) {
        new SnapshotEncoder(chunks).encode(store.view());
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
            writePending(pending != null && !sameKey(pending, version));
            pending = version;
            return true;
        });
        writePending(true);
        long before = records;
        record(END, out -> out.writeUInt64NoTag(before));
        chunks.accept(chunk.toByteArray());
    }

    private void writePending(boolean newest) {
        KeyVersion version = pending;
        if (version != null) {
            record(newest && !version.isTombstone() ? KEY : OLD, out -> version(out, version));
        }
    }

    private static boolean sameKey(KeyVersion a, KeyVersion b) {
        return Arrays.equals(a.array(), a.keyOffset(), a.valueOffset(), b.array(), b.keyOffset(), b.valueOffset());
    }

    private void record(int kind, Fields fields) {
        try {
            scratch.reset();
            body.write((byte) kind);
            fields.write(body);
            body.flush();
            length.writeUInt32NoTag(scratch.size());
            length.flush();
            scratch.writeTo(chunk);
        } catch (IOException e) {
            throw new AssertionError("writing to memory cannot fail", e);
        }
        records++;
        if (chunk.size() >= CHUNK_BYTES) {
            chunks.accept(chunk.toByteArray());
            chunk.reset();
        }
    }

    private static void head(CodedOutputStream out, View view) throws IOException {
        out.write((byte) FORMAT);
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

    private static void version(CodedOutputStream out, KeyVersion v) throws IOException {
        out.writeUInt32NoTag(v.keySize());
        out.writeRawBytes(v.array(), v.keyOffset(), v.keySize());
        out.writeUInt32NoTag(v.valueSize());
        out.writeRawBytes(v.array(), v.valueOffset(), v.valueSize());
        out.writeUInt64NoTag(v.modRevision());
        out.writeUInt32NoTag(v.sub());
        out.writeUInt64NoTag(v.createRevision());
        out.writeUInt64NoTag(v.version());
        out.writeUInt64NoTag(v.lease());
    }
}
