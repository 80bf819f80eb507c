package dev.raftd.server.archive;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parts of the names of an archive's files.
final class ArchiveNames {
    static final String MEMBERS = "members";
    static final String SNAPSHOTS = "snapshots";
    static final String CHANGES = "changes";
    static final String COMPLETE = "complete";
    static final String GAPS = "gaps";
    static final String CLOCK = "clock";
    private static final int DIGITS = 16;

    private ArchiveNames() {}

    /// @param template `N` stands for a decimal number and `H` for a hexadecimal one
    static Pattern pattern(String template) {
        return Pattern.compile(template.replace(".", "\\.").replace("N", "(\\d{16,19})").replace("H", "([0-9a-f]{16})"));
    }

    static String decimal(long number) {
        String digits = Long.toString(number);
        return "0".repeat(Math.max(0, DIGITS - digits.length())) + digits;
    }

    static long decimal(Matcher name, int group) {
        return Long.parseUnsignedLong(name.group(group));
    }

    static String hex(long number) {
        return HexFormat.of().toHexDigits(number);
    }

    static long hex(Matcher name, int group) {
        return HexFormat.fromHexDigitsToLong(name.group(group));
    }
}
