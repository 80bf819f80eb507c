package dev.raftd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.InvariantError;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.scenarios.BareDaemon;
import dev.raftd.simulation.world.BrokenInvariant;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ViolationReportTest {
    @Test
    void theReportShowsTheNamedMembersAndEndsWithTheRuleAndTheSeed() {
        World world = new World(1, SimOptions.DEFAULT.withTrace(true));
        SimClients workload = new SimClients(world);
        BareDaemon.addFounders(workload, LongStream.of(1, 2, 12)).forEach(node -> node.startAfter(1_000));
        world.events.run(5 * RunParameters.SECOND, () -> true);
        world.node(12).kill();
        world.events.run(60 * RunParameters.SECOND, () -> true);
        KeyValue padded = new KeyValue(Bytes.utf8("k"), Bytes.utf8("x".repeat(500)), 2, 3, 2, 0);
        world.check(false, Rule.READ, "member 12 and leader 2 have %s in %s", List.of(padded), workload.rules.stores.configuration());

        List<String> lines = ViolationReport.of(1, world.violation());
        assertThat(lines).hasSizeLessThan(40).allMatch(line -> line.length() <= 80 && !line.contains("["))
                .startsWith("seed 1 violates READ after 60.000000 virtual seconds:").contains("member 12: down", "    5.000 s  is killed")
                .endsWith("rule READ, seed 1; involved: member 2, member 12");
        assertThat(String.join(" ", lines).replaceAll(" +", " ")).contains("mod revision 3", "in voters 1 2 12")
                .containsPattern("has no connection to member 12 \\(\\d+ times\\)");
    }

    @Test
    void aFailureOfTheWholeClusterShowsEveryMachine() {
        Deployment cluster = new Deployment(7, List.of(3), 16 << 10);
        World world = cluster.world;
        SimulationResult result = world.run(() -> {
            cluster.machines.forEach(SimNode::start);
            world.events.run(60 * RunParameters.SECOND, () -> !cluster.isWhole());
            throw new InvariantError("thrown by the test");
        });
        assertThat(ViolationReport.of(7, result.violation())).allMatch(line -> line.length() <= 80)
                .anyMatch(line -> line.contains("becomes leader in term")).endsWith("rule NO_BUG, seed 7; involved: m1, m2, m3");
    }

    @Test
    void aFailureInTheStepOfAMachineNamesThatMachine() {
        Deployment cluster = new Deployment(7, List.of(3), 16 << 10);
        World world = cluster.world;
        cluster.machines.forEach(SimNode::start);
        SimulationResult result = world.run(() -> world.node(2).process().run(() -> BrokenInvariant.check(false, "LIMIT", "too many")));
        assertThat(ViolationReport.of(7, result.violation())).contains("  on m2: too many").endsWith("rule LIMIT, seed 7; involved: m2");
    }

    @Test
    void seedsAreGroupedByRule() {
        assertThat(ViolationReport.byRule(List.of(violating(1, "READ"), violating(2, "LEASE"), violating(3, "READ"))))
                .containsExactly("seeds by rule:", "  LEASE (1): 2", "  READ (2): 1 3");
    }

    private static SimulationResult violating(long seed, String rule) {
        return new SimulationResult(seed, new SimulationResult.Violation(rule, "", 0, List.of()), 0, 0, 0, Map.of());
    }
}
