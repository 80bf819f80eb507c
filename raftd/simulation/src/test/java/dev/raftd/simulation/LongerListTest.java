package dev.raftd.simulation;

import static dev.raftd.simulation.RepairWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.disk.SimDisk;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A cluster of one gets a list of three, amid power cuts. [RepairWorld] fails a run in which a member starts in a second cluster.
final class LongerListTest {
    private static final int SEEDS = 15;

    @Test
    void foundersDoNotStartBesideTheRunningMember() {
        simulate(false, world -> {
            disturb(world, world.machines.subList(1, 3));
            assertThat(world.running()).containsExactly(world.machines.getFirst().member());
        });
    }

    @Test
    void theMemberStartsAgainOnlyWithoutItsData() {
        simulate(false, world -> {
            RepairMachine first = world.machines.getFirst();
            first.stop();
            world.founderCount = 3;
            world.beginHistory(RepairWorld.foundedBy(3));
            disturb(world, world.machines);
            assertThat(first.member()).isNull();
            first.replaceVolume(new SimDisk());
            await(world, world::isWhole);
        });
    }

    @Test
    void withSelfRepairTheClusterGrows() {
        simulate(true, world -> {
            disturb(world, world.machines);
            world.skipAnHour();
            await(world, world::isWhole);
        });
    }

    @Test
    void aMemberThatHasJustAddedAnotherSurvivesAPowerCut() {
        simulate(true, world -> {
            RepairMachine first = world.machines.getFirst();
            await(world, () -> first.member().replica.membersNow().members().size() > 1);
            first.stop();
            first.repairsItself = false;
            await(world, world::isWhole);
        });
    }

    private static void simulate(boolean selfRepair, Consumer<RepairWorld> play) {
        SimulationLogging.disable();
        for (long seed = 1; seed <= SEEDS; seed++) {
            RepairWorld world = new RepairWorld(seed, List.of(1), 16 << 10);
            SimulationResult result = world.run(() -> {
                await(world, world::isWhole);
                var _ = List.of(world.addMachine(3), world.addMachine(3));
                world.updateLists();
                world.machines.forEach(machine -> machine.repairsItself = selfRepair);
                play.accept(world);
            });
            assertThat(result.violation()).as("seed %d", seed).isNull();
        }
    }

    private static void disturb(RepairWorld world, List<RepairMachine> machines) {
        for (int i = 0; i < 8; i++) {
            world.random.pick(machines).restart();
            world.events.run(world.events.nowNanos() + world.random.between(1, SECOND), () -> true);
        }
    }

    private static void await(RepairWorld world, BooleanSupplier condition) {
        world.machines.forEach(RepairMachine::start);
        world.events.run(world.events.nowNanos() + 120 * SECOND, () -> !condition.getAsBoolean());
        assertThat(condition.getAsBoolean()).isTrue();
    }
}
