package dev.raftd.server.protocol.etcd;

import dev.raftd.server.store.kv.StoreView;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The hash of the last compacted revision, computed from the state before the compaction. As in etcd, `HashKV` returns it for this
/// revision, so that a client gets the same hash before and after a compaction.
///
/// The hash is computed on request, because a starting member may replay thousands of compactions within a second.
///
/// If the store is larger than [#STORE_BYTES_MAX], its earlier state is not kept, because the old versions would take too much memory.
/// `HashKV` then hashes the remaining versions. All members have stores of the same size and make the same choice, so their hashes stay
/// comparable.
final class CompactionHash {
    static final long STORE_BYTES_MAX = 16 << 20;

    /// @param compactRevision the revision of the previous compaction, 0 for none
    record RevisionHash(int hash, long revision, long compactRevision) {}

    /// @param before the state before the compaction
    private record StoreCompaction(StoreView before, long revision) {}

    /// Holds the last compaction until its hash is first requested; otherwise null.
    private final AtomicReference<@Nullable StoreCompaction> pending = new AtomicReference<>();
    private volatile @Nullable RevisionHash computed;
    private long pendingAtLastCall;

    /// Called before a compaction, on the raft loop.
    ///
    /// @param before the state before the compaction; this class closes it
    void compacting(StoreView before, long revision) {
        boolean isSmall = before.usage().bytes() <= STORE_BYTES_MAX;
        StoreCompaction replaced = pending.getAndSet(isSmall ? new StoreCompaction(before, revision) : null);
        if (replaced != null) {
            replaced.before.close();
        }
        if (!isSmall) {
            before.close();
        }
    }

    /// Computes a hash that was pending at the previous call, too, because its view keeps all files with values open. Must be called at
    /// regular intervals.
    synchronized void settle() {
        StoreCompaction compaction = pending.get();
        long revision = compaction == null ? 0 : compaction.revision;
        if (compaction != null && revision == pendingAtLastCall && compaction.before.hasValuesOnDisk()) {
            at(revision);
        }
        pendingAtLastCall = revision;
    }

    /// The hash of the last compacted revision, null for any other revision.
    synchronized @Nullable RevisionHash at(long revision) {
        StoreCompaction compaction = pending.get();
        if (compaction != null && compaction.revision == revision && pending.compareAndSet(compaction, null)) {
            try (StoreView before = compaction.before) {
                computed = new RevisionHash(HashKv.ofCompaction(before, revision), revision, before.compactedRevision());
            }
        }
        RevisionHash hash = computed;
        return hash == null || hash.revision != revision ? null : hash;
    }
}
