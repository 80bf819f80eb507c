package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.SeedRun;
import dev.raftd.simulation.world.SimulationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BackupSimulationTest {
    private static final int SEEDS = 60;

    @Test
    @Tag("full")
    @Tag("gate")
    void noSeedViolatesAnInvariantAndAllSituationsOccur() throws InterruptedException {
        SeedRun.Summary summary = new SeedRun(1, SEEDS, BackupSimulation::run, () -> true, _ -> {}).run(2);
        assertThat(summary.violations()).extracting(result -> "seed " + result.seed() + ": " + result.violation()).isEmpty();
        assertThat(summary.coverage()).containsKeys("timeline: restore", "timeline: rollback", "alarm after a rollback", "listed: gap",
                "not OK: gap", "not OK: backup fails", "target accepted", "second cluster stays out", "archive taken over",
                "returned after a second cluster",
                "deleted: snap", "deleted: chunk", "revert served", "revert refused", "start: JOIN", "target: DOWN", "target: STALLS",
                "target: FULL", "target: LOSES_ANSWERS", "write refused after a rollback", "read refused after a rollback",
                "rollback accepted", "restore asks for the timeline", "empty volume beside its archive", "served without the archive",
                "rollback found before the first answer");
    }

    @Test
    void aSeedKeepsTheInvariantsAndDeterminesItsRun() {
        SimulationResult result = BackupSimulation.run(1);
        assertThat(result.violation()).isNull();
        assertThat(BackupSimulation.run(1)).isEqualTo(result);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aStoreThatRecursAfterARollbackHasANewAge() {
        assertThat(BackupSimulation.run(361).violation()).isNull();
    }
}
