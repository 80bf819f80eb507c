package dev.raftd.simulation.scenarios;

import dev.raftd.api.Bytes;
import dev.raftd.api.WriteResponse;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.LogState;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.check.OperationRequest;
import dev.raftd.simulation.clients.SimClient;
import dev.raftd.simulation.clients.SimExpiries;
import dev.raftd.simulation.clients.SimWatcher;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.faults.Nemesis;
import dev.raftd.simulation.rules.Quorums;
import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The last phase of a run. First, a quorum is healed and must serve requests. Then all members are healed and must converge. Finally,
/// a fault is injected into one member, and the others must not be affected. [FailoverCheck] and [CatchUpCheck] precede that fault.
final class RecoveryPhase {
    private static final int TIMEOUT_ELECTIONS = 60;
    private static final int REGULAR_LOOKS = 30;
    private static final int FAULT_ELECTIONS = 12;
    private static final int COMPACTED_CHANGES = 3;
    private static final int BACKLOG_WRITES_MAX = 100;
    /// The longest TTL among the leases that expire during a run, measured on the slowest clock.
    private static final long LEASE_NANOS_MAX = 4_000_000_000L;

    private final SimClients workload;
    private final World world;
    private final Nemesis nemesis;
    private final List<SimClient> clients;
    private final List<SimWatcher> watchers;
    private final SeededRandom random;
    private int probes;

    RecoveryPhase(SimClients workload, Nemesis nemesis, List<SimClient> clients, List<SimWatcher> watchers) {
        this.workload = workload;
        world = workload.world;
        this.nemesis = nemesis;
        this.clients = clients;
        this.watchers = watchers;
        random = world.random.fork("core");
    }

    /// @return false if too few members are left
    boolean run() {
        nemesis.endFaults();
        List<SimNode> nodes = nemesis.activeNodes();
        ConfState conf = workload.rules.stores.configuration();
        if (!world.parameters.faults().sparesMajority() && !Quorums.isQuorum(conf, id -> isHealthy(world.node(id)))) {
            return false;
        }
        world.net.heal();
        world.net.endNoise();
        List<SimNode> quorum = quorum(nodes, conf);
        for (SimNode node : nodes) {
            if (!quorum.contains(node)) {
                world.net.isolate(node.id(), Long.MAX_VALUE / 4);
            }
        }
        healAndVerify("quorum", quorum, 4);
        if (!world.events.isStopped()) {
            world.net.heal();
            healAndVerify("all", nodes, 10);
        }
        if (!world.events.isStopped()) {
            testFailover(nodes);
        }
        if (!world.events.isStopped()) {
            testCatchUp(nodes);
        }
        if (!world.events.isStopped()) {
            testMemberFault(nodes);
        }
        if (!world.events.isStopped()) {
            awaitLeaseExpiry();
            compactNewChanges();
            awaitWatchers();
        }
        awaitIdle();
        return true;
    }

    private void awaitLeaseExpiry() {
        SimProcess leader = world.leader();
        if (leader != null) {
            SimExpiries expiries = new SimExpiries(workload, leader);
            expiries.begin();
            world.events.run(world.events.nowNanos() + LEASE_NANOS_MAX, () -> !expiries.isOver());
        }
        long endNanos = world.events.nowNanos() + LEASE_NANOS_MAX + TIMEOUT_ELECTIONS * world.parameters.electionNanos();
        world.events.run(endNanos, () -> !workload.leases.findUnexpired().isEmpty());
        String unexpired = workload.leases.findUnexpired();
        world.check(unexpired.isEmpty() || world.events.isStopped(), Rule.LEASE, "%s", unexpired);
    }

    /// Writes and compacts in one turn. Watches must still report the changes that preceded the compaction.
    private void compactNewChanges() {
        SimProcess leader = world.leader();
        if (leader != null) {
            for (int i = 0; i < COMPACTED_CHANGES; i++) {
                Write write = uncheckedPut("compacted", "" + i);
                leader.requests().write(workload.users.root(), write, null, (Result<CommandResult> answer) -> {});
            }
            Command compact = workload.rules.stores.compaction(leader.turns().store().revision() + COMPACTED_CHANGES);
            leader.requests().write(workload.users.root(), compact, null, (Result<CommandResult> answer) -> {});
            leader.wakeLoop();
        }
    }

