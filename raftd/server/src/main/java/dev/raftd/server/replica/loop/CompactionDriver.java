package dev.raftd.server.replica.loop;

import dev.raftd.api.EarlyCompaction;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.StoreView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes the compactions of the store that [AutoCompaction] finds due, and continues the running one. Confined to the raft loop.
final class CompactionDriver {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionDriver.class);
    /// Number of old versions that a compaction drops per tick. It drops the old versions of a key together, so it may exceed this.
    private static final int COMPACTED_PER_TICK = 1_000;

    private final AutoCompaction compaction;
    private final LoopState state;
    private final LoopAdmission admission;
    private final LoopRequests requests;
    private final Applier applier;
    private final Counters counters;
    private boolean compacting;

    CompactionDriver(AutoCompaction compaction, LoopState state, LoopAdmission admission, LoopRequests requests, Applier applier,
            Counters counters) {
        this.compaction = compaction;
        this.state = state;
        this.admission = admission;
        this.requests = requests;
        this.applier = applier;
        this.counters = counters;
    }

    void ticked(long now) {
        compaction.ticked(now, state.view().store().revision());
        try (StoreView view = state.view().reader().get()) {
            compaction.observe(AutoCompaction.ApiServer.of(view));
        }
        applier.continueCompaction(COMPACTED_PER_TICK);
        compactIfDue();
    }

    void compactIfDue() {
        if (!state.isEstablishedLeader() || !admission.mayChangeData() || compacting || state.view().store().isCopy()) {
            return;
        }
        // until the announcement is applied, a store from stored data may look full only because its tombstones count
        if (Announcer.isBelowWrittenLevel(state.view().store())) {
            return;
        }
        compaction.leads(applier.term());
        AutoCompaction.Due due = compaction.due(state.view().store());
        if (due.revision() > 0) {
            compacting = true;
            requests.propose(new Command.Compact(due.revision()), answer -> {
                compacting = false;
                if (due.early() != null && state.view().store().position().compacted() >= due.revision()) {
                    report(due.early());
                }
            });
        }
    }

    private void report(EarlyCompaction early) {
        LOG.warn("{}; {}", early.sentence(), early.next());
        counters.earlyCompaction.set(early);
    }
}
