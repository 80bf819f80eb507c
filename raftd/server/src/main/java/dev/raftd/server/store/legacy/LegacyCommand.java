package dev.raftd.server.store.legacy;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A command of format level 1. It starts like those of `CommandCodec`, up to the member.
///
///     header idempotencyKey command          an empty idempotency key means none
///       kind 1 put       key value ifRevision+1
///       kind 2 delete    key ifRevision+1
///       kind 3 announce  id clientUrl
public sealed interface LegacyCommand {
    int PUT = 1;
    int DELETE = 2;
    int ANNOUNCE = 3;

    /// @param value      null to delete the key
    /// @param ifRevision the modification revision that the key must have; 0 if it must not exist, and -1 for no condition
    record LegacyWrite(@Nullable Bytes idempotencyKey, Bytes key, @Nullable Bytes value, long ifRevision) implements LegacyCommand {
        /// The hash by which that level recognizes a repeated write.
        public int fingerprint() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
            try {
                out.writeByteArrayNoTag(key.array());
                if (value != null) {
                    out.writeByteArrayNoTag(value.array());
                }
                out.writeUInt64NoTag(ifRevision + 1);
                out.flush();
            } catch (IOException e) {
                throw new AssertionError("writing to memory cannot fail", e);
            }
            return Arrays.hashCode(bytes.toByteArray());
        }
    }

    record LegacyAnnounce(long id, String clientUrl) implements LegacyCommand {}

    static boolean isKnown(int kind) {
        return kind >= PUT && kind <= ANNOUNCE;
    }

    /// Reads everything after the header.
    ///
    /// @param kind must be [#isKnown]
    static LegacyCommand read(int kind, CodedInputStream in) throws IOException {
        Bytes idempotencyKey = Bytes.of(in.readByteArray());
        if (kind == ANNOUNCE) {
            return new LegacyAnnounce(in.readUInt64(), in.readStringRequireUtf8());
        }
        Bytes key = Bytes.of(in.readByteArray());
        Bytes value = kind == PUT ? Bytes.of(in.readByteArray()) : null;
        return new LegacyWrite(idempotencyKey.isEmpty() ? null : idempotencyKey, key, value, in.readUInt64() - 1);
    }
}
