package dev.raftd.server.replica;

import dev.raftd.api.EarlyCompaction;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.condition.MemberCondition.StoreFull;
import dev.raftd.condition.MemberCondition.StoreFull.Reason;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes the commands that keep the store up to date, and reports a store that rejects writes or is outdated. Confined to the raft
/// loop, unless a method says otherwise.
final class StoreUpkeep {
    private static final Logger LOG = LoggerFactory.getLogger(StoreUpkeep.class);
    /// Number of old versions that a compaction drops per tick. It drops the old versions of a key together, so it may exceed this.
    private static final int COMPACTED_PER_TICK = 1_000;

    /// A member announces the limit on its index once the index has reached this fraction of it, so that a small store needs no entry for it.
    private static final int ANNOUNCED_INDEX_DIVISOR = 16;

    private final ReadyProcessor processor;
    private final ReadyProcessor.ReplicaParts parts;
    private final ReplicaConfig config;
    private final long self;
    private final Applier applier;
    private final AutoCompaction compaction;
    private final long startCommit;
    private boolean announcing;
    private boolean compacting;
    private volatile boolean hasLed;
    private volatile List<LostChanges> unstoredLosses = List.of();

    StoreUpkeep(ReadyProcessor processor, ReadyProcessor.ReplicaParts parts, Applier applier) {
        this.processor = processor;
        this.parts = parts;
        this.applier = applier;
        config = parts.config();
        self = config.self().id();
        startCommit = parts.raft().logState().committed();
        compaction = new AutoCompaction(config.history(), config.timing().tickMillis());
    }

    void ticked(long now) {
        StoreState store = processor.view().store();
        compaction.ticked(now, store.revision());
        try (StoreView view = processor.view().reader().get()) {
            compaction.observe(AutoCompaction.ApiServer.of(view));
        }
        applier.continueCompaction(COMPACTED_PER_TICK);
        compactIfDue();
        reportAlarms(store);
        reportOutdated(store);
    }

    /// See [AutoCompaction#givesWay]. Any thread.
    boolean historyGivesWay(StoreState store) {
        return compaction.givesWay(store);
    }

    /// See [AutoCompaction#isMakingRoom]. Any thread.
    boolean isMakingRoom(StoreState store) {
        return compaction.isMakingRoom(store);
    }

    /// Call it after entries were applied, and before their clients get an answer.
    void applied(StoreState before, StoreState after) {
        if (!hasLed && processor.view().leads() && applier.term() == processor.view().term()) {
            hasLed = true;
        }
        if (before.spaceAlarm() != after.spaceAlarm() || before.corruptAlarm() || after.corruptAlarm()
                || before.appliedIndex() < startCommit) {
            reportAlarms(after);
        }
    }

    /// Whether the store has reached an entry that this process appended as the leader. Any thread.
    boolean hasLed() {
        return hasLed;
    }

    private void reportAlarms(StoreState store) {
        // the replay at a start passes through alarms that were cleared long ago
        if (store.appliedIndex() < startCommit) {
            return;
        }
        Conditions conditions = parts.instruments().conditions();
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

    /// Reports the losses that this member has found as the leader, but that the store does not know yet. Any thread.
    void foundLosses(List<LostChanges> losses) {
        unstoredLosses = losses;
    }

    /// Whether only this leader knows of a rollback, because it cannot continue the archive. Any thread.
    boolean hasUnstoredLoss() {
        return processor.view().store().lacks(unstoredLosses) != null;
    }

    /// Call it before reads of a new state are answered.
    void reportOutdated(StoreState store) {
        if (store.appliedIndex() < startCommit) {
            return;
        }
        LostChanges loss = store.lacks(store.ancestry().losses());
        loss = loss == null ? store.lacks(unstoredLosses) : loss;
        FollowState follow = store.follow();
        boolean hasStopped = follow != null && follow.phase() == FollowState.Phase.STOPPED;
        setCondition(Effects.ROLLED_BACK, loss == null ? null : new MemberCondition.RolledBack(Identity.hex(loss.timeline())));
        setCondition(Effects.COPY_STOPPED, hasStopped ? new MemberCondition.CopyStopped(store.revision()) : null);
    }

    private void setCondition(Effects row, @Nullable MemberCondition condition) {
        Conditions conditions = parts.instruments().conditions();
        if (condition != null) {
            conditions.raise(condition);
        } else if (conditions.has(row)) {
            conditions.clear(row);
        }
    }

    private boolean isFencedByCopy(StoreState store) {
        try (StoreView view = processor.view().reader().get()) {
            return view.alarms().stream().anyMatch(alarm -> alarm.cause() == StoreAlarm.AlarmCause.CORRUPT
                    && StoreAlarm.isFence(alarm.member(), id -> store.members().containsKey(id) || store.wasRemoved(id)));
        }
    }

    private long indexBytesMax(StoreState store) {
        return store.indexBytesMax(config.history().values().indexBytesMax());
    }

    /// The limit on the index that this member announces; 0 for none.
    private long announcedIndexLimit(StoreState store) {
        long limit = config.history().values().indexBytesMax();
        boolean matters = store.membership().indexLimits().containsKey(self)
                || store.usage().indexBytes() >= limit / ANNOUNCED_INDEX_DIVISOR;
        return matters ? limit : 0;
    }

    void compactIfDue() {
        if (!processor.view().leads() || applier.term() != processor.view().term() || !processor.mayChangeData() || compacting
                || processor.view().store().isCopy()) {
            return;
        }
        // until the announcement is applied, a store from stored data may look full only because its tombstones count
        if (isBelowWrittenLevel(processor.view().store())) {
            return;
        }
        compaction.leads(applier.term());
        AutoCompaction.Due due = compaction.due(processor.view().store());
        if (due.revision() > 0) {
            compacting = true;
            processor.propose(new Command.Compact(due.revision()), answer -> {
                compacting = false;
                if (due.early() != null && processor.view().store().position().compacted() >= due.revision()) {
                    report(due.early());
                }
            });
        }
    }

    private void report(EarlyCompaction early) {
        LOG.warn("{}; {}", early.sentence(), early.next());
        parts.instruments().counters().earlyCompaction.set(early);
    }

    private static boolean isBelowWrittenLevel(StoreState store) {
        return store.level() < FormatLevel.WRITTEN_MIN;
    }

    /// Announces this member's name, client URLs and storage limits, unless the store already contains them. Like any command, an
    /// announcement also raises the format level, which a store that looks full cannot expect from a client.
    void announce() {
        // a leader does not know the members before it has applied an entry of its own term
        if (processor.view().leads() && applier.term() != processor.view().term()) {
            return;
        }
        StoreState store = processor.view().store();
        String urls = config.clientUrls();
        MemberInfo me = store.members().get(self);
        long quota = config.history().quotaBytes();
        String name = config.self().name();
        long indexLimit = announcedIndexLimit(store);
        boolean isUpToDate = me == null || (indexLimit == store.membership().indexLimits().getOrDefault(self, 0L)
                && urls.equals(me.clientUrls()) && quota == me.quotaBytes() && name.equals(me.name()) && !isBelowWrittenLevel(store));
        if (!isUpToDate && !announcing && processor.isOpen() && processor.view().leader() != 0) {
            announcing = true;
            processor.propose(new Command.Announce(self, name, urls, quota, indexLimit), answer -> announcing = false);
        }
    }
}