    /// The second operation distinguishes this from the clients' writes, whose history is checked.
    static Write uncheckedPut(String name, String value) {
        Bytes key = Bytes.utf8(name);
        return new Write(List.of(), List.of(new Operation.Put(key, Bytes.utf8(value)), RangeQuery.of(KeyRange.of(key)).countOnly()),
                List.of());
    }

    private void awaitWatchers() {
        String problem = await(
                () -> watchers.stream().map(SimWatcher::missingChanges).filter(text -> !text.isEmpty()).findFirst().orElse(""));
        world.check(problem.isEmpty(), Rule.WATCH, "%s", problem);
    }

    /// Waits until no member writes: a leader occasionally writes on its own, to expire leases and to compact.
    private void awaitIdle() {
        long timeout = TIMEOUT_ELECTIONS * world.parameters.electionNanos();
        world.events.run(world.events.nowNanos() + timeout, () -> !world.running().stream().allMatch(RecoveryPhase::isIdle));
    }

    private static boolean isIdle(SimProcess process) {
        LogState log = process.turns().log();
        return log.unstable().length() == 0 && !process.turns().isWriterDue() && process.turns().isTermDurable()
                && process.turns().openViews() == 0 && process.openViewsMax() == 0;
    }

    /// A member with undetected damage or lost data may notice the problem and stop at any time.
    private static boolean isHealthy(SimNode node) {
        return node.state() != SimNode.MachineState.HALTED && !node.isDamaged() && !node.hasLostData();
    }

    /// A minimal majority of the healthy members, or all of them if the membership is changing.
    private List<SimNode> quorum(List<SimNode> nodes, ConfState conf) {
        if (world.parameters.has(FaultKind.MEMBERS)) {
            return nodes;
        }
        List<SimNode> quorum = new ArrayList<>(nodes.stream().filter(RecoveryPhase::isHealthy).toList());
        int needed = conf.voters().size() / 2 + 1;
        while (quorum.size() > Math.max(1, needed)) {
            quorum.remove(random.below(quorum.size()));
        }
        return quorum;
    }

    /// @param stableElections number of election timeouts during which no member may campaign
    private void healAndVerify(String name, List<SimNode> nodes, int stableElections) {
        nemesis.heal(nodes);
        world.events.after(world.parameters.electionNanos() * 2, () -> nemesis.heal(nodes));
        String problem = await(() -> findLeadershipProblem(nodes));
        if (!problem.isEmpty()) {
            world.violated(Rule.LIVENESS, "phase '" + name + "': " + problem + " after " + TIMEOUT_ELECTIONS + " election timeouts");
            return;
        }
        nodes.forEach(SimNode::markDiskHealed);
        clients.forEach(SimClient::retire);
        requireWritesCommit(name, nodes);
        requireStableLeader(name, nodes, stableElections * world.parameters.electionNanos());
    }

    private void testFailover(List<SimNode> nodes) {
        SimProcess leader = world.leader();
        // a damaged member may stop when it is restarted
        if (leader == null || !nodes.stream().allMatch(RecoveryPhase::isHealthy)) {
            return;
        }
        FailoverCheck check = new FailoverCheck(workload, leader, members(nodes));
        if (check.isApplicable()) {
            check.run();
            world.net.heal();
            healAndVerify("failover", nodes, 2);
        }
    }

    private void testCatchUp(List<SimNode> nodes) {
        SimProcess leader = world.leader();
        if (leader == null || !nodes.stream().allMatch(RecoveryPhase::isHealthy)) {
            return;
        }
        ConfState conf = workload.rules.stores.configuration();
        List<SimNode> followers = members(nodes).stream().filter(this::isUpToDate).map(SimProcess::node)
                .filter(node -> node != leader.node() && MemberFault.isTolerable(conf, node, nodes)).toList();
        if (!followers.isEmpty()) {
            new CatchUpCheck(workload, leader, random.pick(followers)).run(this, random.pick(List.of(CatchUpCheck.Absence.values())),
                    random.pick(List.of(CatchUpCheck.Slowness.values())), (int) random.scaled(5, BACKLOG_WRITES_MAX));
            healAndVerify("catch-up", nodes, 1);
        }
    }

