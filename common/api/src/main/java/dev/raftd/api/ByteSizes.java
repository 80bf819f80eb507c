package dev.raftd.api;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses sizes on command lines, and formats them for messages.
public final class ByteSizes {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,18}) ?(B|KiB|MiB|GiB|TiB)");
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");
    private static final double MIB = 1 << 20;

    private ByteSizes() {}

    /// Parses `0`, `512B`, `64KiB`, `64 MiB`, `2GiB` or `1TiB`.
    ///
    /// @throws IllegalArgumentException with a message for the user
    public static long parse(String text) {
        if (text.equals("0")) {
            return 0;
        }
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a size such as 512B, 64KiB, 64MiB or 2GiB");
        }
        int shift = 10 * UNITS.indexOf(size.group(2));
        long number = Long.parseLong(size.group(1));
        if (number > Long.MAX_VALUE >> shift) {
            throw new IllegalArgumentException("'" + text + "' is too large; the maximum is " + (Long.MAX_VALUE >> shift) + size.group(2));
        }
        return number << shift;
    }

    /// For example, `12 KiB`, `19.1 MiB` or `1.2 GiB`.
    public static String rounded(long bytes) {
        if (bytes < MIB) {
            return Math.ceilDiv(bytes, 1024) + " KiB";
        }
        return bytes < 1024 * MIB
                ? String.format(Locale.ROOT, "%.1f MiB", bytes / MIB)
                : String.format(Locale.ROOT, "%.1f GiB", bytes / 1024.0 / MIB);
    }

    /// In the largest unit that needs no rounding, such as `1500 B` or `64 MiB`.
    public static String exact(long bytes) {
        int unit = bytes == 0 ? 0 : Math.min(Long.numberOfTrailingZeros(bytes) / 10, UNITS.size() - 1);
        return (bytes >> (10 * unit)) + " " + UNITS.get(unit);
    }
}
