package dev.raftd.server.start.process;

import dev.raftd.raft.Logger;
import org.slf4j.LoggerFactory;

/// Writes the core's log lines, which have etcd's wording, to the daemon's log. Confined to the raft loop.
///
/// The core's informational lines are at debug level, because they describe each vote and each dropped message.
public final class CoreLogger implements Logger {
    private static final org.slf4j.Logger LOG = LoggerFactory.getLogger("raft");

    private final LogRateLimiter limiter = new LogRateLimiter(System::nanoTime);

    @Override
    public boolean enabled(Level level) {
        return LOG.isEnabledForLevel(slf4j(level));
    }

    /// Limits the rate of lines that clients or other members can trigger.
    @Override
    public void log(Level level, String message) {
        boolean isLimited = level == Level.WARN || message.contains("; dropping ");
        String line = isLimited ? limiter.filter(message) : message;
        if (line != null) {
            LOG.atLevel(slf4j(level)).log(line);
        }
    }

    private static org.slf4j.event.Level slf4j(Level level) {
        return switch (level) {
            case DEBUG, INFO -> org.slf4j.event.Level.DEBUG;
            case WARN -> org.slf4j.event.Level.WARN;
            case ERROR, FATAL -> org.slf4j.event.Level.ERROR;
        };
    }
}
