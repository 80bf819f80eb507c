package dev.raftd.ctl.survey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

class IncidentSurveyTest {
    private static final LocalDateTime NOW = LocalDateTime.of(2026, 3, 5, 14, 30);

    private static LocalDateTime parsed(String since) {
        return LocalDateTime.ofInstant(Instant.ofEpochMilli(IncidentSurvey.millis(since, NOW)), ZoneId.systemDefault());
    }

    @Test
    void timesAndDurationsAreParsed() {
        assertThat(parsed("30m")).isEqualTo(NOW.minusMinutes(30));
        assertThat(parsed("02:50")).isEqualTo(LocalDateTime.of(2026, 3, 5, 2, 50));
        assertThat(parsed("14:29:30")).isEqualTo(NOW.minusSeconds(30));
    }

    @Test
    void aLaterTimeOfDayRefersToYesterday() {
        assertThat(parsed("23:10")).isEqualTo(LocalDateTime.of(2026, 3, 4, 23, 10));
    }

    @Test
    void otherTextsAreRejected() {
        assertThatThrownBy(() -> IncidentSurvey.millis("25:00", NOW)).isInstanceOf(TypeConversionException.class)
                .hasMessage("'25:00' is not a time such as 02:50 or a duration such as 30m");
    }
}
