package dev.raftd.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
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
            7:35                                | 2026-03-05T06:35:00Z
            7:35pm                              | 2026-03-04T18:35:00Z
            12 AM                               | 2026-03-04T23:00:00Z
            13:45 UTC                           | 2026-03-04T13:45:00Z
            yesterday at 7:35                   | 2026-03-04T06:35:00Z
            20 minutes ago                      | 2026-03-05T13:10:00Z
            An hour and 5 mins ago              | 2026-03-05T12:25:00Z
            half an hour ago                    | 2026-03-05T13:00:00Z
            1m500ms                             | 2026-03-05T13:28:59.500Z
            now                                 | 2026-03-05T13:30:00Z
            @1772704800.25                      | 2026-03-05T10:00:00.250Z
            Thu Mar  5 10:00:00 UTC 2026        | 2026-03-05T10:00:00Z
            Thu Mar  5 01:00:00 PM CET 2026     | 2026-03-05T12:00:00Z
            Thu 05 Mar 2026 01:00:00 AM EST     | 2026-03-05T06:00:00Z
            Thu  5 Mar 10:00:00 GMT 2026        | 2026-03-05T10:00:00Z
            Thu Mar  5 10:00:00 +0545 2026      | 2026-03-05T04:15:00Z
            Thu, 05 Mar 2026 10:00:00 -0300     | 2026-03-05T13:00:00Z
            Sun Oct 26 02:30:00 CEST 2025       | 2025-10-26T00:30:00Z
            Sun Oct 26 02:30:00 CET 2025        | 2025-10-26T01:30:00Z
            December 31st, 23:00                | 2025-12-31T22:00:00Z
            25/02/2026 9:00 Asia/Kolkata        | 2026-02-25T03:30:00Z
            """)
    void parsesTimes(String text, Instant expected) {
        assertThat(TimeText.millis(text, NOW)).isEqualTo(expected.toEpochMilli());
        assertThat(TimeText.moment(TimeText.format(TimeText.moment(text, NOW)), NOW).toInstant()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10", "-10m", "25:00", "2026-02-30", "2026-03-05T10:00+25:00", "+999999999-01-01", "noon", "3M",
            "2 months ago", "13:00 pm", "7:355", "7:35 8:35", "in 5 minutes", "March 7:35", "tomorrow 7:35", "5 7:35"})
    void rejectsOtherText(String text) {
        assertThat(TimeText.millis(text, NOW)).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2025-10-26 02:30             | repeat that time; write 2025-10-26T02:30+02:00 or 2025-10-26T02:30+01:00
            2025-03-30 02:30             | skip that time
            Thu Mar  5 10:00:00 IST 2026 | IST is not the local zone (Europe/Berlin)
            7:35 CST                     | CST is not the local zone
            2025-07-01 10:00 CET         | has CEST at that time
            03/04/2026 10:00             | write 2026-03-04 or 2026-04-03
            25/02/26                     | the year can be
            Fri Mar  5 10:00:00 UTC 2026 | 2026-03-05 is not a Fri
            Thursday 10:00               | add the date
            yesterday                    | add a time
            """)
    void refusesAnAmbiguousTimeWithTheReason(String text, String reason) {
        assertThatThrownBy(() -> TimeText.moment(text, NOW)).hasMessageContainingAll("is ambiguous", reason);
    }

    @ParameterizedTest
    @CsvSource({"Asia/Kolkata, IST, +05:30", "Europe/Dublin, IST, +01:00", "Europe/London, BST, +01:00", "Asia/Shanghai, CST, +08:00",
            "America/Chicago, CDT, -05:00", "Asia/Jakarta, WIB, +07:00"})
    void readsTheAbbreviationsOfTheLocalZone(ZoneId zone, String abbreviation, String offset) {
        assertThat(TimeText.format(TimeText.moment("Tue Jul  1 10:00:00 " + abbreviation + " 2025", NOW.withZoneSameInstant(zone))))
                .isEqualTo("2025-07-01T10:00:00" + offset);
    }

    @Test
    void millisTakesTheFirstOfARepeatedTime() {
        assertThat(TimeText.millis("2025-10-26 02:30", NOW)).isEqualTo(Instant.parse("2025-10-26T00:30:00Z").toEpochMilli());
    }

    @Test
    void describesATimeWithItsZoneAndAge() {
        assertThat(TimeText.describe(TimeText.moment("7:35", NOW), NOW)).isEqualTo("2026-03-05T07:35:00+01:00 (Europe/Berlin, 6h55m ago)");
    }

    @ParameterizedTest
    @CsvSource({"0, PT0S", "+1h0m0.000000000001s, PT1H", ".5h, PT30M", "1.h, PT1H", "-1.5s, PT-1.5S", "1µs1μs1us1ns, PT0.000003001S",
            "99999d999999h, PT3399975H", "999999999999h, PT999999999999H", "999999999d, P999999999D", "30m1h, PT90M"})
    void durationsAreThoseOfGoWithDays(String text, Duration expected) {
        assertThat(TimeText.exactDuration(text)).isEqualTo(expected);
    }

    @Test
    void otherTextIsNoDuration() {
        assertThat(List.of("", "1", "h", ".h", "1h ", "1h-1m", "1M", "--1s", "99999999999999999999h"))
                .allMatch(text -> TimeText.exactDuration(text) == null);
        assertThat(TimeText.duration("-1s")).isNull();
        assertThat(TimeText.duration("1.5ms")).hasMillis(2);
        assertThat(List.of("0", "+5m", "-5m")).allMatch(text -> TimeText.millis(text, NOW) == null);
    }
}
