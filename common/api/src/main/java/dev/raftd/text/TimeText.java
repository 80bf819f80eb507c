package dev.raftd.text;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the durations and the points in time that users type.
public final class TimeText {
    private static final Pattern PART = Pattern.compile("(\\d++\\.?\\d*+|\\.\\d++)(ns|[uµμ]s|ms|s|m|h|d)");
    private static final Pattern DURATION = Pattern.compile("[+-]?(?:(?:" + PART + ")++|0)");
    /// Leaves room to add a duration to a time in milliseconds.
    private static final BigInteger NANOS_MAX = new BigInteger("4000000000000000000000000");
    /// A capital M is no unit, because it often stands for months.
    private static final Pattern SPOKEN_PART = Pattern.compile("(?i)(\\d{1,9}(?:\\.\\d{1,9})?|an? |one |half an? ) ?"
            + "((?:second|sec|minute|min|hour|hr|day|week)s?|[shdw]|(?-i:m))(?![a-z])");
    private static final Pattern SPOKEN = Pattern.compile("(?i)(?:" + SPOKEN_PART + ",? ?(?:and )?){1,5}(?:ago)?");
    private static final Pattern UNIX_SECONDS = Pattern.compile("@\\d{1,11}(?:\\.\\d{1,9})?");

    private TimeText() {}

    /// Like [#exactDuration], but rounds to milliseconds. Null if the text is not a duration, or is negative.
    public static @Nullable Duration duration(String text) {
        Duration exact = exactDuration(text);
        return exact == null || exact.isNegative() ? null : exact.plusNanos(500_000).truncatedTo(ChronoUnit.MILLIS);
    }

    /// Parses Go's durations, such as `0`, `500ms`, `1.5s`, `1m30s` and `-1h`, and also days: `7d`. Null if the text is not a duration.
    public static @Nullable Duration exactDuration(String text) {
        if (!DURATION.matcher(text).matches()) {
            return null;
        }
        BigInteger nanos = PART.matcher(text).results().map(part -> nanos(part.group(1), unit(part.group(2)))).reduce(BigInteger.ZERO,
                BigInteger::add);
        if (nanos.compareTo(NANOS_MAX) > 0) {
            return null;
        }
        BigInteger[] seconds = (text.startsWith("-") ? nanos.negate() : nanos).divideAndRemainder(BigInteger.valueOf(1_000_000_000));
        return Duration.ofSeconds(seconds[0].longValue(), seconds[1].longValue());
    }

    /// Avoids BigDecimal, whose initialization would add 20 ms to a start.
    private static BigInteger nanos(String number, Duration unit) {
        int decimals = number.contains(".") ? number.length() - number.indexOf('.') - 1 : 0;
        return new BigInteger(number.replace(".", "")).multiply(BigInteger.valueOf(unit.toNanos())).divide(BigInteger.TEN.pow(decimals));
    }

    private static Duration unit(String name) {
        return switch (name) {
            case "ns" -> Duration.ofNanos(1);
            case "us", "µs", "μs" -> Duration.ofNanos(1_000);
            case "ms" -> Duration.ofMillis(1);
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "w" -> Duration.ofDays(7);
            default -> Duration.ofDays(1);
        };
    }

    /// Parses a date with or without a time (as in RFC 3339 or the output of `date`), a time of day (its last occurrence), or a duration
    /// (that long ago).
    ///
    /// @param now also gives the zone of local times
    /// @return the moment, in the zone in which it was read
    /// @throws DateTimeException if the text is not a time or is ambiguous; the message is meant for the user
    public static ZonedDateTime moment(String text, ZonedDateTime now) {
        try {
            return parse(text, now, true);
        } catch (AmbiguousTimeException e) {
            throw new DateTimeException("'" + text + "' is ambiguous: " + e.getMessage(), e);
        } catch (DateTimeException | ArithmeticException e) {
            throw new DateTimeException(notATime(text), e);
        }
    }

    /// Like [#moment], but reads a time that a change of the clocks repeats or skips with the offset before that change.
    ///
    /// @return milliseconds since 1970; null if the text is not a time
    public static @Nullable Long millis(String text, ZonedDateTime now) {
        try {
            return parse(text, now, false).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            return null;
        }
    }

    private static ZonedDateTime parse(String typed, ZonedDateTime now, boolean isStrict) {
        String text = typed.replaceAll("[\\s\\h]+", " ").strip();
        if (UNIX_SECONDS.matcher(text).matches()) {
            return Instant.ofEpochMilli(new BigDecimal(text.substring(1)).movePointRight(3).longValue()).atZone(now.getZone());
        }
        Duration ago = text.equalsIgnoreCase("now") ? Duration.ZERO : ago(text);
        return ago != null ? now.minus(ago) : absolute(new CalendarText(text), now, isStrict);
    }

    private static @Nullable Duration ago(String text) {
        if (!SPOKEN.matcher(text).matches()) {
            // "+5m" suggests the future, and "0" a revision
            return text.matches("[+-].*|0") ? null : duration(text.replaceFirst(" ago$", ""));
        }
        Duration sum = Duration.ZERO;
        Matcher part = SPOKEN_PART.matcher(text.toLowerCase(Locale.ROOT));
        while (part.find()) {
            String amount = part.group(1);
            double count = Character.isDigit(amount.charAt(0)) ? Double.parseDouble(amount) : amount.startsWith("half") ? 0.5 : 1;
            sum = sum.plusMillis(Math.round(count * unit(part.group(2).substring(0, 1)).toMillis()));
        }
        return sum;
    }

    private static ZonedDateTime absolute(CalendarText text, ZonedDateTime now, boolean isStrict) {
        if (!text.hasDateOrTime()) {
            throw new DateTimeException("neither a date nor a time of day");
        }
        TypedZone zone = TypedZone.of(text.zone(), now);
        LocalDate today = now.withZoneSameInstant(zone.id()).toLocalDate();
        LocalDate date = text.date(today);
        LocalTime time = text.time();
        if (date == null) {
            date = time != null && today.atTime(time).atZone(zone.id()).isAfter(now) ? today.minusDays(1) : today;
        }
        if (time == null) {
            return date.atStartOfDay(zone.id());
        }
        LocalDateTime local = date.atTime(time);
        return isStrict || zone.abbreviation() != null ? zone.resolve(local, now) : local.atZone(zone.id());
    }

    /// The moment in RFC 3339, to the millisecond.
    public static String format(ZonedDateTime moment) {
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(moment.truncatedTo(ChronoUnit.MILLIS));
    }

    /// Shows how a time was understood: `2026-03-05T07:35:00+01:00 (Europe/Berlin, 6h55m ago)`.
    public static String describe(ZonedDateTime moment, ZonedDateTime now) {
        ZoneId zone = moment.getZone() instanceof ZoneOffset offset ? ZoneId.ofOffset("UTC", offset) : moment.getZone();
        String age = DurationText.exact(Duration.between(moment, now).truncatedTo(ChronoUnit.SECONDS));
        return format(moment) + " (" + zone + ", " + (moment.isAfter(now) ? "in the future" : age + " ago") + ")";
    }

    /// The error message for a text that [#millis] rejects.
    public static String notATime(String text) {
        return "'" + text + "' is not a time such as 2026-03-05T14:30:00Z, '2026-03-05 14:30', 14:30, or 10m for ten minutes ago";
    }
}
