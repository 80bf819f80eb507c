package dev.raftd.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationTextTest {
    @ParameterizedTest
    @CsvSource({"0, 0 s", "-5, -5 ms", "999, 999 ms", "1000, 1 s", "4399, 4.3 s", "9999, 9.9 s", "10900, 10 s", "119999, 119 s",
            "120000, 2 min", "185000, 3 min", "7199999, 119 min", "7200000, 2 h", "10799999, 2.9 h", "172799999, 47 h",
            "172800000, 2 days", "2591999999, 29 days", "9223372036854775807, 106751991167 days"})
    void aDurationHasOneUnitAndIsRoundedDown(long millis, String text) {
        assertThat(DurationText.of(millis)).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({"0, 0s", "1, 0.001s", "500, 0.5s", "90000, 1m30s", "3600001, 1h0.001s", "604800000, 168h"})
    void anExactDurationCanBeReadBack(long millis, String text) {
        assertThat(DurationText.exact(Duration.ofMillis(millis))).isEqualTo(text);
        assertThat(TimeText.exactDuration(text)).hasMillis(millis);
    }
}
