package dev.raftd.server.replica.loop;

import dev.raftd.Invariant;
import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.kv.StoreState;

/// Runs the periodic work of the raft loop's parts, in a fixed order. Confined to the loop.
final class LoopTicker {
    private final long self;
    private final long tickMillis;
    private final Conditions conditions;
    private final Inbox inbox;
    private final ReplicaParts.DiskParts storage;
    private final LoopParts loop;
    private final LoopState state;

    LoopTicker(ReplicaParts parts, LoopParts loop) {
        self = parts.config().self().id();
        tickMillis = parts.config().timing().tickMillis();
        conditions = parts.instruments().conditions();
        inbox = parts.inbox();
        storage = parts.storage();
        this.loop = loop;
        state = loop.state;
    }

    void ticked() {
        long now = state.advance();
        Invariant.check(!loop.admission.isOpen() || !state.view().store().wasRemoved(self), "a removed member serves requests");
        expireRequests(now);
        if (!conditions.any(Effects::isWithdrawn)) {
            storage.compactor().ticked(tickMillis, state.view(), state.appliedTerm());
            storage.compactor().maybeWriteIndex(storage.index(), state.view(), state.appliedTerm());
        }
        loop.faults.ticked();
        storage.writer().ticked();
        loop.disk.ticked();
        loop.handover.ticked(loop.checks);
        if (!conditions.any(Effects::isWithdrawn)) {
            storage.maintenance().ticked(tickMillis);
        }
        inbox.ticked(now, state.view().store()::wasRemoved);
        maintainStore(now);
        loop.promotions.ticked(now);
        loop.removal.ticked(now);
        if (storage.log().takeSnapshotRequest()) {
            storage.compactor().maybeSnapshot(state.view(), state.appliedTerm(), true);
        }
    }

    private void expireRequests(long now) {
        LoopRequests.Queues queues = loop.queues;
        queues.proposals().ticked(now, state.view().leader());
        queues.reads().ticked(now, state.view().leader());
        if (conditions.has(Effects.DISK_FULL)) {
            queues.reads().cannotCatchUp(Failure.notApplied(ErrorCode.NO_SPACE,
                    "the disk of " + MemberIds.member(self) + " is full, so it cannot store the entries that the read depends on"));
        }
        loop.archiveWait.ticked(state.view().leads() && loop.admission.isOpen());
        queues.changes().ticked(now);
        queues.transfers().ticked(now);
        storage.backups().ticked(state.view(), state.appliedTerm(), now);
    }

    private void maintainStore(long now) {
        StoreState store = state.view().store();
        loop.levels.applied(store);
        loop.announcer.announce();
        loop.leases.expire();
        loop.compaction.ticked(now);
        loop.alarms.report(store);
        loop.outdated.report(store);
    }
}
