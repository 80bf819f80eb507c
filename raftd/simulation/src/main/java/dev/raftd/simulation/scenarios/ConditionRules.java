package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;

import dev.raftd.api.Alarm;
import dev.raftd.api.Evidence;
import dev.raftd.condition.Effects;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.HealthCheck;
import java.util.List;
import java.util.Set;

/// Checks the invariants of [dev.raftd.condition] on the running members of a [LifeCycleSimulation].
record ConditionRules(Deployment cluster) {
    private static final Set<CauseCode> NETWORK_GUESSES = Set.of(CauseCode.PARTITION, CauseCode.ONE_WAY, CauseCode.PEER_PORT_SILENT,
            CauseCode.LARGE_PACKETS_LOST);

    /// Whether nothing remains but the conditions that wait for a quiet period.
    boolean haveEnded() {
        return cluster.running().stream().noneMatch(member -> member.replica().conditions().any(row -> row.end != Effects.End.QUIET));
    }

    /// @param faulty the machines that have a fault of their own
    void checkReports(List<SimNode> faulty) {
        List<SimProcess> running = cluster.running();
        for (SimProcess member : running) {
            check(faulty.contains(member.node()) || !member.replica().conditions().any(row -> row.etcd.isOwn()), "OWN_FAULT",
                    member.node().name() + " reports another's fault as its own");
        }
        List<Evidence> evidence = running.stream().map(member -> member.turns().evidence()).toList();
        HealthCheck health = HealthCheck.of(new ClusterEvidence(evidence, List.of()));
        boolean serves = running.size() < cluster.machines.size()
                || running.stream().anyMatch(member -> !member.replica().refusesRequests());
        check(serves || health.severity() == HealthCheck.Severity.CRITICAL, "CRITICAL",
                "no member serves, but why --check does not say so");
        for (SimProcess member : running) {
            member.replica().conditions().alarms().stream().filter(alarm -> Effects.of(alarm).etcd.isOwn())
                    .forEach(alarm -> checkShown(member, alarm, health.diagnosis().causes()));
        }
    }

    private static void checkShown(SimProcess member, Alarm alarm, List<Cause> causes) {
        check(causes.stream().takeWhile(cause -> cause.member() != member.id() || !NETWORK_GUESSES.contains(cause.code()))
                .anyMatch(cause -> cause.member() == member.id()), "OWN_REASON",
                "why does not begin with the " + alarm.code() + " of "
                        + member.node().name());
    }
}
