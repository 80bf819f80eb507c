package dev.raftd.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CopySceneTest {
    @Test
    void aMemberAtItsLimitOfRepairsHasToRecoverOnlyAfterTheHour() {
        SimulationResult result = CopyScene.run(1, scene -> () -> {
            for (int i = 0; i <= RepairWorld.POLICY.limit(); i++) {
                scene.world.machines.getLast().replaceVolume(new SimDisk());
                scene.healCopy();
            }
        });
        assertThat(result.violation()).isNull();
        assertThat(result.coverage()).containsEntry("limit of repairs outwaited", 1L);
    }
}
