package dev.raftd.server.replica.loop;

import dev.raftd.Invariant;
import dev.raftd.node.Event;
import dev.raftd.node.ReadyHandler;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Ready;
import dev.raftd.raft.SoftState;
import dev.raftd.raft.StateType;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.replica.host.WakeUpBatch;
import dev.raftd.server.replica.pending.PendingChanges;
import dev.raftd.server.replica.pending.PendingReads;
import dev.raftd.server.replica.pending.Proposals;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.members.MemberView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Handles the core's Readys.
///
/// Each Ready is handled in this order: pass work to other threads, apply committed entries, publish the new state, then answer requests. A
/// client that has received a response can therefore read its own write on this member.
///
/// Confined to the raft loop.
final class ReadyProcessor implements ReadyHandler {
    private final ReplicaParts parts;
    private final long self;
    private final RawNode raft;
    private final ReplicaParts.DiskParts storage;
    private final Counters counters;
    private final JourneyRecorder journeys;
    private final LoopParts loop;
    private final LoopState state;
    private final Applier applier;
    private final Proposals proposals;
    private final PendingReads reads;
    private final PendingChanges changes;
    private final LoopTicker ticker;
    private final Map<Long, String> bootstrapPeerUrls;

    ReadyProcessor(ReplicaParts parts, LoopParts loop, Map<Long, String> bootstrapPeerUrls) {
        this.parts = parts;
        this.loop = loop;
        this.bootstrapPeerUrls = bootstrapPeerUrls;
        self = parts.config().self().id();
        raft = parts.raft();
        storage = parts.storage();
        counters = parts.instruments().counters();
        journeys = parts.instruments().journeys();
        state = loop.state;
        applier = loop.applier;
        proposals = loop.queues.proposals();
        reads = loop.queues.reads();
        changes = loop.queues.changes();
        ticker = new LoopTicker(parts, loop);
        parts.instruments().overwritten().start(raft);
    }

    @Override
    public void ticked() {
        ticker.ticked();
    }

    @Override
    public void tick(RawNode node) {
        if (!loop.faults.holdsClock()) {
            node.tick();
        }
    }

    @Override
    public void beforeReadys() {
        loop.faults.release(state.view().store().appliedIndex(), this::applyInParts);
        loop.leases.runRequests();
        BasicStatus now = raft.basicStatus();
        long applied = state.view().store().appliedIndex();
        Invariant.check(applied >= now.applied(), "the store is at index %d, but the core has applied %d", applied, now.applied());
        loop.requests.submit(now);
    }

    @Override
    public void stepped(Event.Receive event, StepResult result) {
        if (journeys.isEnabled()) {
            journeys.stepped(event.message(), result, event.nanos(), raft.basicStatus());
        }
    }

    @Override
    public void afterStorageResponses() {
        if (journeys.isEnabled()) {
            journeys.diskStepped(raft.basicStatus());
        }
    }

    @Override
    public void refused(Message message, StepResult.Refused refused) {
        if (refused.refusal() == StepResult.Refusal.INVALID_MESSAGE) {
            parts.inbox().invalid(message, refused.reason(), raft.logState().lastIndex(), state.tick());
        }
    }

