package dev.raftd.server.kv;

import com.google.protobuf.CodedInputStream;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.CodecException;
import dev.raftd.server.mvcc.KeyVersion;
import dev.raftd.server.mvcc.Position;
import dev.raftd.server.mvcc.SnapshotLoader;
import dev.raftd.server.mvcc.SystemTable;
import dev.raftd.server.mvcc.VersionMetadata;
import dev.raftd.server.mvcc.Versions;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;

/// Builds a store from the output of a [SnapshotEncoder], which may arrive in pieces of any size.
public final class SnapshotDecoder {
    private static final SystemTable[] TABLES = SystemTable.values();

    private byte[] pending = new byte[0];
    private int pendingSize;
    private long records;
    private boolean ended;

    private Position position = Position.EMPTY;
    private SnapshotLoader loader = new SnapshotLoader(position);

    /// Adds the next bytes of the stream.
    public void add(byte[] bytes) throws CodecException {
        append(bytes);
        int offset = 0;
        try {
            for (int size = recordSize(offset); size >= 0; size = recordSize(offset)) {
                int prefix = lengthPrefixSize(offset);
                record(CodedInputStream.newInstance(pending, offset + prefix, size));
                offset += prefix + size;
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new CodecException("snapshot record " + records + ": " + e.getMessage(), e);
        }
        System.arraycopy(pending, offset, pending, 0, pendingSize - offset);
        pendingSize -= offset;
    }

    /// The finished store, after all bytes were added.
    public KvStore finish() throws CodecException {
        require(ended && pendingSize == 0, "the snapshot is incomplete");
        Versions versions = loader.finish();
        KvStore store;
        try {
            store = new KvStore(versions, position);
        } catch (RuntimeException e) {
            throw new CodecException("cannot decode a row: " + e.getMessage(), e);
        }
        Bytes content = versions.row(SystemTable.CONTENT, Bytes.EMPTY);
        require(content != null && Contents.number(content) == store.content(),
                "the contents do not match the snapshot's hash");
        store.publish();
        return store;
    }

    private void append(byte[] bytes) {
        if (pendingSize + bytes.length > pending.length) {
            pending = Arrays.copyOf(pending, Math.max(2 * pending.length, pendingSize + bytes.length));
        }
        System.arraycopy(bytes, 0, pending, pendingSize, bytes.length);
        pendingSize += bytes.length;
    }

    /// Size of the length prefix of the record at the offset.
    private int lengthPrefixSize(int offset) {
        int at = offset;
        while (pending[at] < 0) {
            at++;
        }
        return at + 1 - offset;
    }

    /// The size of the record at the offset, -1 if it is incomplete.
    private int recordSize(int offset) throws IOException, CodecException {
        long size = 0;
        for (int at = offset; at < pendingSize; at++) {
            int shift = 7 * (at - offset);
            require(shift <= 28, "a record's length has more than five bytes");
            size |= (pending[at] & 0x7fL) << shift;
            if (pending[at] >= 0) {
                require(size <= Integer.MAX_VALUE, "a record of %d bytes is too large", size);
                return size <= pendingSize - at - 1 ? (int) size : -1;
            }
        }
        return -1;
    }

    private void record(CodedInputStream in) throws IOException, CodecException {
        int kind = in.readRawByte();
        require(!ended, "a record after the end");
        require((records == 0) == (kind == SnapshotEncoder.HEAD), "the first record, and only the first, must be the header");
        switch (kind) {
            case SnapshotEncoder.HEAD -> head(in);
            case SnapshotEncoder.ROW -> row(in);
            case SnapshotEncoder.KEY, SnapshotEncoder.OLD -> version(in);
            case SnapshotEncoder.END -> end(in);
            default -> throw new CodecException("unknown kind of snapshot record " + kind);
        }
        require(in.isAtEnd(), "trailing bytes in a record of kind %d", kind);
        records++;
    }

    private void head(CodedInputStream in) throws IOException, CodecException {
        int format = in.readRawByte();
        require(format == SnapshotEncoder.FORMAT,
                "unsupported snapshot format " + format + "; this program supports format " + SnapshotEncoder.FORMAT);
        long revision = in.readUInt64();
        long index = in.readUInt64();
        long term = in.readUInt64();
        long compacted = in.readUInt64();
        position = new Position(index, term, revision, in.readFixed64(), compacted);
        loader = new SnapshotLoader(position);
    }

    private void row(CodedInputStream in) throws IOException, CodecException {
        int table = in.readRawByte();
        require(table >= 0 && table < TABLES.length, "a row of unknown table %d", table);
        loader.set(TABLES[table], Bytes.of(in.readByteArray()), Bytes.of(in.readByteArray()));
    }

    private void version(CodedInputStream in) throws IOException, CodecException {
        Bytes key = Bytes.of(in.readByteArray());
        Bytes value = Bytes.of(in.readByteArray());
        long modRevision = in.readUInt64();
        int sub = in.readUInt32();
        long createRevision = in.readUInt64();
        long version = in.readUInt64();
        long lease = in.readUInt64();
        require(version >= 0, "a key has the negative version %d", version);
        long hash = StateHash.of(new KeyValue(key, value, createRevision, modRevision, version, lease));
        loader.add(version == 0
                ? KeyVersion.tombstone(key, modRevision, sub)
                : KeyVersion.put(key, value, new VersionMetadata(modRevision, sub, createRevision, version, lease, hash)));
    }

    private void end(CodedInputStream in) throws IOException, CodecException {
        long count = in.readUInt64();
        require(count == records, "the snapshot has " + records + " records, but its end record counts " + count);
        ended = true;
    }

    private static void require(boolean holds, String message) throws CodecException {
        if (!holds) {
            throw new CodecException(message);
        }
    }

    /// Formats the message only on failure, because these checks run for every record.
    private static void require(boolean holds, String format, long value) throws CodecException {
        if (!holds) {
            throw new CodecException(String.format(Locale.ROOT, format, value));
        }
    }
}
