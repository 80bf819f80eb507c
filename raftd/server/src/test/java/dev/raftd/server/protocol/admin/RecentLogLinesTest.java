package dev.raftd.server.protocol.admin;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

class RecentLogLinesTest {
    private final Logger logger = ((LoggerContext) LoggerFactory.getILoggerFactory()).getLogger("dev.raftd.Example");
    private final RecentLogLines recent = new RecentLogLines();

    private void log(String message) {
        recent.doAppend(new LoggingEvent("", logger, Level.INFO, message, null, null));
    }

    @Test
    void fieldsAreKept() {
        recent.start();
        LoggingEvent event = new LoggingEvent("", logger, Level.INFO, "starting with these flags", null, null);
        event.addKeyValuePair(new KeyValuePair("name", "infra0"));
        recent.doAppend(event);
        assertThat(recent.text()).endsWith(" INFO Example: starting with these flags name=\"infra0\"\n");
    }

    @Test
    void firstAndNewestLinesAreKeptOneLineForEachEvent() {
        recent.start();
        for (int i = 0; i < 1_500; i++) {
            log("event " + i);
        }
        log("two\nlines " + "x".repeat(5_000));

        List<String> lines = recent.text().lines().toList();
        assertThat(lines).hasSize(1_010);
        assertThat(lines.getFirst()).endsWith(" INFO Example: event 0");
        assertThat(lines.get(9)).endsWith(" INFO Example: event 9");
        assertThat(lines.get(10)).endsWith(" INFO Example: event 501");
        assertThat(lines.getLast()).contains(" INFO Example: two | lines x").hasSize(2_000);
    }

    @Test
    void theClusterTokenIsHidden() {
        recent.start();
        log("raftd restore /backup '--initial-cluster-token=two words'");
        log("settings: --cluster-token=(hidden) --id=1");
        assertThat(recent.text()).contains("'--initial-cluster-token=(hidden)\n", "--cluster-token=(hidden) --id=1")
                .doesNotContain("words");
    }
}
