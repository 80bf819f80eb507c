package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Entry;
import org.jspecify.annotations.Nullable;

/// Observes changes to the store while an entry is applied. Called on the raft loop.
public interface StoreObserver {
    StoreObserver NONE = new StoreObserver() {
        @Override
        public void compacting(StoreView before, long revision) {
            before.close();
        }

        @Override
        public void leaseGranted(Lease lease) {}

        @Override
        public void leaseEnded(long lease) {}
    };

    /// A compaction is about to be applied.
    ///
    /// @param before   the state before the compaction; the observer must close it
    /// @param revision the revision at which the store is compacted
    void compacting(StoreView before, long revision);

    /// A write ran this many put and delete operations. The end of a lease runs one delete for each of its keys.
    default void written(int puts, int deletes) {}

    /// The login in this entry succeeded.
    default void loggedIn(Entry entry, AuthCommand.Login login) {}

    /// The entry at this index ends an expired lease, and deletes its keys.
    ///
    /// @param firstKey null if the lease has no keys
    default void leaseExpired(long index, int keys, @Nullable Bytes firstKey) {}

    void leaseGranted(Lease lease);

    void leaseEnded(long lease);
}
