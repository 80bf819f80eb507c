package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.SimulationResult;
import org.junit.jupiter.api.Test;

final class CopySceneTest {
    @Test
    void aMemberAtItsLimitOfRepairsHasToRecoverOnlyAfterTheHour() {
        SimulationResult result = CopyScene.run(1, scene -> () -> {
            for (int i = 0; i <= Deployment.POLICY.limit(); i++) {
                scene.cluster.machines.getLast().replaceVolume(new SimDisk());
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
            scene.pass(RunParameters.SECOND);
            assertThat(isConnected(scene)).isTrue();

            scene.separateLeadersAfter(1);
            scene.pass(RunParameters.SECOND);
            assertThat(isConnected(scene)).isFalse();
        });
        assertThat(result.violation()).isNull();
    }

    private static boolean isConnected(CopyScene scene) {
        return scene.cluster.machines.stream().allMatch(machine -> scene.world.net.isConnected(machine, scene.world.node(1)));
    }

    @Test
    void aRequestThatADeposedLeaderLosesIsRepeated() {
        SimulationResult result = CopyScene.run(1, scene -> () -> {
            scene.healCopy();
            SimProcess leader = scene.leaders().findFirst().orElseThrow();
            scene.world.net.isolate(leader.node());
            scene.world.events.after(10 * RunParameters.SECOND, scene::healNetwork);
            scene.request(leader, new FollowCommand.RequestVerification(), "CATCHES_UP",
                    () -> CopyScene.status(leader).verification() != null);
        });
        assertThat(result.violation()).isNull();
    }
}
