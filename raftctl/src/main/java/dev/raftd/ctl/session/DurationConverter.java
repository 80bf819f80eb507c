package dev.raftd.ctl.session;

import dev.raftd.text.TimeText;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses positive durations such as `500ms`, `5s`, `2m`, `1h`, and like Go `1.5s` and `1m30s`.
public final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        Duration duration = parse(text);
        if (duration.isZero()) {
            throw new TypeConversionException("'" + text + "' is too short; use 1ms or more");
        }
        return duration;
    }

    /// Also accepts zero.
    public static final class OrZero implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return parse(text);
        }
    }

    private static Duration parse(String text) {
        Duration duration = TimeText.duration(text);
        if (duration == null) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 5s, 2m or 1h");
        }
        return duration;
    }
}
