package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.RunParameters.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.SimService;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimulationResult;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A cluster of one gets a list of three, amid power cuts. [Deployment] fails a run in which a member starts in a second cluster.
final class LongerListTest {
    private static final int SEEDS = 15;

    @Test
    void foundersDoNotStartBesideTheRunningMember() {
        simulate(false, cluster -> {
            disturb(cluster, cluster.machines.subList(1, 3));
            assertThat(cluster.running()).containsExactly(cluster.machines.getFirst().member());
        });
    }

    @Test
    void theMemberStartsAgainOnlyWithoutItsData() {
        simulate(false, cluster -> {
            SimNode first = cluster.machines.getFirst();
            first.stop();
            cluster.rules.founderCount = 3;
            cluster.rules.beginHistory(Deployment.foundedBy(3));
            disturb(cluster, cluster.machines);
            assertThat(first.member()).isNull();
            first.replaceVolume(new SimDisk());
            await(cluster, cluster::isWhole);
        });
    }

    @Test
    void withSelfRepairTheClusterGrows() {
        simulate(true, cluster -> {
            disturb(cluster, cluster.machines);
            cluster.skipAnHour();
            await(cluster, cluster::isWhole);
        });
    }

    @Test
    void aMemberThatHasJustAddedAnotherSurvivesAPowerCut() {
        simulate(true, cluster -> {
            SimNode first = cluster.machines.getFirst();
            await(cluster, () -> first.member().replica().membersNow().members().size() > 1);
            first.stop();
            SimService.of(first).repairsItself = false;
            await(cluster, cluster::isWhole);
        });
    }

    private static void simulate(boolean selfRepair, Consumer<Deployment> play) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Deployment cluster = new Deployment(seed, List.of(1), 16 << 10);
            SimulationResult result = cluster.world.run(() -> {
                await(cluster, cluster::isWhole);
                var _ = List.of(cluster.addMachine(3), cluster.addMachine(3));
                cluster.updateLists();
                cluster.machines.forEach(machine -> SimService.of(machine).repairsItself = selfRepair);
                play.accept(cluster);
            });
            assertThat(result.violation()).as("seed %d", seed).isNull();
        }
    }

    private static void disturb(Deployment cluster, List<SimNode> machines) {
        for (int i = 0; i < 8; i++) {
            cluster.world.random.pick(machines).restart();
            cluster.world.pass(cluster.world.random.between(1, SECOND));
        }
    }

    private static void await(Deployment cluster, BooleanSupplier condition) {
        cluster.machines.forEach(SimNode::start);
        cluster.world.pass(120 * SECOND, () -> !condition.getAsBoolean());
        assertThat(condition.getAsBoolean()).isTrue();
    }
}
