package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The parts of the names of an archive's files.
final class ArchiveNames {
    static final String MEMBERS = "members";
    static final String SNAPSHOTS = "snapshots";
    static final String CHANGES = "changes";
    static final String COMPLETE = "complete";
    static final String GAPS = "gaps";
    static final String ACCEPTED = "accepted";
    static final String CLOCK = "clock";
    static final String TENURES = "tenures";
    static final String TIMELINES = "timelines";
    static final String PLACES = "places";
    static final String TAKEOVERS = "takeovers";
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

    /// Visits the files of a folder whose names the parser accepts. Other files are not the archive's.
    ///
    /// @param from    the lowest number with which a name may start; 0 for all names
    /// @param visitor returns false to stop
    static <T> void visit(ArchiveTarget target, String folder, long from, Function<StoredFile, @Nullable T> parser, Predicate<T> visitor)
            throws IOException {
        target.list(folder, from == 0 ? "" : folder + "/" + decimal(from), file -> {
            T parsed = parser.apply(file);
            return parsed == null || visitor.test(parsed);
        });
    }

    /// Only for folders with few files.
    static <T> List<T> list(ArchiveTarget target, String folder, Function<StoredFile, @Nullable T> parser) throws IOException {
        List<T> found = new ArrayList<>();
        visit(target, folder, 0, parser, found::add);
        return List.copyOf(found);
    }
}
