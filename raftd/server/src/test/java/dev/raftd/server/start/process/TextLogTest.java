package dev.raftd.server.start.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.KeyValuePair;

final class TextLogTest {
    /// The format that programs have parsed since the first release.
    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: "
            + "%replace(%replace(%msg %kvp){'[\\r\\n\\x1b]+', ' | '}){' $', ''}%n";

    @ParameterizedTest
    @ValueSource(strings = {"plain", "", "two\r\nlines\n", "\033[2J", "ends with a space "})
    void linesEqualThoseOfThePattern(String message) {
        LoggerContext context = new LoggerContext();
        PatternLayout expected = new PatternLayout();
        expected.setContext(context);
        expected.setPattern(PATTERN);
        expected.start();
        LoggingEvent plain = new LoggingEvent("", context.getLogger("dev.raftd.Raftd"), Level.INFO, message, null, null);
        LoggingEvent full = new LoggingEvent("", context.getLogger("raft"), Level.ERROR, message,
                new IOException("outer", new IllegalStateException("inner")), null);
        full.addKeyValuePair(new KeyValuePair("key", message));
        full.addKeyValuePair(new KeyValuePair("took", 5));

        assertThat(new TextLog().doLayout(plain)).isEqualTo(expected.doLayout(plain));
        assertThat(new TextLog().doLayout(full)).isEqualTo(expected.doLayout(full));
    }
}
