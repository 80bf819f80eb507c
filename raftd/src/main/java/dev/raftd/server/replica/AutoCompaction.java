package dev.raftd.server.replica;

import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.mvcc.Usage;
import org.jspecify.annotations.Nullable;

/// Decides when the leader compacts the store, and at which revision. Confined to the raft loop.
///
/// Old versions are kept until their [RetentionSchedule] expires them. If they exceed their size limit or a quarter of the quota, the older
/// half of the revisions is compacted early. If the store is full, all old versions are compacted. With [ReplicaConfig.FullStore#ALARM],
/// the quota never triggers a compaction. The limit on the index triggers compactions by the same rules, in both modes.
///
/// A mistake must not push out the versions that a revert needs, so two exceptions apply while the store has room. [RecentDeletions] do not
/// count, because they barely enlarge the store. And the quarter grows by the size of the keys, so that each can be overwritten once.
///
/// Kubernetes compacts by itself, and relies on five minutes of history. Its old versions may therefore fill the store almost completely.
final class AutoCompaction {
    /// What the store's keys say about a Kubernetes API server.
    enum ApiServer {
        NONE,
        /// It first compacts five minutes after its start.
        STARTED,
        COMPACTS;

        private static final Bytes FIRST_NAMESPACE = Bytes.utf8("/registry/namespaces/kube-system");
        private static final Bytes COMPACTED_REVISION = Bytes.utf8("compact_rev_key");

        static ApiServer of(StoreView store) {
            if (store.version(COMPACTED_REVISION, store.revision()) != null) {
                return COMPACTS;
            }
            return store.version(FIRST_NAMESPACE, store.revision()) == null ? NONE : STARTED;
        }
    }

    /// @param revision 0 if no compaction is due
    /// @param early    null if only expired revisions are compacted
    record Due(long revision, @Nullable EarlyCompaction early) {
        private static final Due NOTHING = new Due(0, null);
    }

    private static final int SAMPLES = 10;
    /// Old versions may take up to 1/4 of the quota.
    private static final int OLD_MAX_DIVISOR = 4;
    /// A full store is compacted only if old versions take more than 1/64 of the quota.
    private static final int OLD_MIN_DIVISOR = 64;
    /// How long deleted keys are spared if the history has no time limit.
    private static final long DELETED_MILLIS = 600_000;
    /// Deleted keys are spared until the store is this full, which is just before `why` starts to warn.
    private static final double DELETED_FILL_MAX = 0.9;
    /// Steady overwrites reach their bounds again and again, so these leave more room for bursts.
    private static final double OVERWRITTEN_FILL_MAX = 0.8;
    private static final long OVERWRITTEN_BYTES_MAX = 64 << 20;
    /// Tombstones may take the index this far into the spare store: enough to delete all keys of a store that spares them.
    private static final double TOMBSTONES_FILL_MAX = 2 * DELETED_FILL_MAX;
    /// A member that loads a snapshot holds two indexes.
    private static final double TRANSFERRED_FILL_MAX = 1.25;

    private final ReplicaConfig.StoreLimits limits;
    private final RetentionSchedule schedule;
    private final RecentDeletions deletions;
    private long leaderTerm;
    private ApiServer apiServer = ApiServer.NONE;
    private boolean sendsSnapshot;

    AutoCompaction(ReplicaConfig.StoreLimits limits, long tickMillis) {
        this.limits = limits;
        schedule = new RetentionSchedule(limits, tickMillis);
        long periodTicks = Math.max(1, (limits.millis() > 0 ? limits.millis() : DELETED_MILLIS) / tickMillis / SAMPLES);
        deletions = new RecentDeletions(periodTicks, SAMPLES + 2);
    }

    /// Call it before [#due], once the leader has applied an entry of its term. A new leader may not have seen the deletions, but only an
    /// exception explains old versions above the limits.
    void leads(long term, StoreState store) {
        if (term != leaderTerm) {
            leaderTerm = term;
            schedule.becameLeader();
            deletions.reset(store, exceededShare(store, 0, 0) != null ? store.usage().oldBytes() : 0);
        }
    }

    /// Records the current revision. Every member does this, because any member may become the leader.
    void ticked(long tick, long revision) {
        deletions.ticked(tick);
        schedule.ticked(tick, revision);
    }

    /// @param sending whether another member is receiving a snapshot
    void observe(ApiServer found, boolean sending) {
        apiServer = found;
        sendsSnapshot = sending;
    }

