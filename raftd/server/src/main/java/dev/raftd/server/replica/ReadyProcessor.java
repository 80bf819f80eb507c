package dev.raftd.server.replica;

import dev.raftd.Invariant;
import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Limit;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.node.Event;
import dev.raftd.node.ReadyHandler;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.Logger;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Ready;
import dev.raftd.raft.SoftState;
import dev.raftd.raft.StateType;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.inspect.Instruments;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.replica.lease.LeaseClock;
import dev.raftd.server.replica.membership.ChangeRules;
import dev.raftd.server.replica.membership.Promotions;
import dev.raftd.server.replica.membership.RemovalShutdown;
import dev.raftd.server.replica.statecheck.HashRing;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.members.MemberView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The raft loop's part of a replica: handles Readys, applies entries, handles timeouts, and owns the pending requests.
///
/// Each Ready is handled in this order: pass work to other threads, apply committed entries, publish the new state, then answer requests. A
/// client that has received a response can therefore read its own write on this member.
///
/// Confined to the raft loop, except for [#view] and [#tick].
final class ReadyProcessor implements ReadyHandler {
    /// The leader's mailbox takes this much from each of four followers.
    private static final long PROPOSED_BYTES_MAX = 15 << 20;
    /// The components of a replica, all of which exist before the first Ready.
    ///
    /// @param removed called once, when this member was removed and the remaining members can work without it
    record ReplicaParts(ReplicaConfig config, RawNode raft, DiskParts storage, Transport transport, Inbox inbox, Instruments instruments,
            FatalHandler fatal, Runnable removed, ReplicaListeners listeners) {}

    /// The components that write to the disk.
    record DiskParts(SnapshotGate log, LogWriter writer, Compactor compactor, IndexWriter index, Backups backups,
            DiskMaintenance maintenance) {}

    private final ReplicaParts parts;
    private final ReplicaConfig config;
    private final long self;
    private final RawNode raft;
    private final DiskParts storage;
    private final Counters counters;
    private final JourneyRecorder journeys;
    final Proposals proposals;
    private final PendingReads reads;
    private final PendingChanges changes;
    private final PendingTransfers transfers = new PendingTransfers();
    private final LeaseClock leases;
    private final LevelNegotiation levels;
    private final LeaseKeeper leaseKeeper;
    final StoreUpkeep upkeep;
    final ArchiveWait archiveWait;
    private final Handover handover;
    private final Applier applier;
    private final ClusterEvents events;
    private final DiskStallDetector disk;
    private final PromotionDriver promotions;
    final BacklogSender backlogs;
    final InjectedFaults faults;
    private final RemovalShutdown removalShutdown;
    private final Map<Long, String> bootstrapPeerUrls;
    final Conditions conditions;
    private final List<CommitClock> commitClocks;

    private volatile MemberView view;
    private volatile long tick;

