package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.SeedRun;
import dev.raftd.simulation.world.SimulationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SwitchSimulationTest {
    private static final int SEEDS = 60;

    @Test
    @Tag("full")
    @Tag("gate")
    void noSeedViolatesAnInvariantAndAllSituationsOccur() throws InterruptedException {
        SeedRun.Summary summary = new SeedRun(1, SEEDS, SwitchSimulation::run, () -> true, _ -> {}).run(2);
        assertThat(summary.violations()).extracting(result -> "seed " + result.seed() + ": " + result.violation()).isEmpty();
        assertThat(summary.coverage()).containsKeys("answer lost", "intruder", "power cut during a write", "write acknowledged: forwarding",
                "write acknowledged: switched", "write: source_unavailable, unknown", "REFUSED: the copy's leader has changed",
                "UNDONE: the copy's leader has changed", "UNDONE: the source accepts changes in spite of the fence",
                "UNDONE: the source's alarms have changed");
        for (String reason : new String[]{"REFUSED: another client", "UNDONE: a member of the fenced source", "does not answer"}) {
            assertThat(summary.coverage().keySet()).as(reason).anyMatch(name -> name.contains(reason));
        }
    }

    @Test
    void aSeedKeepsTheInvariantsAndDeterminesItsRun() {
        SimulationResult result = SwitchSimulation.run(1);
        assertThat(result.violation()).isNull();
        assertThat(SwitchSimulation.run(1)).isEqualTo(result);
    }
}