    Due due(StoreState store) {
        deletions.observe(store);
        long revision = store.revision();
        long compacted = store.position().compacted();
        boolean isDefaultRetention = limits.oldBytesMax() > 0;
        long expired = apiServer == ApiServer.COMPACTS && isDefaultRetention ? 0 : schedule.expired();
        String full = filledLimit(store, 1);
        String limit = full != null ? full : pressingLimit(store);
        long target = full != null ? revision : compacted + (revision - compacted + 1) / 2;
        if (limit != null && target > Math.max(expired, compacted)) {
            return new Due(target, new EarlyCompaction(target, limit, store.usage().oldBytes(), apiServer != ApiServer.NONE));
        }
        return expired > compacted ? new Due(expired, null) : Due.NOTHING;
    }

    /// Whether deleting all keys would bring the store close to a limit, if the tombstones counted.
    boolean needsFreeTombstones(StoreState store) {
        Usage usage = store.usage();
        // a tombstone is at most as large as its key's part of the index
        long addedBytes = usage.indexBytes() - usage.oldIndexBytes();
        long allBytes = addedBytes + usage.tombstoneBytes();
        return tombstonesFill(allBytes, usage.bytes() + addedBytes, quota(store))
                || tombstonesFill(allBytes, usage.indexBytes() + addedBytes, indexMax(store));
    }

    private static boolean tombstonesFill(long tombstoneBytes, long totalBytes, long limit) {
        return fill(totalBytes, limit) >= DELETED_FILL_MAX && fill(tombstoneBytes, limit) >= DELETED_FILL_MAX - OVERWRITTEN_FILL_MAX;
    }

    /// The limit that is filled this far, if a compaction would relieve it.
    private @Nullable String filledLimit(StoreState store, double fillMin) {
        if (fill(store.countedBytes(), quota(store)) >= fillMin && store.usage().oldBytes() > quota(store) / OLD_MIN_DIVISOR) {
            return Capacity.QUOTA;
        }
        boolean relievesIndex = store.usage().oldIndexBytes() > indexMax(store) / OLD_MIN_DIVISOR;
        return relievesIndex && fill(store.countedIndexBytes(), indexMax(store)) >= fillMin ? Capacity.INDEX : null;
    }

    /// The limit for which a store that is not full must lose some of its history.
    private @Nullable String pressingLimit(StoreState store) {
        long heapMax = store.indexBytesMax(limits.values().indexBytesMax());
        if (heapMax > 0 && store.usage().tombstoneBytes() > heapMax / OLD_MIN_DIVISOR
                && store.usage().indexBytes() > heapMax * (sendsSnapshot ? TRANSFERRED_FILL_MAX : TOMBSTONES_FILL_MAX)) {
            return Capacity.INDEX;
        }
        if (apiServer != ApiServer.NONE) {
            return filledLimit(store, DELETED_FILL_MAX);
        }
        double fill = Math.max(fill(store.countedBytes(), store.quotaBytes()), fill(store.countedIndexBytes(), indexMax(store)));
        return exceededShare(store, fill < DELETED_FILL_MAX ? deletions.bytes() : 0,
                fill < OVERWRITTEN_FILL_MAX ? OVERWRITTEN_BYTES_MAX : 0);
    }

    /// The limit of which old versions take more than their share.
    ///
    /// @param deletedBytes  size of the old versions that do not count
    /// @param extraBytesMax how much of the live size is added to the quarters
    private @Nullable String exceededShare(StoreState store, long deletedBytes, long extraBytesMax) {
        Usage usage = store.usage();
        long countedBytes = usage.oldBytes() - deletedBytes;
        if (countedBytes <= 0) {
            return null;
        }
        if (exceedsQuarter(countedBytes - Math.min(extraBytesMax, usage.liveBytes()), quota(store))) {
            return Capacity.QUOTA;
        }
        long oldIndexBytes = usage.oldIndexBytes();
        long countedIndexBytes = Math.round((double) countedBytes / usage.oldBytes() * oldIndexBytes);
        if (exceedsQuarter(countedIndexBytes - Math.min(extraBytesMax, usage.indexBytes() - oldIndexBytes), indexMax(store))) {
            return Capacity.INDEX;
        }
        return limits.oldBytesMax() > 0 && countedBytes > limits.oldBytesMax() ? EarlyCompaction.DEFAULT_SIZE : null;
    }

    private static boolean exceedsQuarter(long bytes, long limit) {
        return limit > 0 && bytes > limit / OLD_MAX_DIVISOR;
    }

    private static double fill(long bytes, long limit) {
        return limit == 0 ? 0 : (double) bytes / StoreState.fullBytes(limit);
    }

    private long quota(StoreState store) {
        return limits.raisesAlarm(store) ? 0 : store.quotaBytes();
    }

    private long indexMax(StoreState store) {
        return limits.exceedsIndexLimit() ? store.indexBytesMax(limits.values().indexBytesMax()) : 0;
    }
}
