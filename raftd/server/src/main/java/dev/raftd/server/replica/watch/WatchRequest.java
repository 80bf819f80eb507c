package dev.raftd.server.replica.watch;

import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeyVersion;
import org.jspecify.annotations.Nullable;

/// What to watch.
///
/// @param fromRevision first revision to report, 0 for changes from now on
/// @param previous     whether events include the key-value before the change
public record WatchRequest(KeyRange keys, long fromRevision, boolean previous, boolean puts, boolean deletes) {
    public WatchRequest {
        if (fromRevision < 0) {
            throw new IllegalArgumentException("the revision must not be negative, but is " + fromRevision);
        }
    }

    /// Puts and deletes, without previous values.
    public WatchRequest(KeyRange keys, long fromRevision) {
        this(keys, fromRevision, false, true, true);
    }

    /// The event for a change of a watched key; null if the filters exclude it.
    @Nullable
    WatchEvent event(StoreView view, KeyVersion version) {
        if (!(version.isTombstone() ? deletes : puts)) {
            return null;
        }
        return new WatchEvent(version, previous ? view.previous(version) : null);
    }
}
