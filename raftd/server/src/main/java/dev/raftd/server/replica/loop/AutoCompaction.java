package dev.raftd.server.replica.loop;

import dev.raftd.api.Bytes;
import dev.raftd.api.Capacity;
import dev.raftd.api.EarlyCompaction;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import org.jspecify.annotations.Nullable;

/// Decides when the leader compacts the store, and at which revision. Confined to the raft loop.
///
/// Old versions stay until their [RetentionSchedule] expires them, even if they fill the store. Only two histories give way before puts
/// would fail: that of the default retention, which no user has asked for, and that under Kubernetes, which cannot compact a full store,
/// because it first puts a key.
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

    /// The rest of a limit takes the puts that are in the log before the compaction.
    private static final double GIVING_WAY_FILL = 0.95;
    /// A compaction that frees less than this fraction of a limit is not worth the history.
    private static final int OLD_MIN_DIVISOR = 64;

    private final ReplicaConfig.StoreLimits limits;
    private final RetentionSchedule schedule;
    private long leaderTerm;
    private volatile ApiServer apiServer = ApiServer.NONE;

    AutoCompaction(ReplicaConfig.StoreLimits limits, long tickMillis) {
        this.limits = limits;
        schedule = new RetentionSchedule(limits, tickMillis);
    }

    /// Call it before [#due].
    void leads(long term) {
        if (term != leaderTerm) {
            leaderTerm = term;
            schedule.becameLeader();
        }
    }

    /// Records the current revision. Every member does this, because any member may become the leader.
    void ticked(long tick, long revision) {
        schedule.ticked(tick, revision);
    }

    void observe(ApiServer found) {
        apiServer = found;
    }

    /// Whether old versions are compacted before they make puts fail. A copy compacts only with its source. Any thread.
    boolean givesWay(StoreState store) {
        return (limits.isDefaultRetention() || apiServer != ApiServer.NONE) && !store.isCopy();
    }

    /// Whether the store is full only until the leader's compaction is applied. Any thread.
    boolean isMakingRoom(StoreState store) {
        return filledLimit(store, 1) != null;
    }

    /// An early compaction takes the older half of the revisions, or all of them if the store is already full.
    Due due(StoreState store) {
        long revision = store.revision();
        long compacted = store.position().compacted();
        long expired = apiServer == ApiServer.COMPACTS && limits.isDefaultRetention() ? 0 : schedule.expired();
        String limit = filledLimit(store, GIVING_WAY_FILL);
        long target = isMakingRoom(store) ? revision : compacted + (revision - compacted + 1) / 2;
        if (limit != null && target > Math.max(expired, compacted)) {
            return new Due(target, new EarlyCompaction(target, limit, store.usage().oldBytes(), apiServer != ApiServer.NONE));
        }
        return expired > compacted ? new Due(expired, null) : Due.NOTHING;
    }

    /// The limit that is filled this far, if old versions that give way would relieve it.
    private @Nullable String filledLimit(StoreState store, double fillMin) {
        if (!givesWay(store)) {
            return null;
        }
        long quota = store.quotaBytes();
        if (fill(store.countedBytes(), quota) >= fillMin && store.usage().oldBytes() > quota / OLD_MIN_DIVISOR) {
            return Capacity.QUOTA;
        }
        boolean relievesIndex = store.usage().oldIndexBytes() > indexMax(store) / OLD_MIN_DIVISOR;
        return relievesIndex && fill(store.countedIndexBytes(), indexMax(store)) >= fillMin ? Capacity.INDEX : null;
    }

    private static double fill(long bytes, long limit) {
        return limit == 0 ? 0 : (double) bytes / StoreState.fullBytes(limit);
    }

    private long indexMax(StoreState store) {
        return limits.exceedsIndexLimit() ? store.indexBytesMax(limits.values().indexBytesMax()) : 0;
    }
}
