package dev.raftd.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.insight.inspect.Alarms;
import dev.raftd.server.lifecycle.repair.RepairVolume;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class SimulationLoggingTest {
    @Test
    void simulatedMembersLogOnlyUncaughtFailures() {
        SimulationLogging.disable();
        assertThat(LoggerFactory.getLogger(Alarms.class).isErrorEnabled()).isFalse();
        assertThat(LoggerFactory.getLogger(RepairVolume.class).isErrorEnabled()).isFalse();
        assertThat(LoggerFactory.getLogger(Uncaught.class).isErrorEnabled()).isTrue();
    }
}
