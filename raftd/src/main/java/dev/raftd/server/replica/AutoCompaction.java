package dev.raftd.server.replica;

import dev.raftd.server.kv.StoreState;
import dev.raftd.server.mvcc.Usage;

/// Decides when the leader compacts the store, and at which revision. Confined to the raft loop.
///
/// Old versions are kept until their [RetentionSchedule] expires them. If they exceed their size limit or a quarter of the quota, the older
/// half of the revisions is compacted early. If the store is full, all old versions are compacted. With [ReplicaConfig.FullStore#ALARM],
/// the quota never triggers a compaction. The limit on the index triggers compactions by the same rules, in both modes.
///
/// A mistake must not push out the versions that a revert needs, so two exceptions apply while the store has room. [RecentDeletions] do not
/// count, because they barely enlarge the store. And the quarter grows by the size of the keys, so that each can be overwritten once.
final class AutoCompaction {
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

    private final ReplicaConfig.StoreLimits limits;
    private final RetentionSchedule schedule;
    private final RecentDeletions deletions;
    private long leaderTerm;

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
            deletions.reset(store, exceedsLimits(store, 0, 0) ? store.usage().oldBytes() : 0);
        }
    }

    /// Records the current revision. Every member does this, because any member may become the leader.
    void ticked(long tick, long revision) {
        deletions.ticked(tick);
        schedule.ticked(tick, revision);
    }

    /// The revision at which to compact now, 0 for none.
    long due(StoreState store) {
        deletions.observe(store);
        long revision = store.revision();
        long compacted = store.position().compacted();
        long quota = quota(store);
        long oldBytes = store.usage().oldBytes();
        long indexMax = indexMax(store);
        long oldIndexBytes = oldIndexBytes(store.usage());
        if (quota > 0 && store.isAtQuota() && oldBytes > quota / OLD_MIN_DIVISOR
                || store.isIndexFull(indexMax) && oldIndexBytes > indexMax / OLD_MIN_DIVISOR) {
            return revision > compacted ? revision : 0;
        }
        double fill = Math.max(fill(store.usage().bytes(), store.quotaBytes()), fill(store.usage().indexBytes(), indexMax));
        boolean tooLarge = exceedsLimits(store, fill < DELETED_FILL_MAX ? deletions.bytes() : 0,
                fill < OVERWRITTEN_FILL_MAX ? OVERWRITTEN_BYTES_MAX : 0);
        long target = Math.max(schedule.expired(), tooLarge ? compacted + (revision - compacted + 1) / 2 : 0);
        return target > compacted ? target : 0;
    }

    /// @param deletedBytes  size of the old versions that do not count
    /// @param extraBytesMax how much of the live size is added to the quarters
    private boolean exceedsLimits(StoreState store, long deletedBytes, long extraBytesMax) {
        Usage usage = store.usage();
        long countedBytes = usage.oldBytes() - deletedBytes;
        if (countedBytes <= 0) {
            return false;
        }
        long oldIndexBytes = oldIndexBytes(usage);
        long countedIndexBytes = Math.round((double) countedBytes / usage.oldBytes() * oldIndexBytes);
        return (limits.oldBytesMax() > 0 && countedBytes > limits.oldBytesMax())
                || exceedsQuarter(countedBytes - Math.min(extraBytesMax, usage.liveBytes()), quota(store))
                || exceedsQuarter(countedIndexBytes - Math.min(extraBytesMax, usage.indexBytes() - oldIndexBytes), indexMax(store));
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

    /// Estimates the memory of the old versions. It is exact if all values are in the heap.
    private static long oldIndexBytes(Usage usage) {
        return usage.diskBytes() == 0
                ? usage.oldBytes()
                : Math.min(usage.oldBytes(), usage.indexBytes() / usage.versions() * (usage.versions() - usage.keys()));
    }
}
