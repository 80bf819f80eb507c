package dev.raftd.server.store.legacy;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.store.legacy.LegacyCommand.LegacyWrite;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.VersionMetadata;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Applies writes while a store is at format level 1. Confined to the raft loop.
///
/// Members start from snapshots at different indexes, and these snapshots contain no history. So the store keeps none at this level: after
/// each entry, it equals what [LegacySnapshot] builds from a snapshot at that index. Revisions count from 0, so the compacted revision is
/// the one that release 0.0.1 reported.
public final class LegacyReplay {
    /// Changes the store, and keeps its hash up to date.
    public interface ReplayTarget {
        /// See [Versions#replace].
        void replace(@Nullable VersionMetadata before, KeyVersion after);

        void set(SystemTable table, Bytes id, @Nullable Bytes row);
    }

    /// Number of results that release 0.0.1 remembers.
    private static final int RESULTS_MAX = 10_000;

    private final Versions versions;
    private final ReplayTarget contents;
    private final Function<KeyValue, KeyVersion> versionOf;
    /// The idempotency keys by the index of their write.
    private final TreeMap<Long, Bytes> results = new TreeMap<>();

    public LegacyReplay(Versions versions, ReplayTarget contents, Function<KeyValue, KeyVersion> versionOf) {
        this.versionOf = versionOf;
        this.versions = versions;
        this.contents = contents;
        try (View view = versions.writerView()) {
            view.rows(SystemTable.LEGACY_RESULTS, Bytes.EMPTY, row -> {
                results.put(LegacyResult.of(row.row()).index(), row.id());
                return true;
            });
        }
    }

    /// Applies a put or a delete, unless it repeats an idempotency key.
    ///
    /// @return the new revision
    public long write(Entry e, LegacyWrite write, long revision) {
        Bytes idempotencyKey = write.idempotencyKey();
        if (idempotencyKey != null && LegacyResult.find(versions, idempotencyKey) != null) {
            return revision;
        }
        VersionMetadata before = versions.newest(write.key());
        long modRevision = before == null ? 0 : before.modRevision();
        boolean succeeds = write.ifRevision() < 0 || write.ifRevision() == modRevision;
        long after = succeeds && (write.value() != null || before != null) ? revision + 1 : revision;
        if (after > revision) {
            contents.replace(before, version(write, before, after));
        }
        if (idempotencyKey != null) {
            long found = succeeds ? Long.signum(modRevision) : modRevision;
            remember(idempotencyKey, new LegacyResult(write.fingerprint(), e.index(), e.term(), after, succeeds, found));
        }
        return after;
    }

    private KeyVersion version(LegacyWrite write, @Nullable VersionMetadata before, long revision) {
        Bytes value = write.value();
        if (value == null) {
            return KeyVersion.tombstone(write.key(), revision, 0);
        }
        return versionOf.apply(before == null
                ? new KeyValue(write.key(), value, revision, revision, 1, 0)
                : new KeyValue(write.key(), value, before.createRevision(), revision, before.version() + 1, 0));
    }

    private void remember(Bytes idempotencyKey, LegacyResult result) {
        contents.set(SystemTable.LEGACY_RESULTS, idempotencyKey, result.row());
        results.put(result.index(), idempotencyKey);
        if (results.size() > RESULTS_MAX) {
            contents.set(SystemTable.LEGACY_RESULTS, results.pollFirstEntry().getValue(), null);
        }
    }
}
