package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.SeedRun;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimulationResult;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RepairSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("full") ? 60 : 25;

    @Test
    @Tag("random")
    void noSeedViolatesAnInvariantAndAllSituationsOccur() throws InterruptedException {
        SeedRun.Summary summary = new SeedRun(1, SEEDS, RepairSimulation::run, () -> true, _ -> {}).run(2);
        assertThat(summary.violations()).extracting(result -> "seed " + result.seed() + ": " + result.violation()).isEmpty();
        assertThat(summary.coverage()).containsKeys("start: FOUND", "start: JOIN", "start: CONTINUE", "answer: WAIT", "snapshot received",
                "start fails: corrupt", "start fails: data_rolled_back", "power cut during a write",
                "silent learner ignored", "stranger refused");
    }

    /// All members are restarting when the operator begins.
    @Test
    void anOperatorWaitsForAMemberToTakeTheRequest() {
        Deployment cluster = new Deployment(1, List.of(3), 16 << 10);
        RepairScene scene = new RepairScene(cluster, cluster.world.random.fork("episodes"));
        SimulationResult result = cluster.world.run(() -> {
            scene.write();
            scene.recover();
            cluster.machines.forEach(SimNode::restart);
            scene.enableUsers();
        });
        assertThat(result.violation()).isNull();
        assertThat(cluster.running()).isNotEmpty().allMatch(member -> member.turns().store().auth().isEnabled());
    }

    @Test
    void aSeedDeterminesItsRun() {
        assertThat(RepairSimulation.run(1)).isEqualTo(RepairSimulation.run(1));
    }
}
