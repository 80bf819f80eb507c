package dev.raftd.server.start.command;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.raftd.server.protocol.admin.RecentLogLines;
import dev.raftd.server.start.process.TextLog;
import org.jspecify.annotations.NullMarked;

/// Sends the log to standard error, unless Logback was given a file. Reading XML would add 500 classes to every start.
@NullMarked
public final class DefaultLog extends ContextAwareBase implements Configurator {
    static final String STDERR = "STDERR";

    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        // the SDK's debug lines contain session tokens, and its warnings quote the credentials file
        loggers.getLogger("software.amazon.awssdk").setLevel(Level.OFF);
        if (System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
                || ClassLoader.getSystemResource(ClassicConstants.TEST_AUTOCONFIG_FILE) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        applyTo(loggers);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    public static void applyTo(LoggerContext loggers) {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setLayout(new TextLog());
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setTarget("System.err");
        console.setEncoder(encoder);
        Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        attach(root, STDERR, console);
        attach(root, RecentLogLines.NAME, new RecentLogLines());
    }

    private static void attach(Logger root, String name, Appender<ILoggingEvent> appender) {
        appender.setContext(root.getLoggerContext());
        appender.setName(name);
        appender.start();
        root.addAppender(appender);
    }
}
