package dev.raftd.server.replica.loop;

import dev.raftd.raft.RawNode;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.inspect.Instruments;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.lease.LeaseClock;
import dev.raftd.server.replica.pending.PendingChanges;
import dev.raftd.server.replica.pending.PendingReads;
import dev.raftd.server.replica.pending.PendingTransfers;
import dev.raftd.server.replica.pending.Proposals;
import dev.raftd.server.replica.statecheck.HashRing;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/// Creates the parts of the raft loop. Each part receives the earlier parts that it uses, so that none depends on a later one.
final class LoopParts {
    final LeaseClock leaseClock;
    final Applier applier;
    final List<CommitClock> commitClocks;
    final LoopState state;
    final ArchiveWait archiveWait;
    final LoopAdmission admission;
    final LoopRequests.Queues queues;
    final LevelNegotiation levels;
    final LeaderChecks checks;
    final InjectedFaults faults;
    final LoopRequests requests;
    final LeaseKeeper leases;
    final Handover handover;
    final PromotionDriver promotions;
    final DiskWatchdog disk;
    final OwnRemoval removal;
    final Announcer announcer;
    final AutoCompaction history;
    final CompactionDriver compaction;
    final StoreAlarmReport alarms;
    final OutdatedStoreReport outdated;
    final BacklogSender backlogs;
    final ClusterEvents events;

    /// @param conf the configuration at the store's index
    LoopParts(ReplicaParts parts, KvStore store, HashRing hashes, ConfState conf) {
        ReplicaConfig config = parts.config();
        ReplicaConfig.ReplicaTiming timing = config.timing();
        RawNode raft = parts.raft();
        Instruments instruments = parts.instruments();

        leaseClock = new LeaseClock(
                new LeaseClock.Timing(timing.tickMillis(), timing.electionTicks(), config.features().leaseCheckpointMillis()));
        applier = new Applier(parts, hashes, leaseClock, store, conf);
        commitClocks = parts.listeners().commits().stream()
                .map(listener -> new CommitClock(listener, timing, raft::term, raft.basicStatus().commit())).toList();
        // not through the applier, whose listeners may not be complete yet
        StoreState published = store.publish();
        state = new LoopState(new MemberView(published, applier::view, conf, 0, raft.basicStatus().term(), StateType.FOLLOWER, Map.of()),
                applier::term);

        archiveWait = new ArchiveWait(timing.tickMillis());
        admission = new LoopAdmission(instruments.conditions(), state, archiveWait);
        queues = queues(parts, state);
        levels = new LevelNegotiation(config, parts.listeners().levelRaised());
        checks = new LeaderChecks(parts, state, admission, queues.changes(), levels);
        faults = new InjectedFaults(raft, parts.storage().writer(), timing.tickMillis());
        requests = new LoopRequests(parts, state, admission, checks, queues, faults);

        leases = new LeaseKeeper(leaseClock, state, admission, requests);
        handover = new Handover(parts, state);
        promotions = new PromotionDriver(config, state, checks, requests, handover);
        disk = new DiskWatchdog(parts, state, handover);
        removal = new OwnRemoval(parts, state);
        announcer = new Announcer(config, state, admission, requests);
        history = new AutoCompaction(config.history(), timing.tickMillis());
        compaction = new CompactionDriver(history, state, admission, requests, applier, instruments.counters());
        alarms = new StoreAlarmReport(parts, state, history);
        outdated = new OutdatedStoreReport(parts, state);
        backlogs = new BacklogSender(raft, parts.transport()::isBusy);
        events = new ClusterEvents(config.self().id(), raft.logState().committed(), LoggerFactory.getLogger(ClusterEvents.class)::info);
    }

    private static LoopRequests.Queues queues(ReplicaParts parts, LoopState state) {
        ReplicaConfig config = parts.config();
        long self = config.self().id();
        Counters counters = parts.instruments().counters();
        JourneyRecorder journeys = parts.instruments().journeys();
        return new LoopRequests.Queues(new Proposals(self, config.incarnation(), counters, journeys),
                new PendingReads(self, config.incarnation(), config.timing().electionTicks(), counters, () -> state.view().reader().get()),
                new PendingChanges(parts.raft(), () -> state.view().members(config.self().clusterId()), journeys), new PendingTransfers());
    }
}
