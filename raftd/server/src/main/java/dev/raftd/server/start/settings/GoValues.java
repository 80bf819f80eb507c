package dev.raftd.server.start.settings;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads booleans and integers as Go's flag package spells them.
final class GoValues {
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");
    /// The sign, the prefix that selects the base, and digits with single underscores between them.
    private static final Pattern INTEGER = Pattern.compile("([+-]?)(0[xob]_?|0_?(?=[0-9])|)([0-9a-f](?:_?[0-9a-f]){0,99})");

    private GoValues() {}

    /// Null if the text is not a boolean.
    static @Nullable Boolean bool(String text) {
        if (TRUE.contains(text) || FALSE.contains(text)) {
            return TRUE.contains(text);
        }
        return null;
    }

    /// Reads `1000`, `1_000`, `0x3e8`, `0o1750`, `01750` or `0b101`. Null if the text is not an integer of at most 64 bits.
    static @Nullable BigInteger integer(String text) {
        Matcher parts = INTEGER.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            return null;
        }
        int radix = switch (parts.group(2).replace("_", "")) {
            case "" -> 10;
            case "0x" -> 16;
            case "0b" -> 2;
            default -> 8;
        };
        try {
            BigInteger number = new BigInteger(parts.group(1) + parts.group(3).replace("_", ""), radix);
            return number.bitLength() <= Long.SIZE ? number : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
