package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.SeedRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HistorySimulationTest {
    private static final int SEEDS = Integer.getInteger("history.seeds", 90);

    @Test
    @Tag("random")
    void noSeedViolatesAnInvariantAndAllSituationsOccur() throws InterruptedException {
        SeedRun.Summary summary = new SeedRun(1, SEEDS, HistorySimulation::run, () -> true, _ -> {}).run(2);
        assertThat(summary.violations()).extracting(result -> "seed " + result.seed() + ": " + result.violation()).isEmpty();
        assertThat(summary.coverage()).containsKeys("original after a stale copy", "founded again", "majority rolled back",
                "removal rolled back", "empty cluster stopped", "empty single member refuses", "founded again alone",
                "early copy of a removed member", "only a lease grant", "only a new user", "only a put and a restart");
    }
}
