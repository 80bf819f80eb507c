package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;
import static java.util.Objects.requireNonNull;

import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.function.Supplier;

/// The steps that the episodes of a [SitesSimulation] share.
final class SitesScene {
    /// In election timeouts, like the next constant. Enough for an election, a start, a short catch-up and a first probation.
    static final int PROMPT = 30;
    /// More than the longest probation of a member that has failed repeatedly.
    private static final int PATIENT = 900;

    final SimClients workload;
    final World world;
    final Geography geography;
    final SeededRandom random;
    private int failedLeaders;

    SitesScene(SimClients workload, Geography geography) {
        this.workload = workload;
        world = workload.world;
        this.geography = geography;
        random = world.random.fork("episodes");
    }

    List<SimNode> machines() {
        return List.copyOf(world.nodes.values());
    }

    List<SimNode> machinesExcept(List<SimNode> excluded) {
        return machines().stream().filter(machine -> !excluded.contains(machine)).toList();
    }

    SimProcess leader() {
        return requireNonNull(world.leader());
    }

    long term() {
        return world.running().stream().mapToLong(member -> member.turns().status().term()).max().orElse(0);
    }

    SteadyCalls call(List<SimNode> endpoints) {
        return new SteadyCalls(workload, random.fork("calls", random.nextLong()), endpoints);
    }

    /// Does not wait for the answer, which may be a timeout on a slow line.
    void writeLarge(SimProcess member, int bytes) {
        member.run(() -> member.requests().write(workload.users.root(), RecoveryPhase.uncheckedPut("large", "x".repeat(bytes)), null,
                (Result<CommandResult> _) -> {}));
    }

    /// The time that the slowest line needs for these bytes, in election timeouts.
    int transferElections(long bytes) {
        return (int) (bytes * SECOND / geography.slowestBytesPerSecond() / world.parameters.electionNanos()) + 1;
    }

    void passElections(int count) {
        world.pass(count * world.parameters.electionNanos());
    }

    /// Waits until the problem is empty.
    void await(String invariant, int elections, Supplier<String> problem) {
        long endNanos = world.events.nowNanos() + elections * world.parameters.electionNanos();
        while (!problem.get().isEmpty() && world.events.nowNanos() < endNanos) {
            world.pass(random.between(1, world.parameters.electionNanos() / 5));
        }
        check(problem.get().isEmpty(), invariant, problem.get() + " after " + elections + " election timeouts");
    }

    /// Returns the first of these machines that leads after a term.
    SimProcess awaitElection(List<SimNode> candidates, long term) {
        Supplier<List<SimProcess>> winners = () -> world.running().stream()
                .filter(member -> member.isLeader() && member.turns().status().term() > term && candidates.contains(member.node()))
                .toList();
        world.pass(PROMPT * world.parameters.electionNanos(), () -> winners.get().isEmpty());
        check(!winners.get().isEmpty(), "LIVENESS", "no member is elected after term " + term);
        return winners.get().getFirst();
    }

    /// Empty if one of these machines leads, and those that are its members follow it and have all its entries.
    String findLagging(List<SimNode> machines) {
        SimProcess leader = world.leader();
        if (leader == null || !machines.contains(leader.node())) {
            return "there is no leader";
        }
        for (SimNode machine : machines) {
            SimProcess member = machine.member();
            if (leader.replica().view().isMember(machine.id()) && (member == null || member.turns().status().lead() != leader.id()
                    || member.turns().store().appliedIndex() != leader.turns().log().lastIndex())) {
                return machine.name() + " has not caught up with " + leader.node().name();
            }
        }
        return "";
    }

    /// Why another running voter should lead; empty if none should.
    ///
    /// @param excluded machines that must not attract the leadership
    String findBetterLeader(List<SimNode> excluded) {
        SimProcess leader = world.leader();
        if (leader == null) {
            return "there is no leader";
        }
        List<Long> voters = leader.turns().conf().voters();
        List<Long> running = voters.stream().filter(id -> world.node(id).member() != null).toList();
        List<Long> candidates = running.stream().filter(id -> !excluded.contains(world.node(id))).toList();
        return running.size() <= voters.size() / 2 ? "there is no quorum" : geography.findBetter(leader.id(), candidates, voters, running);
    }

    /// Records that leaders may have failed. After more than one failure, the leadership may take minutes to return.
    void leadersFailed(int count) {
        failedLeaders += count;
    }

    boolean isReturnPrompt() {
        return failedLeaders <= 1;
    }

    /// Waits until the best member leads, and checks that it took few transfers and that the leader then stays.
    void awaitBestLeader() {
        await("LIVENESS", PROMPT, () -> world.leader() == null ? "there is no leader" : "");
        long term = term();
        // a member that is only slightly better, or whose probation is longer, may take over later
        int calmElections = 0;
        while (calmElections < 5) {
            await("RETURNS", isReturnPrompt() ? PROMPT : PATIENT, () -> findBetterLeader(List.of()));
            long before = term();
            passElections(1);
            calmElections = term() == before ? calmElections + 1 : 0;
            check(term() - term <= world.nodes.size(), "FEW_TRANSFERS",
                    "without a fault, the term rises from " + term + " to " + term());
        }
    }

    /// Starts all machines, and waits until they have caught up and the best one leads.
    ///
    /// @param backlogBytes what a member may lack
    void restore(long backlogBytes) {
        world.net.heal();
        machines().forEach(SimNode::start);
        await("LIVENESS", PROMPT + 4 * transferElections(backlogBytes), () -> findLagging(machines()));
        awaitBestLeader();
    }

    /// Stops the members as SIGTERM does, and waits until they have ended.
    void stop(List<SimNode> stopping) {
        stopping.stream().map(SimNode::member).filter(member -> member != null).forEach(SimProcess::stop);
        await("LIVENESS", PROMPT, () -> stopping.stream().allMatch(machine -> machine.process() == null) ? "" : "a stop has not ended");
    }
}
