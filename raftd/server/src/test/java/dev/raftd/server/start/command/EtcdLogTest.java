package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.Dialect;
import dev.raftd.server.start.settings.LogOutputs;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.settings.Sources;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.event.KeyValuePair;

final class EtcdLogTest {
    @Test
    void aLineIsAJsonObjectWithTheFieldsOfTheEvent() {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName("dev.raftd.server.start.command.EtcdCommand");
        event.setLevel(Level.INFO);
        event.setInstant(Instant.parse("2026-01-02T03:04:05.678901Z"));
        event.setMessage("a \"quoted\" word");
        event.addKeyValuePair(new KeyValuePair("snapshot-catchup-entries", 1_000L));
        event.addKeyValuePair(new KeyValuePair("v2-deprecation", "write-only"));
        assertThat(new EtcdLog().doLayout(event)).isEqualTo("""
                {"level":"info","ts":"2026-01-02T03:04:05.678901Z","caller":"EtcdCommand","msg":"a \\"quoted\\" word",\
                "snapshot-catchup-entries":1000,"v2-deprecation":"write-only"}
                """);
    }

    private static LoggerContext defaultLog() {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        DefaultLog.applyTo(context);
        return context;
    }

    @Test
    void recentLinesAreKeptForTheBundle(@TempDir Path dir) throws Exception {
        LoggerContext context = defaultLog();
        EtcdLog.configure(context, "json", "info", new LogOutputs(List.of(dir.resolve("etcd.log").toString()), null));
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        assertThat(root.getAppender("RECENT").isStarted()).isTrue();
        assertThat(root.getAppender("STDERR")).isNull();
        root.info("a line");
        context.stop();
        assertThat(dir.resolve("etcd.log")).content().contains("\"msg\":\"a line\"");
    }

    @Test
    void theConsoleFormatShowsTheFields() throws Exception {
        Logger root = defaultLog().getLogger(Logger.ROOT_LOGGER_NAME);
        ConsoleAppender<ILoggingEvent> console = (ConsoleAppender<ILoggingEvent>) root.getAppender("STDERR");
        LoggingEvent event = new LoggingEvent("", root, Level.INFO, "two\nlines", null, null);
        assertThat(new String(console.getEncoder().encode(event), StandardCharsets.UTF_8)).endsWith(" INFO  ROOT: two | lines\n");
        event.addKeyValuePair(new KeyValuePair("name", "infra0"));
        event.addKeyValuePair(new KeyValuePair("snapshot-count", 5));
        assertThat(new String(console.getEncoder().encode(event), StandardCharsets.UTF_8))
                .endsWith(" INFO  ROOT: two | lines name=\"infra0\" snapshot-count=\"5\"\n");
    }

    @Test
    void theConsoleFormatUsesTheLevelAndTheOutputs(@TempDir Path dir) throws Exception {
        LoggerContext context = defaultLog();
        EtcdLog.configure(context, "console", "warn", new LogOutputs(List.of(dir.resolve("etcd.log").toString()), null));
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.info("hidden");
        root.warn("shown");
        context.stop();
        assertThat(dir.resolve("etcd.log")).content().hasLineCount(1).endsWith(" WARN  ROOT: shown\n");
    }

    private static Sources flags(String... words) throws UsageException {
        Sources sources = new Sources(Dialect.ETCD, Map.of());
        sources.readFlags(new ArrayDeque<>(List.of(words)));
        return sources;
    }

    @Test
    void etcdsFlagsRotateTheFile(@TempDir Path dir) throws Exception {
        Sources sources = flags("--enable-log-rotation", "--log-outputs=" + dir.resolve("etcd.log"),
                "--log-rotation-config-json={\"MaxSize\": 1, \"maxage\": null, \"size\": 2}");
        LoggerContext context = defaultLog();
        EtcdLog.configure(context, "json", "info", LogOutputs.of(sources));
        for (int i = 0; i < 11; i++) {
            context.getLogger("test").info("x".repeat(100_000));
        }
        context.stop();
        assertThat(dir.resolve("etcd.log")).content().hasLineCount(1);
        assertThat(dir).isDirectoryContaining("glob:**/etcd-*.log");
        assertThat(sources.warnings()).singleElement().asString().contains("'size' has no effect");
    }

    @Test
    void onlyTheOwnerCanReadALogFile(@TempDir Path dir) throws Exception {
        Path file = dir.resolve("logs/etcd.log");
        LoggerContext context = defaultLog();
        EtcdLog.configure(context, "json", "info", LogOutputs.of(flags("--log-outputs=" + file)));
        context.stop();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    }

    @Test
    void aRotationWithoutAFileGetsAWarning() throws Exception {
        Sources sources = flags("--enable-log-rotation", "--log-rotation-config-json={");
        assertThat(LogOutputs.of(sources).rotation()).isNull();
        assertThat(sources.warnings()).containsExactly("--enable-log-rotation has no effect without a file in --log-outputs");
    }

    @Test
    void invalidLimitsAreRejected() {
        for (String json : List.of("{", "[]", "{} x", "{\"maxsize\": true}", "{\"maxage\": -1}", "{\"maxsize\": 0.5}",
                "{\"compress\": 1}")) {
            assertThatThrownBy(() -> LogOutputs.of(flags("--enable-log-rotation", "--log-outputs=a", "--log-rotation-config-json=" + json)))
                    .as(json).isInstanceOf(UsageException.class).hasMessageStartingWith("--log-rotation-config-json: ");
        }
    }

    @Test
    void aSettingWithoutItsFeatureGetsAWarning() throws Exception {
        Sources sources = flags("--log-rotation-config-json={}", "--backup-retention=1h", "--record-size=1GiB", "--record=a");
        var _ = MemberConfig.of(sources);
        assertThat(sources.warnings()).containsExactly("--log-rotation-config-json has no effect without --enable-log-rotation",
                "--backup-retention has no effect without --backup-to");
    }

    @Test
    void anUnknownFormatIsRejected() {
        assertThatThrownBy(() -> EtcdLog.configure(defaultLog(), "xml", "info", new LogOutputs(List.of("stderr"), null)))
                .hasMessage("--log-format: 'xml' is not json or console");
    }
}
