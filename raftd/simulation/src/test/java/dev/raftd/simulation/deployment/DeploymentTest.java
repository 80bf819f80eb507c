package dev.raftd.simulation.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.simulation.scenarios.IdleWorlds;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeploymentTest {
    private static final long SECOND = RunParameters.SECOND;

    private final Deployment cluster = new Deployment(1, List.of(3), 2 << 10);
    private final World world = cluster.world;
    private final SimNode first = cluster.machines.getFirst();

    private void play(Runnable script) {
        cluster.machines.forEach(machine -> SimService.of(machine).repairsItself = false);
        SimulationResult result = world.run(() -> {
            cluster.machines.forEach(SimNode::start);
            world.pass(60 * SECOND, () -> !cluster.isWhole());
            assertThat(cluster.isWhole()).isTrue();
            script.run();
        });
        assertThat(result.violation()).isNull();
    }

    @Test
    void aSuccessorAtASilentAddressIsAcceptedOnceTheOldStreamHasEnded() {
        play(() -> {
            first.kill();
            world.pass(SECOND);
            world.net.path(2, first.id()).cut(60 * SECOND);
            first.start();
            world.pass(10 * SECOND);
            assertThat(world.node(2).member().knows(first.member())).isTrue();
        });
    }

    @Test
    void aStoppedMachineIgnoresTheRestartAfterAnEarlierFault() {
        play(() -> {
            first.kill();
            first.startAfter(SECOND);
            first.stop();
            world.pass(2 * SECOND);
            assertThat(first.process()).isNull();
        });
    }

    @Test
    void aMemberThatHoldsBackItsWritesDoesNotSpin() {
        cluster.checksPlaces = true;
        play(() -> {
            world.leader().node().disk().moveAway(true);
            long steps = world.events.steps();
            for (int i = 0; i < 20; i++) {
                cluster.running().forEach(member -> IdleWorlds.put(member, Bytes.EMPTY));
                world.pass(SECOND / 10);
            }
            assertThat(world.events.steps() - steps).isLessThan(10_000);
        });
    }
}