    @Override
    public List<Message> ready(Ready ready) {
        parts.instruments().readys().add(ready, parts.config().timing().clock().millis());
        journeys.appended(ready.entries());
        if (ready.softState() != null) {
            updateLeader(ready.softState());
        } else if (!ready.hardState().isEmpty() && ready.hardState().term() != state.view().term()) {
            // only the term changed: without a leader, or because the same one was re-elected between two Readys
            updateLeader(new SoftState(state.view().leader(), state.view().state()));
        }
        measureCommits(ready);
        observeLog(ready);
        for (CommitClock commitClock : loop.commitClocks) {
            commitClock.ready(raft.basicStatus(), ready.entries().isEmpty() ? 0 : ready.entries().getLast().index(), hasHeardLeader(ready));
        }
        List<Message> toApply;
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            toApply = dispatch(ready.messages());
        }
        List<Message> done = new ArrayList<>();
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            for (Message m : toApply) {
                if (!loop.faults.holds(m)) {
                    applyInParts(m.entries());
                    done.addAll(m.responses());
                }
            }
            ready.readStates().forEach(read -> reads.answered(read, state.view().store().appliedIndex()));
        }
        return done;
    }

    private boolean hasHeardLeader(Ready ready) {
        return !state.view().leads()
                && (!ready.entries().isEmpty() || ready.messages().stream().anyMatch(m -> m.type() == MessageType.MSG_HEARTBEAT_RESP));
    }

    private void observeLog(Ready ready) {
        if (!ready.snapshot().isEmpty()) {
            parts.instruments().overwritten().replacedBySnapshot();
        }
        if (!ready.entries().isEmpty()) {
            parts.instruments().overwritten().appended(ready.entries(), state.view().term(), state.view().store().appliedIndex());
            proposals.inLog(ready.entries());
            loop.backlogs.appended(ready.entries());
        }
    }

    /// Passes messages to the log writer and the transport. Returns those with entries to apply.
    private List<Message> dispatch(List<Message> messages) {
        List<Message> toApply = new ArrayList<>();
        List<Message> delayed = new ArrayList<>();
        for (Message original : messages) {
            Message m = withTermOfReader(original);
            if (m.to() == LocalNodes.APPEND_THREAD) {
                storage.writer().enqueue(m);
            } else if (m.to() == LocalNodes.APPLY_THREAD) {
                toApply.add(m);
            } else if (reportsUnsyncedTerm(m)) {
                delayed.add(m);
            } else if (!loop.admission.isWithdrawn()) {
                journeys.sent(m);
                counters.messagesSent.increment();
                parts.transport().send(PreVoteHints.add(m, state.view(), raft::term));
            }
        }
        if (!delayed.isEmpty()) {
            storage.writer().enqueueResponses(delayed);
        }
        return toApply;
    }

    /// Lets the leader count this member's own ReadIndex request as a confirmation. With three voters, it then needs no heartbeats.
    private Message withTermOfReader(Message m) {
        return m.type() == MessageType.MSG_READ_INDEX && m.from() == self ? m.toBuilder().logTerm(raft.basicStatus().term()).build() : m;
    }

    private void measureCommits(Ready ready) {
        long nowNanos = parts.instruments().loop().turnStartNanos();
        if (!ready.entries().isEmpty() && raft.basicStatus().state() == StateType.LEADER) {
            counters.commits.appended(ready.entries().getLast().index(), nowNanos);
        }
        if (!ready.hardState().isEmpty()) {
            counters.commits.committedTo(ready.hardState().commit(), nowNanos);
        }
    }

    /// Heartbeat responses are sent without waiting for the disk, except for the first ones of a term: after a crash, a member must not be
    /// in an older term than one it has reported. The core leaves this to the application.
    private boolean reportsUnsyncedTerm(Message m) {
        return m.type() == MessageType.MSG_HEARTBEAT_RESP && m.term() > storage.writer().durableTerm();
    }

    private void updateLeader(SoftState soft) {
        MemberView before = state.view();
        long term = raft.basicStatus().term();
        state.publish(before.withLeader(soft.lead(), term, soft.state()));
        if (!state.view().leads() || before.term() != term) {
            loop.leaseClock.follow();
        }
        if (before.leader() != soft.lead() || before.term() != term && soft.lead() != LocalNodes.NONE) {
            if (soft.lead() != LocalNodes.NONE) {
                counters.leaderChanges.increment();
            }
            loop.events.leaderChanged(before, state.view());
            reads.leaderChanged();
            journeys.leaderChanged();
            counters.commits.leaderChanged();
            proposals.leaderChanged();
            changes.leaderChanged();
            loop.queues.transfers().leaderChanged(soft.lead(), term);
        }
    }

    // applying

    /// Answers the writes before a compaction first, because a large result is read from the versions that the compaction drops.
    private void applyInParts(List<Entry> entries) {
        int from = 0;
        for (int i = 1; i < entries.size(); i++) {
            if (entries.get(i).type() == EntryType.NORMAL && CommandCodec.isCompaction(entries.get(i).data())) {
                apply(entries.subList(from, i));
                from = i;
            }
        }
        apply(entries.subList(from, entries.size()));
    }

    private void apply(List<Entry> entries) {
        parts.instruments().loop().applying(entries.getFirst().index());
        StoreState before = state.view().store();
        List<ApplyResult> results = applier.apply(entries);
        boolean changesMembers = entries.stream().anyMatch(e -> e.type() != EntryType.NORMAL);
        if (changesMembers) {
            // a crash must not bring back the earlier configuration, whose quorum may need a member that no longer exists
            storage.writer().enqueueSync();
        }
        // update the peers after any configuration change, even one that only changes a member's URL
        publish(changesMembers);
        state.applied();
        loop.alarms.applied(before, state.view().store());
        journeys.applied(entries);
        for (CommitClock commitClock : loop.commitClocks) {
            commitClock.applied(state.view().store());
        }
        // a configuration change can make existing acknowledgements sufficient for a quorum
        long commit = raft.basicStatus().commit();
        journeys.committedTo(commit, 0);
        long last = entries.getLast().index();
        Invariant.check(state.view().store().appliedIndex() == last && last <= commit,
                "entry %d is answered while %d is published and %d is committed", last, state.view().store().appliedIndex(), commit);
        for (int i = 0; i < results.size(); i++) {
            proposals.applied(entries.get(i), results.get(i));
            changes.applied(entries.get(i));
        }
        loop.removal.checkStore();
        storage.compactor().maybeSnapshot(state.view(), applier.term(), false);
        loop.compaction.compactIfDue();
        storage.maintenance().shrinkCache(lastUnneededIndex());
        parts.instruments().loop().applying(0);
    }

    /// The entries up to this index are applied and, if this member leads, stored by all followers that respond.
    private long lastUnneededIndex() {
        long[] index = {state.view().store().appliedIndex()};
        if (state.view().leads()) {
            raft.withProgress((id, progress) -> {
                if (parts.inbox().isActive(id, state.tick())) {
                    index[0] = Math.min(index[0], progress.match());
                }
            });
        }
        return index[0];
    }

    private void publish(boolean membersMayDiffer) {
        long before = state.view().store().appliedIndex();
        state.publish(state.view().withStore(applier.publish(), applier.conf()));
        Invariant.check(state.view().store().appliedIndex() >= before, "the store goes back from index %d to %d", before,
                state.view().store().appliedIndex());
        loop.events.applied(state.view());
        loop.outdated.report(state.view().store());
        loop.leases.startClock();
        reads.applied(state.view().store().appliedIndex());
        if (membersMayDiffer) {
            updatePeers();
        }
    }

    void updatePeers() {
        Map<Long, String> urls = peerUrls();
        parts.transport().members(urls);
        journeys.retainMembers(urls.keySet());
    }

    /// Replaces the store with a received snapshot. The core is notified afterwards, and only then returns the entries that follow.
    void installed(KvStore store, SnapshotMetadata metadata) {
        applier.install(store, metadata);
        publish(true);
        proposals.storeReplaced(store);
        changes.storeReplaced(metadata.index());
        loop.removal.checkStore();
    }

    /// A joining member must communicate with members that its own store does not contain yet.
    private Map<Long, String> peerUrls() {
        Map<Long, String> urls = new TreeMap<>(Long::compareUnsigned);
        if (!state.view().store().members().containsKey(self)) {
            urls.putAll(bootstrapPeerUrls);
        }
        state.view().store().members().forEach((id, member) -> urls.put(id, member.peerUrl()));
        return urls;
    }
}
