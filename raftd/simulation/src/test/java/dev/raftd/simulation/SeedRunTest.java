package dev.raftd.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.InvariantError;
import dev.raftd.simulation.scenarios.Simulation;
import dev.raftd.simulation.world.SimOptions;
import org.junit.jupiter.api.Test;

class SeedRunTest {
    @Test
    void anErrorInTheSimulationIsReported() {
        SeedRun run = new SeedRun(1, 10, seed -> Simulation.run(seed, SimOptions.DEFAULT), () -> {
            throw new InvariantError("thrown by the test");
        }, summary -> {});
        assertThatThrownBy(() -> run.run(1)).hasRootCauseMessage("thrown by the test");
    }
}
