package dev.raftd.server.store.kv;

import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.ValueFiles;
import dev.raftd.server.store.mvcc.Versions;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The revisions of a store's keys, their leases and their compaction. It carries out changes that its callers have checked. Confined to
/// the raft loop.
final class Keyspace {
    /// Number of old versions that a running compaction drops for each new version.
    private static final int COMPACTION_FACTOR = 4;
    /// When compaction is paced, a large version counts as several versions of this size.
    private static final int BYTES_PER_CHANGE = 256;
    /// Keeps a slice of the compaction short, even after many keys were deleted at once.
    private static final int CHANGES_PER_SLICE_MAX = 10_000;

    private final Versions versions;
    private final Contents contents;
    private final LongConsumer beforeCompaction;
    private long revision;
    private long compacted;
    private long leaseCount;
    private StoreObserver observer = StoreObserver.NONE;
    private EntryValues values = new EntryValues(ValueFiles.NONE);
    /// Number of new versions that [#compactAfterWrites] has not accounted for yet.
    private long unaccountedChanges;
    /// How much all commands since the start have grown the current keys.
    private long grownBytes;

    /// @param beforeCompaction gets the revision of each compaction, while the versions below it can still be read
    Keyspace(Versions versions, Contents contents, Position position, long leaseCount, LongConsumer beforeCompaction) {
        this.versions = versions;
        this.contents = contents;
        this.leaseCount = leaseCount;
        this.beforeCompaction = beforeCompaction;
        revision = position.revision();
        compacted = position.compacted();
    }

    long revision() {
        return revision;
    }

    long compacted() {
        return compacted;
    }

    long leaseCount() {
        return leaseCount;
    }

    long grownBytes() {
        return grownBytes;
    }

    StoreObserver observer() {
        return observer;
    }

    EntryValues values() {
        return values;
    }

    void observe(StoreObserver newObserver) {
        observer = newObserver;
    }

    void attach(ValueFiles files) {
        versions.attach(files);
        values = new EntryValues(files);
    }

    /// Notes a write of [FormatLevel#LEGACY], which keeps no history.
    void replayed(long newCompacted) {
        compacted = newCompacted;
        revision = Math.max(revision, compacted);
    }

    /// Adds a part of a copied revision.
    void commitCopied(long copied, List<StoreChange> changes) {
        revision = copied;
        changes.forEach(this::add);
        int deletes = (int) changes.stream().filter(change -> change.after().isTombstone()).count();
        observer.written(changes.size() - deletes, deletes);
    }

    void commit(List<StoreChange> changes) {
        if (!changes.isEmpty()) {
            revision++;
            for (StoreChange change : changes) {
                add(change);
            }
        }
    }

    private void add(StoreChange change) {
        contents.add(values.placed(change));
        LeaseTable.update(contents, change);
        grownBytes += change.grownBytes();
        unaccountedChanges += Math.max(1, change.after().size() / BYTES_PER_CHANGE);
    }

    /// Adds or replaces a lease.
    void putLease(Lease lease) {
        leaseCount += LeaseTable.get(contents, lease.id()) == null ? 1 : 0;
        LeaseTable.grant(contents, lease);
    }

    /// Replaces a lease with one that has its whole time to live.
    void restartLease(Lease lease) {
        removeLease(lease.id());
        putLease(lease);
        observer.leaseEnded(lease.id());
        observer.leaseGranted(lease);
    }

    /// Removes a lease that exists, but not its keys.
    void removeLease(long lease) {
        LeaseTable.remove(contents, lease);
        leaseCount--;
    }

    @Nullable
    StoreRefusal compactTo(long to) {
        if (to <= compacted || to > revision) {
            return to > revision ? StoreRefusal.FUTURE_REVISION : StoreRefusal.COMPACTED;
        }
        compact(to);
        return null;
    }

    /// Skips to a later revision, and compacts there.
    void advanceTo(long later) {
        compact(later);
        revision = later;
    }

    private void compact(long to) {
        beforeCompaction.accept(to);
        compacted = to;
        versions.compact(to, 0);
    }

    boolean continueCompaction(int budget) {
        return versions.compact(compacted, budget);
    }

    void compactAfterWrites() {
        int changes = (int) Math.min(unaccountedChanges, CHANGES_PER_SLICE_MAX);
        unaccountedChanges = continueCompaction(COMPACTION_FACTOR * changes) ? 0 : unaccountedChanges - changes;
    }
}
