package dev.raftd.server.start.settings;

import dev.raftd.api.ByteSizes;
import dev.raftd.api.Placement;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.text.TimeText;
import java.math.BigInteger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Parses the values of options. Each error message starts with the given flag.
public final class OptionValues {
    private OptionValues() {}

    /// A duration, which may be negative. One beyond 292 years is shortened, so that its nanoseconds fit into a `long`.
    public static Duration duration(String flag, String text) throws UsageException {
        Duration duration = TimeText.exactDuration(text);
        if (duration == null) {
            throw new UsageException(flag + ": '" + text + "' is not a duration such as 100ms, 1s, 10m or 1h");
        }
        return Duration.ofNanos(TimeUnit.NANOSECONDS.convert(duration));
    }

    static long size(String flag, String text) throws UsageException {
        try {
            return ByteSizes.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException(flag + ": " + e.getMessage());
        }
    }

    public static long id(String flag, String text) throws UsageException {
        BigInteger id = text.matches("\\+?\\p{Nd}+") ? new BigInteger(text) : BigInteger.ZERO;
        check(id.signum() > 0 && id.bitLength() < Long.SIZE, flag + ": '" + text + "' is not a valid id; use a whole number of 1 or more");
        return id.longValue();
    }

    /// An absolute path.
    public static Path path(String flag, String text) throws UsageException {
        return pathAsGiven(flag, text).toAbsolutePath().normalize();
    }

    static Path pathAsGiven(String flag, String text) throws UsageException {
        check(!text.isEmpty(), flag + ": is empty; specify a path");
        check(!text.equals("-"), flag + ": cannot be standard input or output; specify a path, or ./- for a file named -");
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new UsageException(flag + ": '" + text + "' is not a path");
        }
    }

    static void check(boolean holds, String message) throws UsageException {
        if (!holds) {
            throw new UsageException(message);
        }
    }

    static String zone(String flag, String text) throws UsageException {
        check(text.isEmpty() || Placement.ZONE.matcher(text).matches(), flag + ": '" + text
                + "' is not a valid zone; use up to 63 letters, digits and the signs . _ : / -, and begin with a letter or a digit");
        return text;
    }
}
