package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Encodes a limit, for commands and rows.
///
///     limit = client agent prefix rate watches bytes
///     field = 0 | 1 value                  0 for null; the first three values are byte strings, the others varints
final class LimitCodec {
    private static final int BUFFER_BYTES = 128;

    private LimitCodec() {}

    static void write(CodedOutputStream out, Limit limit) throws IOException {
        write(out, limit.client() == null ? null : Bytes.utf8(limit.client()));
        write(out, limit.agent() == null ? null : Bytes.utf8(limit.agent()));
        write(out, limit.prefix());
        write(out, limit.rate());
        write(out, limit.watches());
        write(out, limit.bytes());
    }

    private static void write(CodedOutputStream out, @Nullable Bytes value) throws IOException {
        out.writeBoolNoTag(value != null);
        if (value != null) {
            out.writeByteArrayNoTag(value.array());
        }
    }

    private static void write(CodedOutputStream out, @Nullable Long value) throws IOException {
        out.writeBoolNoTag(value != null);
        if (value != null) {
            out.writeUInt64NoTag(value);
        }
    }

    static Limit read(CodedInputStream in) throws IOException {
        return new Limit(text(in), text(in), in.readBool() ? Bytes.of(in.readByteArray()) : null, number(in), number(in), number(in),
                null);
    }

    private static @Nullable String text(CodedInputStream in) throws IOException {
        return in.readBool() ? CommandCodec.utf8(in.readByteArray()) : null;
    }

    private static @Nullable Long number(CodedInputStream in) throws IOException {
        return in.readBool() ? in.readUInt64() : null;
    }

    static Bytes encode(Limit limit) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
        try {
            write(out, limit);
            out.flush();
        } catch (IOException e) {
            throw new AssertionError("writing to memory cannot fail", e);
        }
        return Bytes.of(bytes.toByteArray());
    }

    static Limit decode(Bytes row) {
        try {
            return read(CodedInputStream.newInstance(row.array()));
        } catch (IOException e) {
            throw new IllegalArgumentException("the row of a limit is malformed", e);
        }
    }
}