    ReadyProcessor(ReplicaParts parts, KvStore store, HashRing hashes, ConfState conf, Map<Long, String> bootstrapPeerUrls) {
        this.parts = parts;
        config = parts.config;
        self = config.self().id();
        raft = parts.raft;
        storage = parts.storage;
        conditions = parts.instruments.conditions();
        counters = parts.instruments.counters();
        journeys = parts.instruments.journeys();
        proposals = new Proposals(self, config.incarnation(), counters, journeys);
        reads = new PendingReads(self, config.incarnation(), config.timing().electionTicks(), counters, () -> view().reader().get());
        changes = new PendingChanges(raft, () -> view().members(config.self().clusterId()), journeys);

        disk = new DiskStallDetector(storage.writer);
        promotions = new PromotionDriver(this, new Promotions(config.timing().electionTicks()), config.logger());
        backlogs = new BacklogSender(raft, parts.transport::isBusy);
        faults = new InjectedFaults(raft, storage.writer, config.timing().tickMillis());
        parts.instruments.overwritten().start(raft);
        removalShutdown = new RemovalShutdown(self, config.timing().electionTicks());
        leases = new LeaseClock(new LeaseClock.Timing(config.timing().tickMillis(), config.timing().electionTicks(),
                config.features().leaseCheckpointMillis()));
        levels = new LevelNegotiation(config, parts.listeners.levelRaised());
        applier = new Applier(parts, hashes, leases, store, conf);
        commitClocks = parts.listeners.commits().stream()
                .map(listener -> new CommitClock(listener, config.timing(), raft::term, raft.basicStatus().commit())).toList();
        events = new ClusterEvents(self, raft.logState().committed(), LoggerFactory.getLogger(ClusterEvents.class)::info);
        leaseKeeper = new LeaseKeeper(this, leases);
        upkeep = new StoreUpkeep(this, parts, applier);
        archiveWait = new ArchiveWait(config.timing().tickMillis());
        handover = new Handover(this, config, raft);
        this.bootstrapPeerUrls = bootstrapPeerUrls;
        // not through the applier, whose listeners may not be complete yet
        StoreState published = store.publish();
        view = new MemberView(published, applier::view, conf, 0, raft.basicStatus().term(), StateType.FOLLOWER, Map.of());
        if (published.wasRemoved(self)) {
            removed();
        }
    }

    /// Any thread.
    AuthState auth() {
        return applier.auth();
    }

    /// Any thread.
    List<Limit> limits() {
        return applier.limits();
    }

    WatchStatus watches() {
        return applier.watches();
    }

    private void logRemoval() {
        config.logger().log(Logger.Level.WARN, MemberIds.member(self)
                + " was removed from the cluster; it rejects all requests and shuts down once a majority of the other members has applied "
                + "the removal");
    }

    MemberView view() {
        return view;
    }

    int openViews() {
        return applier.openViews();
    }

    /// Duration of the log writer's current write. Any thread.
    long stalledMillis() {
        return disk.ticks() * config.timing().tickMillis();
    }

    /// The pending client requests.
    Evidence.WaitingRequests waiting() {
        PendingReads.Stages r = reads.stages();
        return new Evidence.WaitingRequests(proposals.waiting(), proposals.heldCount(),
                new Evidence.WaitingReads(r.queued() + r.requested() + r.confirmed(), r.queued(),
                        r.requested(),
                        r.requestedTick() < 0 ? -1 : (tick - r.requestedTick()) * config.timing().tickMillis(), r.confirmed(),
                        r.lowestIndex()));
    }

    /// Ticks since startup.
    long tick() {
        return tick;
    }

    // requests, on the loop

    /// @param level the [FormatLevel] of the data
    void write(int level, byte[] data, Reply<CommandResult> reply, long receivedNanos) {
        if (!admits(reply)) {
            return;
        }
        // Only the acceptance of a rollback gets here with a new level. A member that is down must not prolong that outage; if it returns
        // with an older release, it exits.
        Failure obstacle = level <= FormatLevel.toWrite(view.store().level()) ? null : levelObstacle(level, this::isActive);
        if (obstacle != null) {
            reply.failed(obstacle);
            return;
        }
        faults.holdClock(false);
        proposals.add(data, reply, deadline(), receivedNanos);
    }

    /// Why this member may not raise the format level now; null if it may.
    ///
    /// @param mustSupport selects the members that must support the level
    @Nullable
    Failure levelObstacle(int level, Predicate<Long> mustSupport) {
        if (!leadsWithCurrentMembers()) {
            return Failure.notApplied(ErrorCode.LEADER_CHANGED, "only an established leader can raise the format level");
        }
        return changes.pending(view.store().appliedIndex()) != null
                ? LevelNegotiation.refusal(level, "a membership change is in progress")
                : levels.obstacle(level, view.store().members().keySet().stream().filter(mustSupport).toList());
    }

    void backup(Reply<Backup> reply) {
        if (servesBackups() || admits(reply)) {
            storage.backups.add(reply, view, applier.term(), tick);
        }
    }

