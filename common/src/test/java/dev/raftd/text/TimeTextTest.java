package dev.raftd.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeTextTest {
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-05T14:30:00+01:00[Europe/Berlin]");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-03-05T10:00:00Z                | 2026-03-05T10:00:00Z
            2026-03-05t10:00:00.123456789z      | 2026-03-05T10:00:00.123Z
            2026-03-05 10:00:00,5-05:00         | 2026-03-05T15:00:00.500Z
            2026-03-05 10:00:00 +0200           | 2026-03-05T08:00:00Z
            2026-03-05 10:00 UTC                | 2026-03-05T10:00:00Z
            2026-03-05 10:00                    | 2026-03-05T09:00:00Z
            2025-07-01T10:00:00                 | 2025-07-01T08:00:00Z
            2026-03-05                          | 2026-03-04T23:00:00Z
            14:29:30                            | 2026-03-05T13:29:30Z
            23:10                               | 2026-03-04T22:10:00Z
            10m                                 | 2026-03-05T13:20:00Z
            1d1.5h ago                          | 2026-03-04T12:00:00Z
            """)
    void parsesTimes(String text, Instant expected) {
        assertThat(TimeText.millis(text, NOW)).isEqualTo(expected.toEpochMilli());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10", "-10m", "25:00", "2026-02-30", "2026-03-05T10:00+25:00", "+999999999-01-01", "noon"})
    void rejectsOtherText(String text) {
        assertThat(TimeText.millis(text, NOW)).isNull();
    }
}
