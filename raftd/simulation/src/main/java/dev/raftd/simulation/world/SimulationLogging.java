package dev.raftd.simulation.world;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.raftd.server.base.reply.Uncaught;
import org.slf4j.LoggerFactory;

/// Disables logging, because thousands of simulated members would log too much. A failure that no caller handles is still logged.
final class SimulationLogging {
    static {
        setLevel("dev.raftd.server", Level.OFF);
        setLevel(Uncaught.class.getName(), Level.WARN);
    }

    private SimulationLogging() {}

    private static void setLevel(String name, Level level) {
        if (LoggerFactory.getLogger(name) instanceof Logger logger) {
            logger.setLevel(level);
        }
    }

    static void disable() {
        // loading the class is sufficient
    }
}
