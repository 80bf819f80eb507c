package dev.raftd.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.insight.inspect.Alarms;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class SimulationLoggingTest {
    @Test
    void alarmsOfSimulatedMembersAreNotLogged() {
        SimulationLogging.disable();
        assertThat(LoggerFactory.getLogger(Alarms.class).isErrorEnabled()).isFalse();
    }
}
