package dev.raftd.server.store.kv;

import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.Visitor;
import org.jspecify.annotations.Nullable;

/// Selects changes in the history of a store: that of a member, or one that is replayed from an archive.
///
/// @param withPrevious whether to include the key's previous version in each change
public record ChangeQuery(KeyRange keys, PastChange.ChangeFilter filter, boolean withPrevious) {
    /// A place in the history. One revision can delete a million keys, so a list must be able to continue inside it.
    ///
    /// @param offset the number of versions of that revision that [StoreView#changes] has visited before this place
    public record ChangePosition(long revision, int offset) {
        /// @param revision 0 for the oldest change that the store has
        public static ChangePosition after(long revision) {
            return new ChangePosition(revision == 0 ? 0 : revision + 1, 0);
        }
    }

    /// Visits the selected versions from a place up to and including a revision, in the order in which they were written.
    ///
    /// @param visitor returns false to reject a version, which ends the scan
    /// @return the place of the rejected version; null if there is none
    public @Nullable ChangePosition scan(StoreView view, ChangePosition from, long until, Visitor<KeyVersion> visitor) {
        var scan = new Visitor<KeyVersion>() {
            long revision = from.revision;
            int offset = from.offset - 1;
            boolean isRejected;

            @Override
            public boolean visit(KeyVersion version) {
                offset = version.modRevision() == revision ? offset + 1 : 0;
                revision = version.modRevision();
                isRejected = revision <= until && filter.accepts(version.version()) && keys.contains(version.key())
                        && !visitor.visit(version);
                return revision <= until && !isRejected;
            }
        };
        view.changes(keys, from.revision, from.offset, scan);
        return scan.isRejected ? new ChangePosition(scan.revision, scan.offset) : null;
    }

    /// Reads the values of a version that [#scan] has visited.
    public PastChange change(StoreView view, KeyVersion version, @Nullable Long atMillis, @Nullable String user) {
        KeyVersion previous = withPrevious ? view.previous(version) : null;
        return new PastChange(keyValue(version), previous == null ? null : keyValue(previous), atMillis, user);
    }

    private static KeyValue keyValue(KeyVersion version) {
        return new KeyValue(version.key(), version.value(), version.createRevision(), version.modRevision(), version.version(),
                version.lease());
    }
}
