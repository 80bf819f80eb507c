package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The first record of an encoded store; see [SnapshotEncoder].
public record SnapshotHead(long revision, long index, long term, long hash) {
    /// Reads the start of an encoded store. Returns null for the format of [FormatLevel#LEGACY], which has other fields.
    public static @Nullable SnapshotHead read(byte[] start) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(start);
        in.readRawVarint64();
        int level = in.readRawByte() == SnapshotEncoder.HEAD ? in.readRawByte() - FormatLevel.snapshotFormat(0) : 0;
        if (level < FormatLevel.BASE) {
            return null;
        }
        long revision = in.readUInt64();
        long index = in.readUInt64();
        long term = in.readUInt64();
        in.readUInt64();
        return new SnapshotHead(revision, index, term, in.readFixed64());
    }
}
