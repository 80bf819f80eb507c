package dev.raftd.server.replica;

import dev.raftd.server.kv.StoreState;
import java.util.ArrayDeque;

/// Decides when the leader compacts the store, and at which revision. Confined to the raft loop.
///
/// Old versions are kept for a configured time or number of revisions. If they exceed their size limit or a quarter of the quota, the older
/// half of the revisions is compacted earlier. If the store is full, all of them are. With [ReplicaConfig.FullStore#ALARM], the quota
/// causes no compaction.
final class AutoCompaction {
    private static final int SAMPLES = 10;
    /// Old versions may take 1/4 of the quota.
    private static final int OLD_SHARE_MAX = 4;
    /// A full store is compacted only if old versions take more than 1/64 of the quota.
    private static final int OLD_SHARE_MIN = 64;

    private record Sample(long tick, long revision) {}

    private final ReplicaConfig.StoreLimits history;
    private final long sampleTicks;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    AutoCompaction(ReplicaConfig.StoreLimits history, long tickMillis) {
        this.history = history;
        sampleTicks = Math.max(1, history.millis() / tickMillis / SAMPLES);
    }

    /// Records the current revision. Every member does this, because any may become the leader.
    void ticked(long tick, long revision) {
        if (history.millis() > 0 && (samples.isEmpty() || tick - samples.getLast().tick >= sampleTicks)) {
            samples.add(new Sample(tick, revision));
            if (samples.size() > SAMPLES + 1) {
                samples.removeFirst();
            }
        }
    }

    /// The revision at which to compact now, 0 for none.
    long due(StoreState store) {
        long revision = store.revision();
        long compacted = store.position().compacted();
        long quota = history.fullStore() == ReplicaConfig.FullStore.COMPACT ? store.quotaBytes() : 0;
        long old = store.usage().oldBytes();
        if (quota > 0 && store.isFull() && old > quota / OLD_SHARE_MIN) {
            return revision > compacted ? revision : 0;
        }
        boolean tooLarge = quota > 0 && old > quota / OLD_SHARE_MAX || history.oldBytesMax() > 0 && old > history.oldBytesMax();
        long target = tooLarge ? compacted + (revision - compacted + 1) / 2 : 0;
        if (history.revisions() > 0 && revision - compacted > history.revisions() + history.revisions() / SAMPLES) {
            target = Math.max(target, revision - history.revisions());
        }
        if (samples.size() > SAMPLES) {
            target = Math.max(target, samples.getFirst().revision);
        }
        return target > compacted ? target : 0;
    }
}
