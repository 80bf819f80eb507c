package dev.raftd.text;

import java.time.Duration;
import java.util.Locale;

/// Formats durations.
public final class DurationText {
    private static final long SECOND_MILLIS = 1_000;
    private static final long MINUTE_MILLIS = 60 * SECOND_MILLIS;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

    private DurationText() {}

    /// For people: `707 ms`, `4.3 s`, `90 s`, `12 min`, `2.5 h`, `29 days`. Rounds down, so it never overstates the time that is left.
    public static String of(long millis) {
        if (millis != 0 && millis < SECOND_MILLIS) {
            return millis + " ms";
        }
        if (millis < 2 * MINUTE_MILLIS) {
            return amount(millis, SECOND_MILLIS) + " s";
        }
        if (millis < 2 * HOUR_MILLIS) {
            return amount(millis, MINUTE_MILLIS) + " min";
        }
        return millis < 2 * DAY_MILLIS ? amount(millis, HOUR_MILLIS) + " h" : amount(millis, DAY_MILLIS) + " days";
    }

    /// As the value of an option, which [TimeText#exactDuration] reads back: `0.5s`, `1m30s`, `168h`.
    public static String exact(Duration duration) {
        return duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }

    private static String amount(long millis, long unitMillis) {
        long whole = millis / unitMillis;
        long tenths = millis % unitMillis * 10 / unitMillis;
        return whole < 10 && tenths > 0 ? whole + "." + tenths : Long.toString(whole);
    }
}
