package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.SeedRun;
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

    /// Both members are restarting when the operator begins to add a third.
    @Test
    void anOperatorWaitsForAMemberToTakeTheRequest() {
        assertThat(RepairSimulation.run(73_182_885_306L).violation()).isNull();
    }

    @Test
    void aSeedDeterminesItsRun() {
        assertThat(RepairSimulation.run(1)).isEqualTo(RepairSimulation.run(1));
    }
}
