package dev.raftd.simulation.world;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/// Disables logging, because thousands of simulated members would log too much.
final class SimulationLogging {
    static {
        for (String name : new String[]{"dev.raftd.server.store.log", "dev.raftd.server.replica", "dev.raftd.server.network.transport",
                "dev.raftd.server.insight.inspect", "dev.raftd.server.start.startup", "dev.raftd.server.base.task",
                "dev.raftd.server.lifecycle.archive",
                "dev.raftd.server.lifecycle.follow"}) {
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
