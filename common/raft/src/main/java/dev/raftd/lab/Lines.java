package dev.raftd.lab;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Iterates over the lines of a text without their line endings (LF or CR LF).
final class Lines {
    /// Parsing stops at a line of this length, as in the original parser, which uses Go's `bufio.Scanner`.
    private static final int LINE_BYTES_MAX = 64 * 1024;
    private static final int UTF8_BYTES_PER_CHAR_MAX = 3;

    private final List<String> lines;
    private int next;

    Lines(String text) {
        lines = split(text);
    }

    private static List<String> split(String text) {
        List<String> lines = new ArrayList<>();
        for (int from = 0; from < text.length();) {
            int end = text.indexOf('\n', from);
            String line = text.substring(from, end < 0 ? text.length() : end);
            if (isTooLong(line)) {
                break;
            }
            lines.add(line.endsWith("\r") ? line.substring(0, line.length() - 1) : line);
            from += line.length() + 1;
        }
        return lines;
    }

    static boolean isTooLong(String line) {
        if (line.length() * UTF8_BYTES_PER_CHAR_MAX < LINE_BYTES_MAX) {
            return false;
        }
        return line.getBytes(StandardCharsets.UTF_8).length >= LINE_BYTES_MAX;
    }

    boolean hasNext() {
        return next < lines.size();
    }

    String next() {
        return lines.get(next++);
    }

    @Nullable
    String peek() {
        return hasNext() ? lines.get(next) : null;
    }

    /// The number of the line that [#next] last returned, starting at 1.
    int number() {
        return next;
    }
}
