package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.SeedRun;
import dev.raftd.simulation.world.SimulationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FollowSimulationTest {
    private static final int SEEDS = 60;

    @Test
    @Tag("full")
    @Tag("gate")
    void noSeedViolatesAnInvariantAndAllSituationsOccur() throws InterruptedException {
        SeedRun.Summary summary = new SeedRun(1, SEEDS, FollowSimulation::run, () -> true, _ -> {}).run(2);
        assertThat(summary.violations()).extracting(result -> "seed " + result.seed() + ": " + result.violation()).isEmpty();
        assertThat(summary.coverage()).containsKeys("import", "start: JOIN", "volume lost", "power cut during a write", "fragment",
                "watch broken", "silent watch cancelled", "read served", "read refused", "source member: FOREIGN", "verdict: equal",
                "verdict: different", "users denied", "stopped copy is outdated");
        for (String reason : new String[]{"has compacted", "other events", "the source is at revision", "another cluster", "the hash"}) {
            assertThat(summary.coverage().keySet()).as(reason).anyMatch(name -> name.startsWith("stop: ") && name.contains(reason));
        }
    }

    @Test
    void aSeedKeepsTheInvariantsAndDeterminesItsRun() {
        SimulationResult result = FollowSimulation.run(1);
        assertThat(result.violation()).isNull();
        assertThat(FollowSimulation.run(1)).isEqualTo(result);
    }
}
