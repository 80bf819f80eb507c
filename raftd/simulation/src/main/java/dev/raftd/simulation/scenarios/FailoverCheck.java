package dev.raftd.simulation.scenarios;

import dev.raftd.api.Bytes;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.VoteRefusal;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimConnection;
import dev.raftd.simulation.world.SimLink;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BooleanSupplier;

/// Injects faults around the leader of a healthy cluster. Link faults must leave it in office; a dead or silent one must be replaced in
/// time. Runs only if delays are small and clocks agree, because nothing else bounds the time of an election.
final class FailoverCheck {
    private static final int ELECTION_TICKS_MIN = 8;
    private static final int HOPS_PER_TICK_MIN = 8;
    private static final int WRITES = 3;
    private static final int SPLITS_MAX = 3;

    /// Faults that look like the leader's death to some members, or in some respect.
    private enum LinkFault {
        /// The proxy in front of the leader's port restarts. The followers still hear the leader.
        LEADER_PROXY,
        /// All streams of the leader are reset, but its port accepts connections.
        RESET_STREAMS,
        /// The same, some time after a second process with the leader's id has announced its exit.
        OLD_NOTICE,
        /// One proxy in front of all members restarts.
        SHARED_PROXY,
        /// One follower loses the leader's stream, and is refused.
        ONE_FOLLOWER
    }

    enum LeaderFault {
        KILL,
        /// The process closes its connections and announces its exit, but its port stays open.
        EXIT,
        SILENCE
    }

    private final SimClients workload;
    private final World world;
    private final SeededRandom random;
    private final SimProcess leader;
    private final long term;
    private final List<SimProcess> followers;
    private final long tickNanos;

    /// @param members the healthy members
    FailoverCheck(SimClients workload, SimProcess leader, List<SimProcess> members) {
        this.workload = workload;
        world = workload.world;
        this.leader = leader;
        random = world.random.fork("failover");
        term = leader.turns().status().term();
        followers = members.stream().filter(member -> member != leader && isVoter(member.id())).toList();
        tickNanos = world.parameters.tickMillis() * RunParameters.MILLIS;
    }

    private boolean isVoter(long id) {
        return leader.turns().conf().voters().contains(id);
    }

    boolean isApplicable() {
        RunParameters parameters = world.parameters;
        long hopNanos = parameters.network().delayNanos() + 3 * parameters.network().jitterNanos() + 2 * parameters.disk().syncNanos();
        ConfState conf = leader.turns().conf();
        return parameters.electionTicks() >= ELECTION_TICKS_MIN && hopNanos * HOPS_PER_TICK_MIN <= tickNanos
                && !parameters.has(FaultKind.CLOCK_RATES) && conf.votersOutgoing().isEmpty() && followers.size() >= 2
                && followers.size() == conf.voters().size() - 1;
    }

    /// Leaves the old leader down or cut off.
    void run() {
        for (LinkFault fault : LinkFault.values()) {
            if (isSettled()) {
                requireSameLeader(fault);
            }
        }
        // long enough for a link to notice that the requests of that follower were never answered
        runFor(random.percent(50) ? 0 : 3 * world.parameters.electionNanos(), () -> false);
        if (isSettled()) {
            requireNewLeader(random.pick(List.of(LeaderFault.KILL, LeaderFault.KILL, LeaderFault.EXIT, LeaderFault.SILENCE)));
        }
    }

    /// Whether all voters follow the leader, and are connected to each other.
    private boolean isSettled() {
        return !world.events.isStopped() && leader.isAlive() && followers.stream().allMatch(this::isSettled);
    }

    private boolean isSettled(SimProcess follower) {
        BasicStatus status = follower.turns().status();
        return follower.isAlive() && status.lead() == leader.id() && status.term() == term && isConnected(leader, follower)
                && isConnected(follower, leader)
                && followers.stream().allMatch(other -> other == follower || isConnected(follower, other));
    }

    private static boolean isConnected(SimProcess from, SimProcess to) {
        SimLink link = from.transport().link(to.id());
        SimConnection connection = link == null ? null : link.connection();
        return connection != null && !connection.isBroken();
    }

    private void requireSameLeader(LinkFault fault) {
        world.coverage.hit("failover " + fault);
        world.trace.line(leader.id(), "has the link fault " + fault);
        switch (fault) {
            case LEADER_PROXY -> world.net.restartProxy(leader.id(), tickNanos / 2);
            case RESET_STREAMS -> followers.forEach(this::resetStream);
            case OLD_NOTICE -> {
                leader.announceExit();
                runFor(3 * tickNanos, () -> false);
                followers.forEach(this::resetStream);
            }
            case ONE_FOLLOWER -> {
                SimProcess follower = random.pick(followers);
                world.net.path(follower.id(), leader.id()).refuse(tickNanos / 2);
                resetStream(follower);
            }
            case SHARED_PROXY -> world.nodes.keySet().forEach(id -> world.net.restartProxy(id, tickNanos / 2));
        }
        boolean mayForget = fault == LinkFault.ONE_FOLLOWER || fault == LinkFault.SHARED_PROXY;
        runFor(world.parameters.electionNanos(), () -> followers.stream().anyMatch(follower -> isDisturbed(follower, mayForget)));
        for (SimProcess follower : followers) {
            world.check(!isDisturbed(follower, mayForget), Rule.FAILOVER, "%s: member %d has left leader %d of term %d: %s", fault,
                    follower.id(), leader.id(), term, follower.turns().status());
        }
    }

    private boolean isDisturbed(SimProcess follower, boolean mayForget) {
        BasicStatus status = follower.turns().status();
        return status.term() != term || !follower.requests().expectsLeader() || (!mayForget && status.lead() != leader.id());
    }

