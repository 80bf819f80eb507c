package dev.raftd.server.command;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.raftd.server.process.UsageException;
import java.io.IOException;
import java.io.StringWriter;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

/// Formats log lines like etcd: one JSON object per line, with `level`, `ts`, `caller`, `msg` and additional fields.
final class EtcdLog extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final JsonFactory JSON = new JsonFactory();

    EtcdLog() {}

    /// Configures the format, the level and the outputs of the process's log.
    ///
    /// @param outputs `default`, `stderr`, `stdout`, `systemd/journal` or files
    static void configure(String format, String level, List<String> outputs) throws UsageException {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        if (format.equals("text") && outputs.equals(List.of("stderr"))) {
            // as in logback.xml
            context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(level(level));
        } else {
            configure(context, format, level, outputs);
        }
    }

    static void configure(LoggerContext context, String format, String level, List<String> outputs) throws UsageException {
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        Layout<ILoggingEvent> layout = layout(format, root);
        layout.setContext(context);
        layout.start();
        root.setLevel(level(level));
        // logback.xml's other appender stays attached: it keeps the recent lines for 'raftctl bundle'
        root.detachAppender("STDERR");
        for (String output : outputs) {
            OutputStreamAppender<ILoggingEvent> appender = appender(output);
            LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
            encoder.setContext(context);
            encoder.setLayout(layout);
            appender.setContext(context);
            appender.setEncoder(encoder);
            encoder.start();
            appender.start();
            if (!appender.isStarted()) {
                throw new UsageException(
                        "--log-outputs: cannot write to '" + output + "'; specify a file in an existing directory, or stderr");
            }
            root.addAppender(appender);
        }
    }

    private static Layout<ILoggingEvent> layout(String format, Logger root) throws UsageException {
        return switch (format) {
            // etcd treats an empty format as the default
            case "json", "" -> new EtcdLog();
            case "console", "text" -> {
                OutputStreamAppender<ILoggingEvent> stderr = (OutputStreamAppender<ILoggingEvent>) root.getAppender("STDERR");
                yield ((LayoutWrappingEncoder<ILoggingEvent>) stderr.getEncoder()).getLayout();
            }
            default -> throw new UsageException("--log-format: '" + format + "' is not json or console");
        };
    }

    static Level level(String name) throws UsageException {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "debug", "trace", "all" -> Level.DEBUG;
            case "info" -> Level.INFO;
            case "warn", "warning" -> Level.WARN;
            case "error", "dpanic", "panic", "fatal" -> Level.ERROR;
            case "off" -> Level.OFF;
            default -> throw new UsageException("--log-level: '" + name + "' is not debug, info, warn, error, panic or fatal");
        };
    }

    private static OutputStreamAppender<ILoggingEvent> appender(String output) {
        if (output.equals("stdout") || output.equals("stderr") || output.equals("default") || output.equals("systemd/journal")) {
            ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
            console.setTarget(output.equals("stdout") ? "System.out" : "System.err");
            return console;
        }
        FileAppender<ILoggingEvent> file = new FileAppender<>();
        // etcd also accepts a file's URL
        file.setFile(output.replaceFirst("^file://(localhost)?/", "/"));
        return file;
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        String logger = event.getLoggerName();
        StringWriter line = new StringWriter(200);
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("level", event.getLevel().toString().toLowerCase(Locale.ROOT));
            json.writeStringField("ts", TIME.format(event.getInstant()));
            json.writeStringField("caller", logger.substring(logger.lastIndexOf('.') + 1));
            json.writeStringField("msg", event.getFormattedMessage());
            if (event.getKeyValuePairs() != null) {
                for (KeyValuePair pair : event.getKeyValuePairs()) {
                    boolean plain = pair.value instanceof Number || pair.value instanceof Boolean;
                    json.writeObjectField(pair.key, plain ? pair.value : String.valueOf(pair.value));
                }
            }
            if (event.getThrowableProxy() != null) {
                json.writeStringField("stacktrace", ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new AssertionError("writing to memory cannot fail", e);
        }
        return line.append('\n').toString();
    }
}