    void read(Reply<StoreView> reply) {
        if (admits(reply)) {
            reads.add(reply, deadline());
        }
    }

    private boolean admits(Reply<?> reply) {
        Failure refusal = refusal();
        if (refusal != null) {
            reply.failed(refusal);
        }
        return refusal == null;
    }

    /// Why even the requests that have reached the loop fail; null while this member serves them.
    private @Nullable Failure refusal() {
        return ClientRequests.refusal(conditions.first(effects -> effects.refuses() && effects.service != Effects.Service.ADMITTED));
    }

    private boolean servesBackups() {
        return !conditions.any(effects -> effects.service.compareTo(Effects.Service.NOTHING) >= 0);
    }

    PendingChanges changes() {
        return changes;
    }

    LevelNegotiation levels() {
        return levels;
    }

    PendingTransfers transfers() {
        return transfers;
    }

    LeaseKeeper leases() {
        return leaseKeeper;
    }

    Handover handover() {
        return handover;
    }

    ClusterEvents events() {
        return events;
    }

    /// See [Inbox#isActive].
    boolean isActive(long member) {
        return parts.inbox.isActive(member, tick);
    }

    /// Whether this member serves requests.
    boolean isOpen() {
        return refusal() == null;
    }

    /// Whether this member may compact the store and end leases by itself.
    boolean mayChangeData() {
        return isOpen() && !archiveWait.isOn() && !conditions.has(Effects.ROLLED_BACK);
    }

    long deadline() {
        return tick + config.limits().requestTimeoutTicks();
    }

    /// Called when the disk becomes full or has space again. If it is full, a snapshot allows old segments to be deleted.
    void diskFull(boolean now) {
        if (now) {
            storage.compactor.makeRoom(view, applier.term());
        } else {
            storage.compactor.roomMade();
        }
    }

    /// Called after a condition has begun. The pending requests get the error that new ones get.
    void conditionRaised(Effects effects) {
        if (effects.handsOver()) {
            handover.transferLeadership();
        }
        Failure refusal = refusal();
        if (refusal == null) {
            return;
        }
        List<BiConsumer<ErrorCode, String>> queues = List.of(proposals::failAll, reads::failAll, changes::failAll, transfers::failAll);
        queues.forEach(failAll -> failAll.accept(refusal.code(), refusal.detail()));
        if (!servesBackups()) {
            storage.backups.failAll(refusal.code(), refusal.detail());
        }
    }

    /// A member without its directory exchanges messages only to hand over the leadership. Any thread.
    boolean isWithdrawn() {
        return conditions.any(Effects::isWithdrawn) && !view.leads();
    }

    /// Called when this member was removed from the cluster.
    void removed() {
        if (!conditions.has(Effects.REMOVED)) {
            removalShutdown.removed(tick);
            conditions.raise(new MemberCondition.Removed(view.clientUrls()));
            logRemoval();
        }
    }

    /// Called when a peer that has applied this member's removal rejects this member.
    void removalConfirmedBy(long reportedBy) {
        removalShutdown.confirmedBy(reportedBy);
        removed();
    }

    // time

