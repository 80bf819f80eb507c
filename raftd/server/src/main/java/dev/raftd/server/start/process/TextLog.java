package dev.raftd.server.start.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/// Formats log lines as text: the time, the level, the class, the message and its fields.
@NullMarked
public final class TextLog extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
            .withZone(ZoneId.systemDefault());
    /// With these, a message could imitate another log line or control a terminal.
    private static final Pattern UNSAFE = Pattern.compile("[\\r\\n\\x1b]+");
    private static final int LEVEL_WIDTH = 6;

    @Override
    public String doLayout(ILoggingEvent event) {
        StringBuilder message = new StringBuilder().append(event.getFormattedMessage());
        if (event.getKeyValuePairs() != null) {
            event.getKeyValuePairs().forEach(pair -> message.append(' ').append(pair));
        }
        String level = event.getLevel().toString();
        String logger = event.getLoggerName();
        return TIME.format(event.getInstant()) + " " + level + " ".repeat(LEVEL_WIDTH - level.length())
                + logger.substring(logger.lastIndexOf('.') + 1) + ": " + UNSAFE.matcher(message).replaceAll(" | ") + "\n"
                + ThrowableProxyUtil.asString(event.getThrowableProxy());
    }
}
