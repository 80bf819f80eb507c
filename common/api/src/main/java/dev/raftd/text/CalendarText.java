package dev.raftd.text;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The date, the time of day and the zone in a text. Their order depends on the locale, so the parser cuts out one after the other.
/// Confined to one thread.
final class CalendarText {
    private static final Pattern YEAR_FIRST = Pattern.compile("(?i)(?<!\\S)(\\d{4})[-/](\\d\\d?)[-/](\\d\\d?)(?:T(?=\\d)|(?![^ ,]))");
    private static final Pattern YEAR_LAST = Pattern.compile("(?<!\\S)(\\d\\d?)[-/.](\\d\\d?)[-/.](\\d{4}|\\d\\d)(?![^ ,])");
    private static final Pattern CLOCK = Pattern.compile("(?i)(?<!\\S)(?:at )?(\\d\\d?)(?=:\\d\\d| ?[ap]\\.?m\\b)"
            + "(?::(\\d\\d)(?::(\\d\\d)(?:[.,](\\d{0,9}))?)?)?(?!\\d)(?: ?([ap])\\.?m\\b\\.?)?");
    private static final Pattern NEAR_DAY = Pattern.compile("(?i)\\b(?:today|(yesterday))\\b");
    private static final Pattern WEEKDAY = names(DayOfWeek.values());
    private static final Pattern MONTH = names(Month.values());
    private static final Pattern DAY = Pattern.compile("(?i)(?<!\\S)(\\d\\d?)(?:st|nd|rd|th)?(?![^ ,])");
    private static final Pattern YEAR = Pattern.compile("(?<!\\S)\\d{4}(?![^ ,])");

    private String rest;
    private final @Nullable Matcher yearFirst;
    private final @Nullable Matcher yearLast;
    private final @Nullable Matcher clock;
    private final @Nullable Matcher nearDay;
    private final @Nullable Matcher weekday;
    private final @Nullable Matcher month;
    private final @Nullable Matcher day;
    private final @Nullable Matcher year;

    CalendarText(String text) {
        rest = text;
        yearFirst = cut(YEAR_FIRST);
        yearLast = yearFirst == null ? cut(YEAR_LAST) : null;
        boolean isNumeric = yearFirst != null || yearLast != null;
        clock = cut(CLOCK);
        weekday = cut(WEEKDAY);
        month = isNumeric ? null : cut(MONTH);
        day = month == null ? null : cut(DAY);
        year = month == null ? null : cut(YEAR);
        nearDay = isNumeric || month != null ? null : cut(NEAR_DAY);
    }

    /// Matches the English names, and their first three letters.
    private static Pattern names(Enum<?>[] values) {
        var names = Arrays.stream(values).map(value -> value.name() + "|" + value.name().substring(0, 3)).toList();
        return Pattern.compile("(?i)\\b(?:" + String.join("|", names) + ")\\b");
    }

    private static <T extends Enum<T>> T named(T[] values, Matcher name) {
        return Arrays.stream(values).filter(value -> value.name().startsWith(name.group().toUpperCase(Locale.ROOT))).findFirst()
                .orElseThrow();
    }

    private @Nullable Matcher cut(Pattern part) {
        Matcher found = part.matcher(rest);
        if (!found.find()) {
            return null;
        }
        rest = rest.substring(0, found.start()) + " " + rest.substring(found.end());
        return found;
    }

    boolean hasDateOrTime() {
        return month != null ? day != null : yearFirst != null || yearLast != null || clock != null || nearDay != null;
    }

    /// The text that is neither date nor time.
    String zone() {
        return rest.replace(',', ' ').strip();
    }

    @Nullable
    LocalTime time() {
        if (clock == null) {
            return null;
        }
        int hour = number(clock, 1);
        String half = clock.group(5);
        if (half != null) {
            if (hour < 1 || hour > 12) {
                throw new DateTimeException("am and pm need an hour from 1 to 12");
            }
            hour = hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
        }
        String nanos = (Objects.requireNonNullElse(clock.group(4), "") + "000000000").substring(0, 9);
        return LocalTime.of(hour, number(clock, 2), number(clock, 3), Integer.parseInt(nanos));
    }

    @Nullable
    LocalDate date(LocalDate today) {
        LocalDate date = dateWithoutWeekday(today);
        if (weekday != null && date == null) {
            throw new AmbiguousTimeException("it names no week; add the date");
        }
        if (weekday != null && date != null && date.getDayOfWeek() != named(DayOfWeek.values(), weekday)) {
            throw new AmbiguousTimeException(date + " is not a " + weekday.group() + "; correct the date or the weekday");
        }
        return date;
    }

    private @Nullable LocalDate dateWithoutWeekday(LocalDate today) {
        if (yearFirst != null) {
            return LocalDate.of(number(yearFirst, 1), number(yearFirst, 2), number(yearFirst, 3));
        }
        if (yearLast != null) {
            return inEitherOrder(number(yearLast, 1), number(yearLast, 2), number(yearLast, 3));
        }
        if (month != null && day != null) {
            MonthDay named = MonthDay.of(named(Month.values(), month), number(day, 1));
            int lastYear = today.getYear() - (named.isAfter(MonthDay.from(today)) ? 1 : 0);
            return LocalDate.of(year == null ? lastYear : number(year, 0), named.getMonth(), named.getDayOfMonth());
        }
        if (nearDay != null && clock == null) {
            throw new AmbiguousTimeException("it names a whole day; add a time such as 14:30");
        }
        return nearDay == null ? null : today.minusDays(nearDay.group(1) == null ? 0 : 1);
    }

    private static LocalDate inEitherOrder(int first, int second, int year) {
        if (year < 100) {
            throw new AmbiguousTimeException("the year can be the first or the last number; write the date as YYYY-MM-DD");
        }
        if (first != second && first <= 12 && second <= 12) {
            throw new AmbiguousTimeException("the month can be the first or the second number; write " + LocalDate.of(year, first, second)
                    + " or " + LocalDate.of(year, second, first));
        }
        return LocalDate.of(year, Math.min(first, second), Math.max(first, second));
    }

    private static int number(Matcher match, int group) {
        return Integer.parseInt(Objects.requireNonNullElse(match.group(group), "0"));
    }
}
