package dev.raftd.server.insight.inspect;

import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.ActivityStatus;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.api.StatusResponse.DiskTotals;
import dev.raftd.api.StatusResponse.MessageTotals;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse.Queues;
import dev.raftd.api.StatusResponse.RaftState;
import dev.raftd.api.StatusResponse.StoreSize;
import dev.raftd.api.StatusResponse.StoreStatus;
import dev.raftd.api.StatusResponse.Totals;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Status;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.mvcc.Usage;
import dev.raftd.tracker.Progress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;

/// Creates a member's status from its published state and the state of its core.
final class StatusReporter {
    private final StatusResponse.MemberIdentity self;
    private final Instruments instruments;
    private final LogReader log;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private final Inspector.Reports reports;

    StatusReporter(StatusResponse.MemberIdentity self, Instruments instruments, LogReader log, LongSupplier nanoTime,
            Inspector.Reports reports) {
        this.reports = reports;
        this.self = self;
        this.instruments = instruments;
        this.log = log;
        this.nanoTime = nanoTime;
        startNanos = nanoTime.getAsLong();
    }

    /// Called on the raft loop.
    StatusResponse status(RawNode raft, Observation seen) {
        Status status = raft.status();
        BasicStatus basic = status.basic();
        ConfState c = seen.view().conf();
        ConfigStatus config = new ConfigStatus(c.voters(), c.votersOutgoing(), c.learners(), c.learnersNext(), c.autoLeave());
        List<PeerStatus> peers = new ArrayList<>();
        status.progress().visit((id, progress) -> peers.add(peer(id, progress)));
        long now = nanoTime.getAsLong();
        return new StatusResponse(self,
                new RaftState(basic.state().toString(), basic.term(), basic.vote(), basic.lead(), basic.leadTransferee()),
                log.status(status.log()),
                config, peers, store(seen), seen.disk().status(), instruments.conditions().alarms(),
                instruments.readys().seq(), (now - startNanos) / 1_000_000, activity(seen, raft.uncommittedBytes(), now),
                new StatusResponse.FormatStatus(seen.view().store().level(), seen.peers().announcedLevel()), seen.capacity(),
                reports.backup().get(), reports.follow().get(), seen.peers().placements());
    }

    private static StoreStatus store(Observation seen) {
        StoreState store = seen.view().store();
        Usage usage = store.usage();
        StoreSize size = new StoreSize(usage.bytes(), store.quotaBytes(), usage.versions() - usage.keys(), store.position().compacted());
        return new StoreStatus(store.revision(), usage.keys(), store.appliedIndex(), HexFormat.of().toHexDigits(store.hash()),
                seen.agreedIndex(), store.leaseCount(), size, seen.clients().watches());
    }

    private static PeerStatus peer(long id, Progress p) {
        return new PeerStatus(id, p.state().toString(), p.match(), p.next(), p.inflights().count(), p.inflights().full(),
                p.inflights().bytes(), p.pendingSnapshot(), p.recentActive(), p.isPaused(), p.isLearner());
    }

    private ActivityStatus activity(Observation seen, long uncommittedBytes, long nowNanos) {
        Counters c = instruments.counters();
        return new ActivityStatus(
                new Totals(c.appended.sum(), c.applied.sum(), c.writes.sum(), c.reads.sum(), c.leaderChanges.sum()),
                new DiskTotals(c.syncs.count(), c.batches.sum(), c.syncs.totalNanos(), c.syncs.maxNanos(),
                        c.syncs.recentMaxNanos(nowNanos)),
                new MessageTotals(c.messagesSent.sum(), c.messagesReceived.sum()),
                new Queues(seen.clients().writesWaiting(), seen.clients().readsWaiting(), seen.loop().queued(), seen.disk().queued()),
                uncommittedBytes, c.commits.last(nowNanos));
    }
}