    /// Injects a fault into one member. The others must keep serving, and the faulty member must catch up afterwards.
    private void testMemberFault(List<SimNode> nodes) {
        List<SimNode> healthy = nodes.stream().filter(RecoveryPhase::isHealthy).toList();
        ConfState conf = workload.rules.stores.configuration();
        List<SimNode> candidates = members(healthy).stream().map(SimProcess::node)
                .filter(node -> MemberFault.isTolerable(conf, node, healthy)).toList();
        SimProcess leader = world.leader();
        if (leader == null || candidates.isEmpty()) {
            return;
        }
        MemberFault fault = MemberFault.draw(world, random.pick(candidates), leader.id(), random.fork("trouble"));
        List<SimNode> others = healthy.stream().filter(node -> node != fault.node()).toList();
        fault.begin();
        if (fault.node() == leader.node()) {
            requireWritesCommit(fault.toString(), others);
        } else {
            requireServing(fault, others, leader.turns().status().term());
        }
        fault.end();
        if (!world.events.isStopped()) {
            world.net.heal();
            healAndVerify("again", nodes, 4);
        }
    }

    /// The leader must not change, and most writes must be acknowledged; a few messages may be dropped because of short queues.
    private void requireServing(MemberFault fault, List<SimNode> others, long term) {
        TreeMap<Long, Integer> acknowledged = new TreeMap<>();
        for (int i = 0; i < FAULT_ELECTIONS && !world.events.isStopped(); i++) {
            members(others).forEach(member -> {
                acknowledged.putIfAbsent(member.id(), 0);
                write("trouble", member, () -> acknowledged.merge(member.id(), 1, Integer::sum));
            });
            runFor(world.parameters.electionNanos());
        }
        acknowledged.forEach((id, count) -> world.check(2 * count >= FAULT_ELECTIONS, Rule.STEADY,
                "%s: member %d had %d of %d writes acknowledged", fault, id, count, FAULT_ELECTIONS));
        for (SimProcess member : members(others)) {
            world.check(isStable(member, term), Rule.STEADY,
                    "%s: member %d is in term %d, but the cluster was stable in term %d", fault,
                    member.id(), member.turns().status().term(), term);
        }
    }

    /// Runs until there is no problem, or until the time limit. Returns the remaining problem, or an empty string.
    String await(Supplier<String> problem) {
        String remaining = problem.get();
        long election = world.parameters.electionNanos();
        long leftNanos = TIMEOUT_ELECTIONS * election;
        for (int i = 0; leftNanos > 0 && !remaining.isEmpty() && !world.events.isStopped(); i++) {
            // at a fixed interval, every look could meet a periodic entry in flight, such as a lease checkpoint
            long nanos = Math.min(leftNanos, i < REGULAR_LOOKS ? election : random.between(election / 2, election));
            leftNanos -= nanos;
            runFor(nanos);
            remaining = problem.get();
        }
        return world.events.isStopped() ? "" : remaining;
    }

    /// Like [#await], but starts again while the lag shrinks at half of the rate of the narrowest flow control, which sends one entry per
    /// round trip. No fixed time is enough for every backlog.
    String awaitWhileCatchingUp(LongSupplier lag, Supplier<String> problem) {
        long entriesMin = TIMEOUT_ELECTIONS * world.parameters.electionNanos() / (2 * world.parameters.appendNanos());
        String remaining;
        long before;
        do {
            before = lag.getAsLong();
            remaining = await(problem);
        } while (!remaining.isEmpty() && before - lag.getAsLong() >= entriesMin);
        return remaining;
    }

    /// The committed entries that the slowest member has not applied.
    private long lag(List<SimNode> nodes) {
        long committed = workload.rules.stores.state().appliedIndex();
        return members(nodes).stream().mapToLong(member -> committed - member.turns().store().appliedIndex()).max().orElse(0);
    }

    private void runFor(long nanos) {
        BooleanSupplier always = () -> true;
        world.events.run(world.events.nowNanos() + nanos, always);
    }

