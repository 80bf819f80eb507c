package dev.raftd.server.command;

import dev.raftd.ByteSizes;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses values with units on the command line: `100ms`, `1s`, `10m`; `512B`, `64KiB`, `64MiB`, `2GiB`.
final class Units {
    private static final Pattern QUANTITY = Pattern.compile("(\\d{1,12})(ms|s|m|h)");

    private Units() {}

    static final class TimeSpanConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Matcher m = QUANTITY.matcher(text);
            Duration unit = m.matches() ? unit(m.group(2)) : Duration.ZERO;
            if (!unit.isZero()) {
                return unit.multipliedBy(Long.parseLong(m.group(1)));
            }
            throw new TypeConversionException("'" + text + "' is not a duration such as 100ms, 1s, 10m or 1h");
        }

        private static Duration unit(String name) {
            return switch (name) {
                case "ms" -> Duration.ofMillis(1);
                case "s" -> Duration.ofSeconds(1);
                case "m" -> Duration.ofMinutes(1);
                case "h" -> Duration.ofHours(1);
                default -> Duration.ZERO;
            };
        }
    }

    /// A size in bytes.
    static final class SizeConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return ByteSizes.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
