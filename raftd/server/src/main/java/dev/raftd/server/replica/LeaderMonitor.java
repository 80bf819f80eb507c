package dev.raftd.server.replica;

import dev.raftd.raft.RawNode;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.store.members.MemberView;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Connects [LeaderFailover] and [LeaderTimeout] to the rest of the member. Confined to the raft loop, except for [#expectsLeader].
final class LeaderMonitor implements LeaderFailover.Host {
    /// The term of the entries that add the founders. The first election has the next one.
    private static final long FOUNDING_TERM = 1;

    private final long self;
    private final RawNode raft;
    private final ReadyProcessor processor;
    private final Inbox inbox;
    private final Transport transport;
    private final Executor loop;
    private final BooleanSupplier isFitToLead;
    private final LeaderTimeout timeout;
    final LeaderFailover failover;
    /// The leader after the last turn.
    private long lastLeader;
    private boolean isFounding;

    /// @param loop runs a task on the raft loop later
    LeaderMonitor(ReadyProcessor.ReplicaParts parts, ReadyProcessor processor, Executor loop, BooleanSupplier isFitToLead) {
        self = parts.config().self().id();
        raft = parts.raft();
        inbox = parts.inbox();
        transport = parts.transport();
        this.processor = processor;
        this.loop = loop;
        this.isFitToLead = isFitToLead;
        timeout = new LeaderTimeout(self, parts.config().timing(), raft, inbox::lastHeardTick);
        failover = new LeaderFailover(self, parts.config().timing(), raft, this);
    }

    /// Call it after each turn of the loop.
    ///
    /// @return whether the core received an input
    boolean run(long nowNanos) {
        MemberView view = processor.view();
        if (view.leader() != lastLeader && view.leader() != 0 && view.leader() != self) {
            // the requests for pre-votes that the peers ignored before say nothing about the links
            transport.restartSilenceTimers();
        }
        lastLeader = view.leader();
        timeout.run(view, processor.tick(), isFitToLead.getAsBoolean());
        return failover.run(nowNanos) || startFirstElection(view);
    }

    /// Has no effect with an election timeout above the default, because that is how users keep a member from leading.
    void expectFirstElection(ReplicaConfig.ReplicaTiming timing) {
        isFounding = timing.electionNanos() <= TimeUnit.SECONDS.toNanos(1);
    }

    /// The founder with the lowest id campaigns once, as soon as it is connected to all others. If that fails, the timeouts remain.
    private boolean startFirstElection(MemberView view) {
        isFounding = isFounding && view.term() <= FOUNDING_TERM;
        if (!isFounding || !mayLead()
                || !view.conf().voters().stream().allMatch(id -> id == self || (Long.compareUnsigned(self, id) < 0 && isConnected(id)))) {
            return false;
        }
        isFounding = raft.campaign() instanceof StepResult.Refused;
        return !isFounding;
    }

    private boolean isConnected(long peer) {
        return failover.hasStream(peer) && transport.links().stream().anyMatch(link -> link.peer() == peer && link.connected());
    }

    /// See [Requests#expectsLeader]. Any thread.
    boolean expectsLeader() {
        // in this order, because a member that wins the election publishes its view before it ends the expectation
        return timeout.isElectionExpected(processor.tick()) || (processor.view().leader() != 0 && !processor.isWithdrawn());
    }

    @Override
    public ConfState conf() {
        return processor.view().conf();
    }

    @Override
    public boolean mayLead() {
        return isFitToLead.getAsBoolean() && processor.view().isVoter(self);
    }

    @Override
    public long silentTicks(long peer) {
        return processor.tick() - inbox.lastHeardTick(peer);
    }

    @Override
    public void probe(long peer, Runnable refused) {
        transport.probe(peer, () -> loop.execute(refused));
    }

    @Override
    public void leaderDown(String reason) {
        processor.events().leaderDown(reason);
        inbox.markDown(raft.basicStatus().lead());
        timeout.rankAgain();
        transport.restartSilenceTimers();
    }
}
