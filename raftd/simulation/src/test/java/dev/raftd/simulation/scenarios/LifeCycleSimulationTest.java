package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.raftd.server.lifecycle.recover.SeenRevision;
import dev.raftd.server.lifecycle.recover.SingleMemberCluster;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.simulation.SeedRun;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.SimService;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LifeCycleSimulationTest {
    private static final int SEEDS = Boolean.getBoolean("full") ? 64 : 24;

    @Test
    @Tag("random")
    void noSeedViolatesAnInvariantAndAllSituationsOccur() throws InterruptedException {
        SeedRun.Summary summary = new SeedRun(25, SEEDS, LifeCycleSimulation::run, () -> true, _ -> {}).run(2);
        assertThat(summary.violations()).extracting(result -> "seed " + result.seed() + ": " + result.violation()).isEmpty();
        assertThat(summary.coverage()).containsKeys("start: FOUND", "start: JOIN", "start: CONTINUE", "import", "cluster forced",
                "forced cluster completed", "start fails: data_missing", "start fails: corrupt", "start fails: other_member",
                "start fails: not_a_member", "start fails: set_aside", "cluster replaced in place");
    }

    @Test
    void aSeedDeterminesItsRun() {
        assertThat(LifeCycleSimulation.run(6)).isEqualTo(LifeCycleSimulation.run(6));
    }

    @Test
    void aRepairedMemberThatHasMovedSurvivesACrashWhileItForcesANewCluster() {
        Deployment cluster = new Deployment(1, List.of(3), 2 << 10);
        cluster.checksPlaces = true;
        RepairScene scene = new RepairScene(cluster, cluster.world.random.fork("episodes"));
        SimNode survivor = cluster.machines.getFirst();
        SimulationResult result = cluster.world.run(() -> {
            scene.write();
            scene.recover();
            survivor.replaceVolume(new SimDisk());
            scene.recover();
            scene.pass(RunParameters.SECOND);
            survivor.moveTo(Deployment.url(11));
            new AddressFiles(survivor.disk()).confirmMove(List.of());
            scene.recover();
            scene.pass(10 * RunParameters.SECOND);

            cluster.machines.forEach(SimNode::stop);
            cluster.rules.beginHistory(7);
            // the process ends after it has rewritten the directory, and the next one has the usual options
            assertThatCode(() -> SingleMemberCluster.make(survivor.disk(), 7, "", () -> SeenRevision.NONE)).doesNotThrowAnyException();
            survivor.start();
            scene.await("its first member", () -> survivor.member() != null && survivor.member().isLeader());
        });
        assertThat(result.violation()).isNull();
    }

    @Test
    void aMemberThatLosesItsVolumeBeforeItsAnnouncementIsRefused() {
        Deployment cluster = new Deployment(1, List.of(3), 2 << 10);
        World world = cluster.world;
        cluster.machines.forEach(machine -> SimService.of(machine).repairsItself = false);
        RepairScene scene = new RepairScene(cluster, world.random.fork("episodes"));
        SimNode victim = cluster.machines.getLast();
        SimulationResult result = world.run(() -> {
            cluster.machines.forEach(SimNode::start);
            // the founders connect before they elect a leader
            scene.await("its handshakes", () -> cluster.running().size() == 3
                    && cluster.running().stream().allMatch(peer -> peer.node() == victim || peer.knows(victim.member())));
            victim.replaceVolume(new SimDisk());
            cluster.rules.allowStartUnlessAnnounced(SimService.of(victim).id);
            victim.start();
            scene.await("an exit", () -> SimService.of(victim).lastExit != null);
        });

        assertThat(result.violation()).isNull();
        assertThat(result.coverage()).containsKey("unannounced id starts again");
        assertThat(SimService.of(victim).lastExit.code()).isEqualTo("data_missing");
    }
}