    @Override
    public void ticked() {
        long now = tick + 1;
        tick = now;
        Invariant.check(!isOpen() || !view.store().wasRemoved(self), "a removed member serves requests");
        proposals.ticked(now, view.leader());
        reads.ticked(now, view.leader());
        if (conditions.has(Effects.DISK_FULL)) {
            reads.cannotCatchUp(Failure.notApplied(ErrorCode.NO_SPACE,
                    "the disk of " + MemberIds.member(self) + " is full, so it cannot store the entries that the read depends on"));
        }
        archiveWait.ticked(view.leads() && isOpen());
        changes.ticked(now);
        transfers.ticked(now);
        storage.backups.ticked(view, applier.term(), now);
        if (!conditions.any(Effects::isWithdrawn)) {
            storage.compactor.ticked(config.timing().tickMillis(), view, applier.term());
            storage.compactor.maybeWriteIndex(storage.index, view, applier.term());
        }
        faults.ticked();
        storage.writer.ticked();
        checkDisk();
        handover.avoidLeading();
        if (!conditions.any(Effects::isWithdrawn)) {
            storage.maintenance.ticked(config.timing().tickMillis());
        }
        parts.inbox.ticked(now, view.store()::wasRemoved);
        levels.applied(view.store());
        upkeep.announce();
        leaseKeeper.expire();
        upkeep.ticked(now);
        promotions.ticked(now, reasons -> view = view.withWaitReasons(reasons));
        if (conditions.has(Effects.REMOVED) && removalShutdown.isDue(view.conf(), view.store().wasRemoved(self), now)) {
            parts.removed.run();
        }
        if (storage.log.takeSnapshotRequest()) {
            storage.compactor.maybeSnapshot(view, applier.term(), true);
        }
    }

    @Override
    public void tick(RawNode node) {
        if (!faults.holdsClock()) {
            node.tick();
        }
    }

    private void checkDisk() {
        long ticks = disk.ticked();
        boolean due = ticks > 0
                ? ticks % config.timing().electionTicks() == 0
                : conditions.has(Effects.DISK_FULL) && tick % config.timing().electionTicks() == 0;
        if (due) {
            handover.transferLeadership();
        }
        if (ticks * config.timing().tickMillis() >= config.limits().stalledMillis()) {
            parts.fatal.halt(new DiskStalledException(ticks * config.timing().tickMillis()));
        }
    }

    /// The rules for evaluating a membership change now. Meaningful only on a leader.
    ChangeRules rules() {
        return new ChangeRules(view, raft, id -> parts.inbox.isActive(id, tick), config.limits().promoteLagMax(),
                changes.pending(view.store().appliedIndex()));
    }

    /// A leader does not know its predecessors' unfinished changes before it has applied an entry of its own term.
    boolean leadsWithCurrentMembers() {
        return view.leads() && isOpen() && applier.term() == view.term();
    }

    void propose(Command command, Reply<CommandResult> reply) {
        propose(command, FormatLevel.toWrite(view.store().level()), reply);
    }

    void propose(Command command, int level, Reply<CommandResult> reply) {
        ProposalOrigin origin = new ProposalOrigin(self, config.incarnation(), 0);
        proposals.add(CommandCodec.encode(new Proposal(origin, Requester.MEMBER, null, command), level), reply, deadline(), 0);
    }

    // turns

    @Override
    public void beforeReadys() {
        faults.release(view.store().appliedIndex(), this::applyInParts);
        leaseKeeper.runRequests();
        BasicStatus now = raft.basicStatus();
        Invariant.check(view.store().appliedIndex() >= now.applied(), "the store is at index %d, but the core has applied %d",
                view.store().appliedIndex(), now.applied());
        // If the core knows a new leader that no Ready has reported yet, wait for that Ready: handling it requeues the writes that
        // the previous leader may have dropped. Those must be proposed first, because the store skips writes that arrive out of order.
        if (view.leader() != 0 && now.lead() == view.leader() && now.term() == view.term()) {
            if (proposals.hasHeldWrites() && now.leadTransferee() == 0) {
                // one part stays free for the entries that a follower has applied before its leader
                long windowBytes = config.limits().flow().uncommittedBytes() / (view.store().members().size() + 1);
                proposals.propose(raft::propose, this::isUncommittedLimitReached, Math.min(windowBytes, PROPOSED_BYTES_MAX));
            }
            byte[] context = reads.nextContext(tick);
            if (context != null) {
                raft.readIndex(context);
            }
        }
    }

    /// See [Proposals#takeWindowOpened].
    boolean takeWindowOpened() {
        return proposals.takeWindowOpened();
    }

