package dev.raftd.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the durations and the points in time that users type.
public final class TimeText {
    private static final Pattern PART = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h|d)");
    private static final Pattern DURATION = Pattern.compile("(?:" + PART + "){1,5}");
    private static final Pattern DATE_AND_TIME = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[T ]([\\d:.,]+) ?(Z|UTC|[+-][\\d:]+)?");

    private TimeText() {}

    /// Parses `500ms`, `5s`, `2m`, `1h`, `7d`, and like Go `1.5s` and `1m30s`. Null if the text is not a duration.
    public static @Nullable Duration duration(String text) {
        if (!DURATION.matcher(text).matches()) {
            return null;
        }
        return Duration.ofMillis(PART.matcher(text).results()
                .mapToLong(part -> Math.round(Double.parseDouble(part.group(1)) * unitMillis(part.group(2)))).sum());
    }

    private static long unitMillis(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
    }

    /// Parses RFC 3339, a local date with or without a time, a time of day (its last occurrence), or a duration (that long ago).
    ///
    /// @param now also gives the zone of local times
    /// @return milliseconds since 1970; null if the text is not a time
    public static @Nullable Long millis(String text, ZonedDateTime now) {
        Duration ago = duration(text.replaceFirst(" ago$", ""));
        if (ago != null) {
            return now.toInstant().toEpochMilli() - ago.toMillis();
        }
        try {
            return absolute(text.toUpperCase(Locale.ROOT), now).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            return null;
        }
    }

    private static ZonedDateTime absolute(String text, ZonedDateTime now) {
        Matcher full = DATE_AND_TIME.matcher(text);
        if (full.matches()) {
            ZoneId zone = full.group(3) == null ? now.getZone() : ZoneId.of(full.group(3));
            return LocalDate.parse(full.group(1)).atTime(LocalTime.parse(full.group(2).replace(',', '.'))).atZone(zone);
        }
        if (!text.contains(":")) {
            return LocalDate.parse(text).atStartOfDay(now.getZone());
        }
        ZonedDateTime today = now.toLocalDate().atTime(LocalTime.parse(text)).atZone(now.getZone());
        return today.isAfter(now) ? today.minusDays(1) : today;
    }

    /// The error message for a text that [#millis] rejects.
    public static String notATime(String text) {
        return "'" + text + "' is not a time such as 2026-03-05T14:30:00Z, '2026-03-05 14:30', 14:30, or 10m for ten minutes ago";
    }
}
