package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.SeedRun;
import dev.raftd.simulation.world.SimulationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SitesSimulationTest {
    private static final int SEEDS = 12;

    @Test
    @Tag("full")
    @Tag("gate")
    void noSeedViolatesAnInvariantAndAllSituationsOccur() throws InterruptedException {
        SeedRun.Summary summary = new SeedRun(1, SEEDS, SitesSimulation::run, () -> true, _ -> {}).run(2);
        assertThat(summary.violations()).extracting(result -> "seed " + result.seed() + ": " + result.violation()).isEmpty();
        assertThat(summary.coverage()).containsKeys("best leader in the first election", "best leader after faults",
                "message overtook data", "entries took longer than an election timeout", "can-stop with NONE: yes");
    }

    @Test
    void aSeedKeepsTheInvariantsAndDeterminesItsRun() {
        SimulationResult result = SitesSimulation.run(1);
        assertThat(result.violation()).isNull();
        assertThat(SitesSimulation.run(1)).isEqualTo(result);
    }
}
