package dev.raftd.server.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/// Disables logging, because thousands of simulated members would log too much.
final class SimulationLogging {
    static {
        for (String name : new String[]{"dev.raftd.server.storage", "dev.raftd.server.replica", "dev.raftd.server.transport",
                "dev.raftd.server.inspect", "dev.raftd.server.startup", "dev.raftd.server.task", "dev.raftd.server.archive",
                "dev.raftd.server.follow"}) {
            if (LoggerFactory.getLogger(name) instanceof Logger logger) {
                logger.setLevel(Level.OFF);
            }
        }
    }

    private SimulationLogging() {}

    static void disable() {
        // loading the class is sufficient
    }
}
