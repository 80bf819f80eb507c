package dev.raftd.ctl.output;

import java.util.ArrayList;
import java.util.List;

/// Wraps text at 80 columns, between words.
public final class Paragraph {
    private static final int COLUMNS = 80;

    private Paragraph() {}

    /// @param prefix start of the first line; the other lines are indented by its length
    /// @param text   the text; words longer than a line are not broken
    public static List<String> lines(String prefix, String text) {
        return lines(prefix, text, COLUMNS);
    }

    /// Wraps at the width of the output, if that is known.
    public static void print(Style style, String text, LineOutput out) {
        lines("", text, out.columns(COLUMNS)).forEach(line -> out.line(style, line));
    }

    private static List<String> lines(String prefix, String text, int columns) {
        List<String> lines = new ArrayList<>();
        StringBuilder line = new StringBuilder(prefix);
        boolean isLineEmpty = true;
        for (String word : text.strip().split("\\s+")) {
            if (!isLineEmpty && line.length() + 1 + word.length() > columns) {
                lines.add(line.toString());
                line = new StringBuilder(" ".repeat(prefix.length()));
                isLineEmpty = true;
            }
            line.append(isLineEmpty ? "" : " ").append(word);
            isLineEmpty = false;
        }
        lines.add(line.toString());
        return List.copyOf(lines);
    }
}
