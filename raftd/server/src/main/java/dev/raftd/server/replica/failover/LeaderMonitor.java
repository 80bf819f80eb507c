package dev.raftd.server.replica.failover;

import dev.raftd.api.Ranking;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Message;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.replica.loop.Inbox;
import dev.raftd.server.replica.loop.RaftLoop;
import dev.raftd.server.replica.loop.ReplicaParts;
import dev.raftd.server.replica.placement.Placements;
import dev.raftd.server.store.members.MemberView;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Connects [LeaderFailover] and [LeaderTimeout] to the rest of the member. Confined to the raft loop, unless a method says otherwise.
public final class LeaderMonitor implements LeaderFailover.Host {
    /// The term of the entries that add the founders. The first election has the next one.
    private static final long FOUNDING_TERM = 1;

    private final long self;
    private final RawNode raft;
    private final RaftLoop loop;
    private final Inbox inbox;
    private final Transport transport;
    private final Placements placements;
    private final Executor later;
    private final BooleanSupplier isFitToLead;
    private final LeaderTimeout timeout;
    private final LeaderFailover failover;
    /// The leader after the last turn.
    private long lastLeader;
    private boolean isFounding;
    /// When the placements were last refreshed; -1 if they have changed since.
    private long refreshedTick = -1;
    private boolean wasFitToLead;

    /// @param later runs a task on the raft loop later
    public LeaderMonitor(ReplicaParts parts, RaftLoop loop, Executor later, BooleanSupplier isFitToLead) {
        self = parts.config().self().id();
        raft = parts.raft();
        inbox = parts.inbox();
        transport = parts.transport();
        placements = parts.placements();
        this.loop = loop;
        this.later = later;
        this.isFitToLead = isFitToLead;
        timeout = new LeaderTimeout(self, parts.config().timing(), raft, inbox::lastHeardTick, placements);
        failover = new LeaderFailover(self, parts.config().timing(), raft, this);
    }

    /// Call it after each turn of the loop.
    ///
    /// @return whether the core received an input
    public boolean run(long nowNanos) {
        MemberView view = loop.view();
        if (view.leader() != lastLeader && view.leader() != 0 && view.leader() != self) {
            // the requests for pre-votes that the peers ignored before say nothing about the links
            transport.restartSilenceTimers();
        }
        lastLeader = view.leader();
        boolean isFit = isFitToLead.getAsBoolean();
        if (refreshedTick != loop.tick() || isFit != wasFitToLead) {
            refreshedTick = loop.tick();
            wasFitToLead = isFit;
            placements.refresh(view, isFit && !loop.hasFailedRecently(), transport::roundTripMillis);
        }
        timeout.run(view, loop.tick(), isFit, isFounding);
        return failover.run(nowNanos) || startFirstElection(view);
    }

    /// Has no effect with an election timeout above the default, because that is how users keep a member from leading.
    public void expectFirstElection(ReplicaConfig.ReplicaTiming timing) {
        isFounding = timing.electionNanos() <= TimeUnit.SECONDS.toNanos(1);
    }

    /// The best founder campaigns once, as soon as it is connected to all others and knows their places. If that fails, the timeouts
    /// remain.
    private boolean startFirstElection(MemberView view) {
        isFounding = isFounding && view.term() <= FOUNDING_TERM;
        if (!isFounding || !mayLead() || placements.isMeasuring()
                || !view.conf().voters().stream().allMatch(id -> id == self || (ranking().compare(self, id) < 0 && isConnected(id)))) {
            return false;
        }
        isFounding = raft.campaign() instanceof StepResult.Refused;
        return !isFounding;
    }

    private boolean isConnected(long peer) {
        return failover.hasStream(peer) && transport.links().stream().anyMatch(link -> link.peer() == peer && link.connected());
    }

    /// Whether this member has a leader, or expects one soon. Any thread.
    public boolean expectsLeader() {
        // in this order, because a member that wins the election publishes its view before it ends the expectation
        return timeout.isElectionExpected(loop.tick()) || (loop.view().leader() != 0 && !loop.isWithdrawn());
    }

    /// See [LeaderFailover#dueNanos].
    public long dueNanos(long nextTickNanos) {
        return failover.dueNanos(nextTickNanos);
    }

    /// See [LeaderFailover#admitsPreVote]. Any thread.
    public boolean admitsPreVote(Message request, long nowNanos) {
        return failover.admitsPreVote(request, nowNanos);
    }

    /// A peer has announced another placement, or its round trip has become known.
    public void placementsChanged() {
        refreshedTick = -1;
    }

    public void streamOpened(long peer) {
        placementsChanged();
        failover.streamOpened(peer);
    }

    public void streamEnded(long peer) {
        placementsChanged();
        failover.streamEnded(peer);
    }

    public void exitAnnounced(long peer, long nowNanos) {
        failover.exitAnnounced(peer, nowNanos);
    }

    @Override
    public ConfState conf() {
        return loop.view().conf();
    }

    @Override
    public Ranking ranking() {
        return placements.ranking();
    }

    @Override
    public boolean mayLead() {
        return isFitToLead.getAsBoolean() && loop.view().isVoter(self);
    }

    @Override
    public long silentTicks(long peer) {
        return loop.tick() - inbox.lastHeardTick(peer);
    }

    @Override
    public void probe(long peer, Runnable refused) {
        transport.probe(peer, () -> later.execute(refused));
    }

    @Override
    public void leaderDown(String reason) {
        loop.leaderDown(reason);
        inbox.markDown(raft.basicStatus().lead());
        timeout.rankAgain();
        transport.restartSilenceTimers();
    }
}
