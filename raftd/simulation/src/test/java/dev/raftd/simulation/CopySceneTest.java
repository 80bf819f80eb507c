package dev.raftd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.simulation.disk.SimDisk;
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

    @Test
    void healingTheNetworkCancelsAPlannedPartition() {
        SimulationResult result = CopyScene.run(1, scene -> () -> {
            scene.healCopy();
            scene.separateLeadersAfter(1);
            scene.healNetwork();
            scene.pass(RepairWorld.SECOND);
            assertThat(scene.world.separated).isEmpty();

            scene.separateLeadersAfter(1);
            scene.pass(RepairWorld.SECOND);
            assertThat(scene.world.separated).hasSize(1);
        });
        assertThat(result.violation()).isNull();
    }

    @Test
    void aRequestThatADeposedLeaderLosesIsRepeated() {
        SimulationResult result = CopyScene.run(1, scene -> () -> {
            scene.healCopy();
            RepairMember leader = scene.leaders().findFirst().orElseThrow();
            scene.world.separate(leader.machine);
            scene.world.events.after(10 * RepairWorld.SECOND, scene::healNetwork);
            scene.request(leader, new FollowCommand.RequestVerification(), "CATCHES_UP",
                    () -> CopyScene.status(leader).verification() != null);
        });
        assertThat(result.violation()).isNull();
    }
}
