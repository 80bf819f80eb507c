package dev.raftd.server.protocol.admin;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import dev.raftd.api.ClusterToken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

/// Keeps the first and the last lines of the process's log in memory, so that `raftctl bundle` can fetch them. The first lines contain the
/// configuration. No line contains the cluster token. Thread-safe.
public final class RecentLogLines extends AppenderBase<ILoggingEvent> {
    public static final String NAME = "RECENT";
    private static final int FIRST_LINES = 10;
    private static final int LAST_LINES = 1_000;
    private static final int LENGTH_MAX = 2_000;

    private final List<String> firstLines = new ArrayList<>();
    private final ArrayDeque<String> lastLines = new ArrayDeque<>();

    @Override
    protected void append(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        String logger = event.getLoggerName();
        String line = event.getInstant() + " " + event.getLevel() + " " + logger.substring(logger.lastIndexOf('.') + 1) + ": "
                + event.getFormattedMessage() + fields(event)
                + (thrown == null ? "" : " | " + thrown.getClassName() + ": " + thrown.getMessage());
        String singleLine = ClusterToken.hiddenIn(line.replaceAll("[\\r\\n\\x1b]+", " | "));
        String truncated = singleLine.length() > LENGTH_MAX ? singleLine.substring(0, LENGTH_MAX) : singleLine;
        synchronized (lastLines) {
            if (firstLines.size() < FIRST_LINES) {
                firstLines.add(truncated);
                return;
            }
            lastLines.add(truncated);
            if (lastLines.size() > LAST_LINES) {
                lastLines.removeFirst();
            }
        }
    }

    private static String fields(ILoggingEvent event) {
        List<KeyValuePair> pairs = event.getKeyValuePairs();
        return pairs == null ? "" : pairs.stream().map(pair -> " " + pair).collect(Collectors.joining());
    }

    String text() {
        synchronized (lastLines) {
            return Stream.concat(firstLines.stream(), lastLines.stream()).map(line -> line + "\n").collect(Collectors.joining());
        }
    }

    /// The lines kept for this process; empty if this appender is not configured.
    static RecentLogLines ofThisProcess() {
        ILoggerFactory factory = LoggerFactory.getILoggerFactory();
        return factory instanceof LoggerContext context
                && context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(NAME) instanceof RecentLogLines recent
                        ? recent
                        : new RecentLogLines();
    }
}
