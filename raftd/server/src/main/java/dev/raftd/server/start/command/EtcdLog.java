package dev.raftd.server.start.command;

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
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.process.JournalStream;
import dev.raftd.server.start.process.RotatingLog;
import dev.raftd.server.start.process.RotatingLog.Rotation;
import dev.raftd.server.start.settings.LogOutputs;
import dev.raftd.system.PrivateFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

/// Formats log lines like etcd: one JSON object per line, with `level`, `ts`, `caller`, `msg` and additional fields.
final class EtcdLog extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final JsonFactory JSON = new JsonFactory();

    EtcdLog() {}

    /// Configures the format, the level and the outputs of the process's log.
    static void configure(String format, String level, LogOutputs outputs) throws UsageException {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        if (format.equals("text") && outputs.names().equals(List.of("stderr")) && !JournalStream.ERR.isConnected()) {
            // as in DefaultLog
            context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).setLevel(level(level));
        } else {
            configure(context, format, level, outputs);
        }
    }

    static void configure(LoggerContext context, String format, String level, LogOutputs outputs) throws UsageException {
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        Layout<ILoggingEvent> layout = layout(format, root);
        layout.setContext(context);
        layout.start();
        root.setLevel(level(level));
        // the other appender stays attached: it keeps the recent lines for 'raftctl bundle'
        root.detachAppender(DefaultLog.STDERR);
        for (String output : outputs.names()) {
            OutputStreamAppender<ILoggingEvent> appender = appender(context, output, outputs.rotation());
            LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
            encoder.setContext(context);
            encoder.setLayout(LogOutputs.isFile(output) ? layout : withPriorities(layout, output));
            appender.setContext(context);
            appender.setEncoder(encoder);
            encoder.start();
            appender.start();
            if (!appender.isStarted()) {
                throw unwritable(output);
            }
            root.addAppender(appender);
        }
    }

    private static Layout<ILoggingEvent> layout(String format, Logger root) throws UsageException {
        return switch (format) {
            // etcd treats an empty format as the default
            case "json", "" -> new EtcdLog();
            case "console", "text" -> {
                OutputStreamAppender<ILoggingEvent> stderr = (OutputStreamAppender<ILoggingEvent>) root.getAppender(DefaultLog.STDERR);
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

    private static Layout<ILoggingEvent> withPriorities(Layout<ILoggingEvent> layout, String output) {
        JournalStream stream = output.equals("stdout") ? JournalStream.OUT : JournalStream.ERR;
        return new LayoutBase<>() {
            @Override
            public String doLayout(ILoggingEvent event) {
                return stream.mark(org.slf4j.event.Level.valueOf(event.getLevel().toString()), layout.doLayout(event));
            }
        };
    }

    private static OutputStreamAppender<ILoggingEvent> appender(LoggerContext context, String output, @Nullable Rotation rotation)
            throws UsageException {
        if (!LogOutputs.isFile(output)) {
            ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
            console.setTarget(output.equals("stdout") ? "System.out" : "System.err");
            return console;
        }
        // etcd also accepts a file's URL
        String path = output.replaceFirst("^file://(localhost)?/", "/");
        try {
            if (rotation == null) {
                FileAppender<ILoggingEvent> file = new FileAppender<>();
                file.setFile(PrivateFiles.prepare(Path.of(path)).toString());
                return file;
            }
            OutputStreamAppender<ILoggingEvent> rotating = new OutputStreamAppender<>();
            rotating.setContext(context);
            rotating.setOutputStream(new RotatingLog(Path.of(path), rotation,
                    Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("log-rotation").factory())));
            return rotating;
        } catch (IOException e) {
            throw unwritable(output);
        }
    }

    private static UsageException unwritable(String output) {
        return new UsageException("--log-outputs: cannot write to '" + output + "'; specify a file in a writable directory, or stderr");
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
