package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import dev.raftd.api.Bytes;
import dev.raftd.raftpb.CodecException;
import dev.raftd.server.store.legacy.LegacySnapshot;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.SnapshotLoader;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.ValuePlace;
import dev.raftd.server.store.mvcc.VersionMetadata;
import dev.raftd.server.store.mvcc.Versions;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds a store from the output of a [SnapshotEncoder], which may arrive in pieces of any size.
public final class SnapshotDecoder {
    private static final SystemTable[] TABLES = SystemTable.values();

    /// The start of a record that continues in the next piece.
    private byte[] pending = new byte[0];
    private int pendingSize;
    private long records;
    private boolean ended;
    private boolean hasAllRows;
    private boolean namesSource;

    private Position position = Position.EMPTY;
    private SnapshotLoader loader = new SnapshotLoader(position);
    private int format;
    private @Nullable LegacySnapshot legacy;
    private final long file;
    private final int inlineBytesMax;
    private final @Nullable Consumer<ValuePlace> indexed;
    /// The position in the stream of the current record's kind.
    private long streamOffset;

    /// Keeps all values in the heap.
    public SnapshotDecoder() {
        this(0, Integer.MAX_VALUE);
    }

    /// Leaves larger values where they are. The store must be [attached][KvStore#attach] to files that can read them.
    ///
    /// @param file identifies the stream in these files; a value's offset is its position in the stream
    public SnapshotDecoder(long file, int inlineBytesMax) {
        this(file, inlineBytesMax, null);
    }

    private SnapshotDecoder(long file, int inlineBytesMax, @Nullable Consumer<ValuePlace> indexed) {
        this.file = file;
        this.inlineBytesMax = inlineBytesMax;
        this.indexed = indexed;
    }

    /// Decodes the output of [SnapshotEncoder#encodeIndex].
    ///
    /// @param places receives the place of each value that is on disk
    public static SnapshotDecoder ofIndex(Consumer<ValuePlace> places) {
        return new SnapshotDecoder(0, Integer.MAX_VALUE, places);
    }

    /// Whether the stream was rejected because a newer version wrote it.
    public boolean isNewerFormat() {
        return format > FormatLevel.snapshotFormat(FormatLevel.NEWEST);
    }

    /// Whether the stream has passed the rows, which precede all keys.
    public boolean hasAllRows() {
        return hasAllRows;
    }

    /// Whether the rows so far contain a [FollowState].
    public boolean namesSource() {
        return namesSource;
    }

    /// The size of the index so far.
    public long indexBytes() {
        return loader.indexBytes();
    }

    /// Adds the next bytes of the stream.
    public void add(byte[] bytes) throws CodecException {
        int offset = completePending(bytes);
        append(bytes, decodeRecords(bytes, offset, bytes.length), bytes.length);
    }

    /// Copies bytes until the pending record is complete, and decodes it. Returns the offset at which decoding continues.
    private int completePending(byte[] bytes) throws CodecException {
        int offset = 0;
        while (pendingSize > 0 && offset < bytes.length) {
            int end = offset + Math.min(pendingSize, bytes.length - offset);
            append(bytes, offset, end);
            offset = end;
            int decoded = decodeRecords(pending, 0, pendingSize);
            if (decoded > 0) {
                offset -= pendingSize - decoded;
                pendingSize = 0;
            }
        }
        return offset;
    }

