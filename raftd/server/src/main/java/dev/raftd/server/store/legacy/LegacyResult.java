package dev.raftd.server.store.legacy;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.Versions;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The result of a write with an idempotency key at format level 1. A client may repeat that write after the upgrade. The result
/// holds the whole response, because the store has no history from which to compute it.
///
///     LEGACY_RESULTS   idempotency key   fingerprint(4) index(8) term(8) revision(8) succeeded(1) found(8)
///
/// @param fingerprint see [LegacyCommand.LegacyWrite#fingerprint]
/// @param revision    the store's revision after the write
/// @param succeeded   whether the write's condition held
/// @param found       0 if the key did not exist; otherwise 1 if the write succeeded, and the key's modification revision if it did not
public record LegacyResult(int fingerprint, long index, long term, long revision, boolean succeeded, long found) {
    private static final int BYTES = Integer.BYTES + 4 * Long.BYTES + 1;

    public static @Nullable LegacyResult find(Versions versions, Bytes idempotencyKey) {
        Bytes row = versions.row(SystemTable.LEGACY_RESULTS, idempotencyKey);
        return row == null ? null : of(row);
    }

    static LegacyResult of(Bytes row) {
        ByteBuffer in = ByteBuffer.wrap(row.array());
        return new LegacyResult(in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.get() != 0, in.getLong());
    }

    Bytes row() {
        return Bytes.of(ByteBuffer.allocate(BYTES).putInt(fingerprint).putLong(index).putLong(term).putLong(revision)
                .put((byte) (succeeded ? 1 : 0)).putLong(found).array());
    }
}
