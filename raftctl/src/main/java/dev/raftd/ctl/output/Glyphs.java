package dev.raftd.ctl.output;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// Characters for drawing: block characters if the terminal can show them, otherwise ASCII.
public enum Glyphs {
    BLOCKS,
    ASCII;

    /// Returns [#BLOCKS] if the locale is UTF-8 and the terminal type is not `dumb`.
    public static Glyphs of(Map<String, String> environment) {
        return isUtf8(environment) && !"dumb".equals(environment.get("TERM")) ? BLOCKS : ASCII;
    }

    /// Determines the locale as the C library does: the first non-empty variable wins.
    public static boolean isUtf8(Map<String, String> environment) {
        String locale = Stream.of("LC_ALL", "LC_CTYPE", "LANG").map(name -> environment.getOrDefault(name, ""))
                .filter(value -> !value.isEmpty()).findFirst().orElse("");
        String lower = locale.toLowerCase(Locale.ROOT);
        return lower.contains("utf-8") || lower.contains("utf8");
    }

    public String full() {
        return pick("█", "#");
    }

    public String light() {
        return pick("░", "-");
    }

    public String edge() {
        return pick("│", "|");
    }

    public String arrow() {
        return pick("→", "->");
    }

    public String plusMinus() {
        return pick("±", "+-");
    }

    private String micros() {
        return pick("µs", "us");
    }

    private String pick(String blocks, String ascii) {
        return this == BLOCKS ? blocks : ascii;
    }

    /// A duration with about three significant digits, such as `85 µs` or `2.41 ms`.
    public String nanos(long nanos) {
        long n = Math.abs(nanos);
        String sign = nanos < 0 ? "-" : "";
        if (n < 1_000_000) {
            return sign + n / 1_000 + " " + micros();
        }
        return sign + (n < 1_000_000_000 ? decimal(n, 1_000_000, "ms") : decimal(n, 1_000_000_000, "s"));
    }

    private static String decimal(long nanos, long unit, String name) {
        int places = nanos < 10 * unit ? 2 : nanos < 100 * unit ? 1 : 0;
        return String.format(Locale.ROOT, "%." + places + "f %s", (double) nanos / unit, name);
    }
}