    /// Decodes the complete records in `bytes[from, to)`. Returns the offset after the last of them.
    private int decodeRecords(byte[] bytes, int from, int to) throws CodecException {
        int offset = from;
        try {
            for (int size = recordSize(bytes, offset, to); size >= 0; size = recordSize(bytes, offset, to)) {
                int prefixSize = lengthPrefixSize(bytes, offset);
                streamOffset += prefixSize;
                record(bytes, offset + prefixSize, size);
                streamOffset += size;
                offset += prefixSize + size;
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new CodecException("snapshot record " + records + ": " + e.getMessage(), e);
        }
        return offset;
    }

    /// The finished store, after all bytes were added.
    public KvStore finish() throws CodecException {
        require(ended && pendingSize == 0, "the snapshot is incomplete");
        if (legacy != null) {
            KvStore store = new KvStore(legacy.loader().finish(), legacy.position(), legacy.loader().keysHash());
            store.publish();
            return store;
        }
        Versions versions = loader.finish();
        KvStore store;
        try {
            store = new KvStore(versions, position, loader.keysHash());
        } catch (RuntimeException e) {
            throw new CodecException("cannot decode a row: " + e.getMessage(), e);
        }
        Bytes content = versions.row(SystemTable.CONTENT, Bytes.EMPTY);
        require(content != null && Contents.number(content) == store.content(),
                "the contents do not match the snapshot's hash");
        store.publish();
        return store;
    }

    private void append(byte[] bytes, int from, int to) {
        int size = pendingSize + to - from;
        if (size > pending.length) {
            pending = Arrays.copyOf(pending, Math.max(2 * pending.length, size));
        }
        System.arraycopy(bytes, from, pending, pendingSize, to - from);
        pendingSize = size;
    }

    /// Size of the length prefix of the record at the offset.
    private static int lengthPrefixSize(byte[] bytes, int offset) {
        int at = offset;
        while (bytes[at] < 0) {
            at++;
        }
        return at + 1 - offset;
    }

    /// The size of the record at the offset, -1 if it is incomplete.
    private static int recordSize(byte[] bytes, int offset, int end) throws CodecException {
        long size = 0;
        for (int at = offset; at < end; at++) {
            int shift = 7 * (at - offset);
            require(shift <= 28, "a record's length has more than five bytes");
            size |= (bytes[at] & 0x7fL) << shift;
            if (bytes[at] >= 0) {
                require(size <= Integer.MAX_VALUE, "a record of %d bytes is too large", size);
                return size <= end - at - 1 ? (int) size : -1;
            }
        }
        return -1;
    }

    private void record(byte[] bytes, int offset, int size) throws IOException, CodecException {
        CodedInputStream in = CodedInputStream.newInstance(bytes, offset, size);
        int kind = in.readRawByte();
        require(!ended, "a record after the end");
        require((records == 0) == (kind == SnapshotEncoder.HEAD), "the first record, and only the first, must be the header");
        if (legacy == null) {
            fields(kind, in, bytes, offset);
        } else if (kind == LegacySnapshot.END) {
            end(in);
        } else {
            legacy.add(kind, in);
        }
        require(in.isAtEnd(), "trailing bytes in a record of kind %d", kind);
        hasAllRows |= legacy != null || kind > SnapshotEncoder.ROW;
        records++;
    }

    private void fields(int kind, CodedInputStream in, byte[] bytes, int offset) throws IOException, CodecException {
        switch (kind) {
            case SnapshotEncoder.HEAD -> head(in);
            case SnapshotEncoder.ROW -> row(in);
            case SnapshotEncoder.KEY, SnapshotEncoder.OLD -> version(in, bytes, offset);
            case SnapshotEncoder.END -> end(in);
            case SnapshotEncoder.PLACED -> placed(in, bytes, offset);
            default -> throw new CodecException("unknown kind of snapshot record " + kind);
        }
    }

    private void head(CodedInputStream in) throws IOException, CodecException {
        format = in.readRawByte() & 0xff;
        int oldest = FormatLevel.snapshotFormat(FormatLevel.LEGACY);
        require(format >= oldest && !isNewerFormat(), "unsupported snapshot format " + format + "; this program supports formats " + oldest
                + " to " + FormatLevel.snapshotFormat(FormatLevel.NEWEST));
        if (format == oldest) {
            legacy = LegacyStore.snapshot(in);
            return;
        }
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
        namesSource |= TABLES[table] == SystemTable.FOLLOW;
        loader.set(TABLES[table], Bytes.of(in.readByteArray()), Bytes.of(in.readByteArray()));
    }

    /// Copies the key and the value only once, into the array that the store keeps.
    ///
    /// @param offset the position in `bytes` at which `in` starts
    private void version(CodedInputStream in, byte[] bytes, int offset) throws IOException, CodecException {
        int keySize = in.readRawVarint32();
        int keyOffset = offset + in.getTotalBytesRead();
        in.skipRawBytes(keySize);
        int valueSize = in.readRawVarint32();
        int valueOffset = offset + in.getTotalBytesRead();
        in.skipRawBytes(valueSize);
        long modRevision = in.readUInt64();
        int sub = in.readUInt32();
        long createRevision = in.readUInt64();
        long version = in.readUInt64();
        long lease = in.readUInt64();
        require(version >= 0, "a key has the negative version %d", version);
        if (version == 0) {
            loader.add(KeyVersion.tombstone(Bytes.of(Arrays.copyOfRange(bytes, keyOffset, keyOffset + keySize)), modRevision, sub));
            return;
        }
        long hash = StateHash.of(StateHash.keyAndValue(bytes, keyOffset, keySize, valueOffset, valueSize), createRevision, modRevision,
                version, lease);
        VersionMetadata metadata = new VersionMetadata(modRevision, sub, createRevision, version, lease, hash);
        loader.add(valueSize <= inlineBytesMax
                ? KeyVersion.put(bytes, keyOffset, keySize, valueOffset, valueSize, metadata)
                : KeyVersion.put(bytes, keyOffset, keySize,
                        ValuePlace.of(file, streamOffset + valueOffset - offset, bytes, valueOffset, valueSize), metadata));
    }

    private void placed(CodedInputStream in, byte[] bytes, int offset) throws IOException, CodecException {
        if (indexed == null) {
            throw new CodecException("unknown kind of snapshot record " + SnapshotEncoder.PLACED);
        }
        int keySize = in.readRawVarint32();
        int keyOffset = offset + in.getTotalBytesRead();
        in.skipRawBytes(keySize);
        int valueSize = in.readRawVarint32();
        ValuePlace place = new ValuePlace(in.readSInt64(), in.readUInt64(), valueSize, in.readFixed32());
        long hash = in.readFixed64();
        VersionMetadata metadata = new VersionMetadata(in.readUInt64(), in.readUInt32(), in.readUInt64(), in.readUInt64(), in.readUInt64(),
                hash);
        require(metadata.version() > 0, "a value on disk has the version %d", metadata.version());
        indexed.accept(place);
        loader.add(KeyVersion.put(bytes, keyOffset, keySize, place, metadata));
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
