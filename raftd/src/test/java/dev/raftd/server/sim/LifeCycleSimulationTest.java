package dev.raftd.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LifeCycleSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("full") ? 64 : 24;

    @Test
    @Tag("random")
    void noSeedViolatesAnInvariantAndAllSituationsOccur() throws InterruptedException {
        SeedRun.Summary summary = new SeedRun(1, SEEDS, LifeCycleSimulation::run, () -> true, _ -> {}).run(2);
        assertThat(summary.violations()).extracting(result -> "seed " + result.seed() + ": " + result.violation()).isEmpty();
        assertThat(summary.coverage()).containsKeys("start: FOUND", "start: JOIN", "start: CONTINUE", "import", "cluster forced",
                "forced cluster completed", "start fails: data_missing", "start fails: corrupt", "start fails: other_member",
                "start fails: not_a_member", "start fails: set_aside", "cluster replaced in place");
    }

    @Test
    void aSeedDeterminesItsRun() {
        assertThat(LifeCycleSimulation.run(6)).isEqualTo(LifeCycleSimulation.run(6));
    }

    @ParameterizedTest
    @ValueSource(longs = {582966366101L, 582966366141L})
    void aRepairedMemberThatHasMovedSurvivesACrashWhileItForcesANewCluster(long seed) {
        assertThat(LifeCycleSimulation.run(seed).violation()).isNull();
    }

    @Test
    void aMemberThatLosesItsVolumeBeforeItsAnnouncementIsRefused() {
        assertThat(LifeCycleSimulation.run(806330813568L).violation()).isNull();
    }
}