    /// The nodes that are currently members.
    private List<SimProcess> members(List<SimNode> nodes) {
        ConfState conf = workload.rules.stores.configuration();
        List<SimProcess> members = new ArrayList<>();
        for (SimNode node : nodes) {
            SimProcess process = node.process();
            boolean isMember = conf.voters().contains(node.id()) || conf.learners().contains(node.id())
                    || conf.votersOutgoing().contains(node.id());
            if (isMember && process != null && process.isServing()) {
                members.add(process);
            }
        }
        return members;
    }

    private String findLeadershipProblem(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            SimProcess process = node.process();
            if (process == null && node.state() == SimNode.MachineState.DOWN) {
                return "member " + node.id() + " is not up";
            }
            // a log writer that waited for a stalled disk learns only now of a failure in the background
            if (process != null && process.isServing() && process.log().isClosed()) {
                return "member " + node.id() + " has not stopped after its log failed";
            }
        }
        SimProcess leader = world.leader();
        if (leader == null) {
            return "there is no leader";
        }
        for (SimProcess member : members(nodes)) {
            BasicStatus status = member.turns().status();
            if (status.lead() != leader.id() || status.term() != leader.turns().status().term()) {
                return "member " + member.id() + " does not follow leader " + leader.id();
            }
        }
        return "";
    }

    /// New writes must commit through every member. A write that is lost when the leader changes is retried.
    private void requireWritesCommit(String name, List<SimNode> nodes) {
        Set<Long> acknowledged = new TreeSet<>();
        String problem = awaitWhileCatchingUp(() -> lag(nodes), () -> {
            List<SimProcess> members = members(nodes);
            members.removeIf(member -> acknowledged.contains(member.id()));
            // skip lagging members: more writes could trigger snapshots and truncate the log entries that they still need
            members.stream().filter(this::isUpToDate).forEach(member -> write(name, member, () -> acknowledged.add(member.id())));
            int waiting = clients.stream().mapToInt(SimClient::pendingRequests).sum();
            return !members.isEmpty()
                    ? "no write through member " + members.getFirst().id() + " has been acknowledged"
                    : waiting > 0 ? waiting + " requests have not been answered" : findLagging(nodes);
        });
        if (!problem.isEmpty()) {
            world.violated(Rule.LIVENESS, "phase '" + name + "': " + problem);
        }
    }

    private void write(String name, SimProcess member, Runnable acknowledged) {
        KeyWrite put = KeyWrite.put(Bytes.utf8("probe"), Bytes.utf8(name + probes++), KeyWrite.UNCONDITIONAL);
        int operation = workload.rules.records.begin(-probes, new OperationRequest.WriteRequest(put, null));
        member.requests().write(workload.users.root(), put, null, (Result<WriteResponse> answer) -> {
            if (answer instanceof Result.Ok<WriteResponse> ok) {
                acknowledged.run();
                workload.rules.records.writeCompleted(operation, ok.value());
            } else {
                world.trace.line(member.id(), "recovery phase write failed: " + answer);
            }
        });
        member.wakeLoop();
    }

    private boolean isUpToDate(SimProcess member) {
        return member.turns().store().appliedIndex() == workload.rules.stores.state().appliedIndex();
    }

    private String findLagging(List<SimNode> nodes) {
        for (SimProcess member : members(nodes)) {
            if (!isUpToDate(member)) {
                return "member " + member.id() + " has applied up to " + member.turns().store().appliedIndex()
                        + ", but the commit index is " + workload.rules.stores.state().appliedIndex();
            }
        }
        return "";
    }

    /// Random delays can make a leader look distant. It may then give way, but only once.
    private boolean isStable(SimProcess member, long term) {
        long now = member.turns().status().term();
        return now == term || (now == term + 1 && now == world.nearerLeaderTerm);
    }

    /// No member may campaign while the cluster is healthy.
    private void requireStableLeader(String name, List<SimNode> nodes, long nanos) {
        SimProcess leader = world.leader();
        if (leader == null || world.events.isStopped()) {
            return;
        }
        long term = leader.turns().status().term();
        runFor(nanos);
        if (world.events.isStopped()) {
            return;
        }
        for (SimProcess member : members(nodes)) {
            world.check(isStable(member, term), Rule.LIVENESS,
                    "phase '%s': member %d is in term %d, but the cluster was stable in term %d",
                    name, member.id(), member.turns().status().term(), term);
            member.observe(() -> workload.rules.stores.check(member, true));
        }
    }
}
