package dev.raftd.ctl.output;

import java.util.Locale;

/// Formats numbers compactly.
public final class Numbers {
    private static final String[] UNITS = {"", "k", "M", "G", "T", "P", "E"};

    private Numbers() {}

    /// At most five characters: `999`, `9999`, `12.3k`, `123k`, `1.23M`.
    public static String count(double value) {
        if (value < 0) {
            return "-";
        }
        if (value < 9_999.5) {
            return Long.toString(Math.round(value));
        }
        double rest = value;
        int unit = 0;
        while (rest >= 999.5 && unit < UNITS.length - 1) {
            rest /= 1000;
            unit++;
        }
        return threeDigits(rest) + UNITS[unit];
    }

    /// At most four characters and a unit: `0.12ms`, `12.3ms`, `1.23s`.
    public static String millis(double millis) {
        if (millis < 0) {
            return "-";
        }
        return millis < 999.5 ? threeDigits(millis) + "ms" : threeDigits(millis / 1000) + "s";
    }

    /// `1.00`, `12.3`, `123`.
    public static String threeDigits(double value) {
        String format = value < 9.995 ? "%.2f" : value < 99.95 ? "%.1f" : "%.0f";
        return String.format(Locale.ROOT, format, value);
    }

    public static String bytes(long bytes) {
        double rest = bytes;
        String unit = "B";
        for (String next : new String[]{"KiB", "MiB", "GiB", "TiB"}) {
            if (rest < 1023.5) {
                break;
            }
            rest /= 1024;
            unit = next;
        }
        return (unit.equals("B") ? Long.toString(bytes) : threeDigits(rest)) + " " + unit;
    }
}
