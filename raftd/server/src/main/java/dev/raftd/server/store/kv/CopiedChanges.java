package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.VersionMetadata;
import dev.raftd.server.store.mvcc.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Turns consecutive parts of a copied revision into changes of a view. One revision can change a key several times. It can also delete
/// all keys, so this class keeps no copy of a key that is only deleted, and no values.
final class CopiedChanges {
    private final View view;
    /// The view's versions that earlier events have deleted or replaced.
    private final Set<KeyVersion> replaced = new TreeSet<>(
            Comparator.comparingLong(KeyVersion::modRevision).thenComparingInt(KeyVersion::sub).thenComparing(KeyVersion::key));
    /// What earlier events have put and not deleted again. Those of earlier parts have no value.
    private final Map<Bytes, KeyVersion> puts = new TreeMap<>();

    CopiedChanges(View view) {
        this.view = view;
    }

    /// Null if an event does not follow from the key's previous version. Only the result of the first call may be committed.
    @Nullable
    List<StoreChange> of(FollowCommand.CopyEvents part) {
        List<StoreChange> changes = new ArrayList<>(part.events().size());
        for (KeyValue event : part.events()) {
            KeyVersion before = take(event.key());
            if (!follows(event, before, part.revision())) {
                return null;
            }
            KeyVersion after = version(event, part.revision(), part.offset() + changes.size());
            changes.add(new StoreChange(before, after, event.value()));
            if (!after.isTombstone()) {
                puts.put(event.key(), after);
            }
        }
        if (!part.isLast()) {
            part.events()
                    .forEach(event -> puts.computeIfPresent(event.key(), (key, put) -> KeyVersion.put(key, Bytes.EMPTY, put.metadata())));
        }
        return changes;
    }

    /// Returns the key's current version, which then counts as deleted.
    private @Nullable KeyVersion take(Bytes key) {
        KeyVersion stored = view.get(key, View.NEWEST);
        return stored != null && !stored.isTombstone() && replaced.add(stored) ? stored : puts.remove(key);
    }

    private static boolean follows(KeyValue event, @Nullable KeyVersion before, long revision) {
        if (before == null) {
            return event.version() == 1 && event.createRevision() == revision;
        }
        return event.version() == 0 || (event.version() == before.version() + 1 && event.createRevision() == before.createRevision());
    }

    private static KeyVersion version(KeyValue event, long revision, int sub) {
        return event.version() == 0
                ? KeyVersion.tombstone(event.key(), revision, sub)
                : KeyVersion.put(event.key(), event.value(),
                        new VersionMetadata(revision, sub, event.createRevision(), event.version(), event.lease(), StateHash.of(event)));
    }
}