    private void resetStream(SimProcess follower) {
        SimLink link = leader.transport().link(follower.id());
        if (link != null) {
            link.reset();
        }
    }

    void requireNewLeader(LeaderFault fault) {
        world.coverage.hit("failover " + fault);
        world.trace.line(leader.id(), "has the fault " + fault);
        if (fault != LeaderFault.SILENCE && random.percent(50)) {
            leaveOneFollowerBehind();
        }
        switch (fault) {
            case KILL -> leader.node().kill();
            case EXIT -> {
                world.net.holdPort(leader.id(), world.parameters.electionNanos());
                leader.announceExit();
                leader.node().kill();
            }
            case SILENCE -> world.net.isolate(leader.id(), Long.MAX_VALUE / 4);
        }
        if (fault == LeaderFault.SILENCE) {
            requireElectionAfterTimeout();
        } else {
            requireLeaderWithin(fault, world.events.nowNanos(), 3);
        }
    }

    /// The first follower must campaign in time, and win unless refusals leave it no quorum. Others may have received the leader's last
    /// entry or heartbeat later, or alone. Then it is the turn of the next followers.
    private void requireElectionAfterTimeout() {
        long startNanos = world.events.nowNanos();
        long timeoutTicks = world.parameters.electionTicks();
        List<VoteRefusal> earlier = followers.stream().flatMap(follower -> follower.turns().refusals().stream()).toList();
        runFor((timeoutTicks + 2) * tickNanos, this::isDecided);
        if (isSplitByAMissedHeartbeat()) {
            requireLeaderAfterSplit(startNanos, 3 * timeoutTicks + 2);
            return;
        }
        boolean isRefused = followers.stream().anyMatch(candidate -> isDeniedAQuorum(candidate, earlier));
        requireLeaderWithin(LeaderFault.SILENCE, startNanos, (isRefused ? 2 * timeoutTicks : timeoutTicks) + 2);
    }

    /// The next timeouts are random, and up to twice as long. Clients may be turned away meanwhile. The followers tick together, so equal
    /// timeouts split the vote again.
    private void requireLeaderAfterSplit(long startNanos, long firstLimitTicks) {
        world.coverage.hit("failover after a split vote");
        long limitTicks = firstLimitTicks;
        for (int splits = 1; splits <= SPLITS_MAX; splits++) {
            world.events.run(startNanos + limitTicks * tickNanos, () -> followers.stream().noneMatch(SimProcess::isLeader));
            long splitTerm = term + splits;
            if (followers.stream().allMatch(follower -> follower.turns().status().term() <= splitTerm) || splits == SPLITS_MAX) {
                break;
            }
            limitTicks += 2L * world.parameters.electionTicks();
        }
        world.check(followers.stream().anyMatch(SimProcess::isLeader) || world.events.isStopped(), Rule.FAILOVER,
                "after a split vote, the followers of term %d elect no leader within %d ticks", term, limitTicks);
    }

    /// The timeout of a follower that has missed the leader's last heartbeat can end together with that of the follower before it.
    private boolean isSplitByAMissedHeartbeat() {
        LongSummaryStatistics heardNanos = followers.stream().filter(follower -> follower.turns().status().vote() == follower.id()
                && follower.turns().status().term() > term && !follower.isLeader())
                .mapToLong(candidate -> workload.rules.leaderHeardNanos(candidate.id())).summaryStatistics();
        return heardNanos.getCount() > 1 && heardNanos.getMax() - heardNanos.getMin() > tickNanos / 2;
    }

    private boolean isDeniedAQuorum(SimProcess candidate, List<VoteRefusal> earlier) {
        long willing = followers.stream().filter(follower -> follower.turns().refusals().stream()
                .noneMatch(
                        refusal -> refusal.candidate() == candidate.id() && !earlier.contains(refusal) && hasHeardMore(follower, refusal)))
                .count();
        int voters = followers.size() + 1;
        return willing <= voters / 2;
    }

    private boolean hasHeardMore(SimProcess follower, VoteRefusal refusal) {
        return follower.turns().log().lastIndex() > refusal.index()
                || workload.rules.leaderHeardNanos(follower.id()) > workload.rules.leaderHeardNanos(refusal.candidate());
    }

    private void requireLeaderWithin(LeaderFault fault, long startNanos, long limitTicks) {
        world.events.run(startNanos + limitTicks * tickNanos, () -> !isDecided());
        world.check(followers.stream().anyMatch(SimProcess::isLeader) || world.events.isStopped(), Rule.FAILOVER,
                "%s: the followers of term %d elect no leader within %d ticks, or clients are turned away before that", fault, term,
                limitTicks);
    }

    private boolean isDecided() {
        return followers.stream().anyMatch(follower -> follower.isLeader() || !expectsLeader(follower));
    }

    private static boolean expectsLeader(SimProcess follower) {
        return follower.requests().expectsLeader();
    }

    /// Makes the log of one follower shorter than the others, as is common under load.
    private void leaveOneFollowerBehind() {
        SimLink link = leader.transport().link(random.pick(followers).id());
        if (link != null) {
            link.dropMessages();
        }
        Bytes key = Bytes.utf8("failover");
        for (int i = 0; i < WRITES; i++) {
            // the second operation distinguishes this from the clients' writes, whose history is checked
            List<Operation> operations = List.of(new Operation.Put(key, key), RangeQuery.of(KeyRange.of(key)).countOnly());
            leader.requests().write(workload.users.root(), new Write(List.of(), operations, List.of()), null,
                    (Result<CommandResult> answer) -> {});
        }
        leader.wakeLoop();
        runFor(random.between(1, tickNanos / 4), () -> false);
    }

    private void runFor(long nanos, BooleanSupplier isDone) {
        world.events.run(world.events.nowNanos() + nanos, () -> !isDone.getAsBoolean());
    }
}