    /// Called after the core rejected a proposal. Returns whether the limit of uncommitted entries was the reason: a leader that is not
    /// transferring its leadership has no other reason to reject one.
    private boolean isUncommittedLimitReached() {
        BasicStatus status = raft.basicStatus();
        return status.state() == StateType.LEADER && status.leadTransferee() == 0;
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
            parts.inbox.invalid(message, refused.reason(), raft.logState().lastIndex(), tick);
        }
    }

    @Override
    public List<Message> ready(Ready ready) {
        parts.instruments.readys().add(ready, config.timing().clock().millis());
        journeys.appended(ready.entries());
        if (ready.softState() != null) {
            updateLeader(ready.softState());
        } else if (!ready.hardState().isEmpty() && ready.hardState().term() != view.term()) {
            // only the term changed: without a leader, or because the same one was re-elected between two Readys
            updateLeader(new SoftState(view.leader(), view.state()));
        }
        measureCommits(ready);
        observeLog(ready);
        for (CommitClock commitClock : commitClocks) {
            commitClock.ready(raft.basicStatus(), ready.entries().isEmpty() ? 0 : ready.entries().getLast().index());
        }
        List<Message> toApply;
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            toApply = dispatch(ready.messages());
        }
        List<Message> done = new ArrayList<>();
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            for (Message m : toApply) {
                if (!faults.holds(m)) {
                    applyInParts(m.entries());
                    done.addAll(m.responses());
                }
            }
            ready.readStates().forEach(state -> reads.answered(state, view.store().appliedIndex()));
        }
        return done;
    }

    private void observeLog(Ready ready) {
        if (!ready.snapshot().isEmpty()) {
            parts.instruments.overwritten().replacedBySnapshot();
        }
        if (!ready.entries().isEmpty()) {
            parts.instruments.overwritten().appended(ready.entries(), view.term(), view.store().appliedIndex());
            proposals.inLog(ready.entries());
            backlogs.appended(ready.entries());
        }
    }

    /// Passes messages to the log writer and the transport. Returns those with entries to apply.
    private List<Message> dispatch(List<Message> messages) {
        List<Message> toApply = new ArrayList<>();
        List<Message> delayed = new ArrayList<>();
        for (Message original : messages) {
            Message m = withTermOfReader(original);
            if (m.to() == LocalNodes.APPEND_THREAD) {
                storage.writer.enqueue(m);
            } else if (m.to() == LocalNodes.APPLY_THREAD) {
                toApply.add(m);
            } else if (reportsUnsyncedTerm(m)) {
                delayed.add(m);
            } else if (!isWithdrawn()) {
                journeys.sent(m);
                counters.messagesSent.increment();
                parts.transport.send(PreVoteHints.add(m, view, raft::term));
            }
        }
        if (!delayed.isEmpty()) {
            storage.writer.enqueueResponses(delayed);
        }
        return toApply;
    }

    /// Lets the leader count this member's own ReadIndex request as a confirmation. With three voters, it then needs no heartbeats.
    private Message withTermOfReader(Message m) {
        return m.type() == MessageType.MSG_READ_INDEX && m.from() == self ? m.toBuilder().logTerm(raft.basicStatus().term()).build() : m;
    }

    private void measureCommits(Ready ready) {
        long nowNanos = parts.instruments.loop().turnStartNanos();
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
        return m.type() == MessageType.MSG_HEARTBEAT_RESP && m.term() > storage.writer.durableTerm();
    }

    private void updateLeader(SoftState soft) {
        MemberView before = view;
        long term = raft.basicStatus().term();
        view = before.withLeader(soft.lead(), term, soft.state());
        if (!view.leads() || before.term() != term) {
            leases.follow();
        }
        if (before.leader() != soft.lead() || before.term() != term && soft.lead() != LocalNodes.NONE) {
            if (soft.lead() != LocalNodes.NONE) {
                counters.leaderChanges.increment();
            }
            events.leaderChanged(before, view);
            reads.leaderChanged();
            journeys.leaderChanged();
            counters.commits.leaderChanged();
            proposals.leaderChanged();
            changes.leaderChanged();
            transfers.leaderChanged(soft.lead(), term);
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
        parts.instruments.loop().applying(entries.getFirst().index());
        StoreState before = view.store();
        List<ApplyResult> results = applier.apply(entries);
        boolean changesMembers = entries.stream().anyMatch(e -> e.type() != EntryType.NORMAL);
        if (changesMembers) {
            // a crash must not bring back the earlier configuration, whose quorum may need a member that no longer exists
            storage.writer.enqueueSync();
        }
        // update the peers after any configuration change, even one that only changes a member's URL
        publish(changesMembers);
        upkeep.applied(before, view.store());
        journeys.applied(entries);
        for (CommitClock commitClock : commitClocks) {
            commitClock.applied(view.store());
        }
        // a configuration change can make existing acknowledgements sufficient for a quorum
        long commit = raft.basicStatus().commit();
        journeys.committedTo(commit, 0);
        long last = entries.getLast().index();
        Invariant.check(view.store().appliedIndex() == last && last <= commit,
                "entry %d is answered while %d is published and %d is committed", last, view.store().appliedIndex(), commit);
        for (int i = 0; i < results.size(); i++) {
            proposals.applied(entries.get(i), results.get(i));
            changes.applied(entries.get(i));
        }
        if (view.store().wasRemoved(self)) {
            removed();
        }
        storage.compactor.maybeSnapshot(view, applier.term(), false);
        upkeep.compactIfDue();
        storage.maintenance.shrinkCache(lastUnneededIndex());
        parts.instruments.loop().applying(0);
    }

    /// The entries up to this index are applied and, if this member leads, stored by all followers that respond.
    private long lastUnneededIndex() {
        long[] index = {view.store().appliedIndex()};
        if (view.leads()) {
            raft.withProgress((id, progress) -> {
                if (parts.inbox.isActive(id, tick)) {
                    index[0] = Math.min(index[0], progress.match());
                }
            });
        }
        return index[0];
    }

    private void publish(boolean membersMayDiffer) {
        long before = view.store().appliedIndex();
        view = view.withStore(applier.publish(), applier.conf());
        Invariant.check(view.store().appliedIndex() >= before, "the store goes back from index %d to %d", before,
                view.store().appliedIndex());
        events.applied(view);
        upkeep.reportOutdated(view.store());
        startLeaseClock();
        reads.applied(view.store().appliedIndex());
        if (membersMayDiffer) {
            updatePeers();
        }
    }

    void startLeaseClock() {
        // an unapplied entry of an earlier term could be the renewal that removes a lease's checkpoint; a copy's leases have no clock
        if (view.leads() && applier.term() == view.term() && leases.checkpoints() == null && !view.store().isCopy()) {
            try (StoreView store = applier.view()) {
                leases.lead(view.term(), store.leases(), store.leaseCheckpoints());
            }
        }
    }

    void updatePeers() {
        Map<Long, String> urls = peerUrls();
        parts.transport.members(urls);
        journeys.retainMembers(urls.keySet());
    }

    /// Replaces the store with a received snapshot. The core is notified afterwards, and only then returns the entries that follow.
    void installed(KvStore store, SnapshotMetadata metadata) {
        applier.install(store, metadata);
        publish(true);
        proposals.storeReplaced(store);
        changes.storeReplaced(metadata.index());
        if (view.store().wasRemoved(self)) {
            removed();
        }
    }

    /// A joining member must communicate with members that its own store does not contain yet.
    private Map<Long, String> peerUrls() {
        Map<Long, String> urls = new TreeMap<>(Long::compareUnsigned);
        if (!view.store().members().containsKey(self)) {
            urls.putAll(bootstrapPeerUrls);
        }
        view.store().members().forEach((id, member) -> urls.put(id, member.peerUrl()));
        return urls;
    }
}
