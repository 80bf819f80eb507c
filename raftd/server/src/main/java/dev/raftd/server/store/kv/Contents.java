package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.legacy.LegacyReplay;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.VersionMetadata;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Writes keys and system table rows to the storage engine, and keeps the sum of their hashes: see [StateHash]. [ProposalTable] maintains
/// its own rows.
final class Contents implements LegacyReplay.ReplayTarget {
    private final Versions versions;
    private long hash;

    /// Computes the initial hash from the engine's existing rows.
    ///
    /// @param keysHash the sum of the hashes of the engine's existing keys
    Contents(Versions versions, long keysHash) {
        this.versions = versions;
        hash = keysHash;
        try (View view = versions.writerView()) {
            for (SystemTable table : SystemTable.values()) {
                if (table != SystemTable.PROPOSALS && table != SystemTable.CONTENT) {
                    view.rows(table, Bytes.EMPTY, row -> {
                        hash += StateHash.of(table, row.id(), row.row());
                        return true;
                    });
                }
            }
        }
    }

    /// Encodes a number as a row id. These ids sort as unsigned numbers.
    static Bytes id(long number) {
        return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    static long number(Bytes id) {
        return ByteBuffer.wrap(id.array()).getLong();
    }

    long hash() {
        return hash;
    }

    void add(StoreChange change) {
        KeyVersion before = change.before();
        hash += change.after().hash() - (before == null ? 0 : before.hash());
        versions.add(change.after());
    }

    @Override
    public void replace(@Nullable VersionMetadata before, KeyVersion after) {
        hash += after.hash() - (before == null ? 0 : before.hash());
        versions.replace(after);
    }

    @Nullable
    Bytes row(SystemTable table, Bytes id) {
        return versions.row(table, id);
    }

    @Override
    public void set(SystemTable table, Bytes id, @Nullable Bytes row) {
        Bytes before = versions.row(table, id);
        hash += (row == null ? 0 : StateHash.of(table, id, row)) - (before == null ? 0 : StateHash.of(table, id, before));
        versions.set(table, id, row);
    }
}
