package dev.raftd.server.replica.loop;

import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.condition.MemberCondition.StoreFull;
import dev.raftd.condition.MemberCondition.StoreFull.Reason;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;

/// Keeps the conditions up to date that show a full or fenced store. Confined to the raft loop.
final class StoreAlarmReport {
    private final ReplicaConfig config;
    private final Conditions conditions;
    private final LoopState state;
    private final AutoCompaction compaction;
    private final long startCommit;

    StoreAlarmReport(ReplicaParts parts, LoopState state, AutoCompaction compaction) {
        config = parts.config();
        conditions = parts.instruments().conditions();
        startCommit = parts.raft().logState().committed();
        this.state = state;
        this.compaction = compaction;
    }

    /// Call it after entries were applied, and before their clients get an answer.
    void applied(StoreState before, StoreState after) {
        if (before.spaceAlarm() != after.spaceAlarm() || before.corruptAlarm() || after.corruptAlarm()
                || before.appliedIndex() < startCommit) {
            report(after);
        }
    }

    void report(StoreState store) {
        // the replay at a start passes through alarms that were cleared long ago
        if (store.appliedIndex() < startCommit) {
            return;
        }
        if (store.corruptAlarm()) {
            conditions.raise(new MemberCondition.Fenced(isFencedByCopy(store)));
        } else {
            conditions.clear(Effects.FENCED);
        }
        if (store.spaceAlarm()) {
            Reason reason = 2 * store.countedBytes() < store.quotaBytes() ? Reason.ALARM_WITH_ROOM : Reason.ALARM;
            conditions
                    .raise(new StoreFull(store.corruptAlarm() ? Reason.ALARM_AND_FENCE : reason, store.countedBytes(), store.quotaBytes()));
        } else if (compaction.isMakingRoom(store)) {
            conditions.clear(Effects.STORE_FULL);
        } else if (store.isIndexFull(indexBytesMax(store))) {
            conditions.raise(new StoreFull(Reason.INDEX, store.countedIndexBytes(), indexBytesMax(store)));
        } else if (!config.history().raisesAlarm() && store.isAtQuota()) {
            conditions.raise(new StoreFull(Reason.QUOTA, store.countedBytes(), store.quotaBytes()));
        } else {
            conditions.clear(Effects.STORE_FULL);
        }
    }

    private boolean isFencedByCopy(StoreState store) {
        try (StoreView view = state.view().reader().get()) {
            return view.alarms().stream().anyMatch(alarm -> alarm.cause() == StoreAlarm.AlarmCause.CORRUPT
                    && StoreAlarm.isFence(alarm.member(), id -> store.members().containsKey(id) || store.wasRemoved(id)));
        }
    }

    private long indexBytesMax(StoreState store) {
        return store.indexBytesMax(config.history().values().indexBytesMax());
    }
}
