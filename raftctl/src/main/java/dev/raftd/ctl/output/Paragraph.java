package dev.raftd.ctl.output;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Wraps text between words.
public final class Paragraph {
    private static final int COLUMNS = 80;
    private static final int HANGING_INDENT = 2;
    /// If a prefix leaves fewer columns, the other lines are not aligned with it.
    private static final int TEXT_COLUMNS_MIN = 20;

    private Paragraph() {}

    /// Wraps at 80 columns.
    ///
    /// @param prefix start of the first line; the other lines are indented by its length
    /// @param text   the text; words longer than a line are not broken
    public static List<String> lines(String prefix, String text) {
        return fill(prefix, words(text), prefix.length(), COLUMNS);
    }

    /// Wraps at the width of the output, if that is known.
    public static void print(Style style, String text, LineOutput out) {
        fill("", words(out.named(text)), 0, out.columns(COLUMNS)).forEach(line -> out.line(style, line));
    }

    /// Wraps at the [LineBreaks] of a message, and indents the other lines a little further than the prefix.
    static List<String> hanging(String prefix, String message, int columns) {
        int aligned = TextTable.width(prefix) + HANGING_INDENT;
        return fill(prefix, LineBreaks.split(message), columns - aligned < TEXT_COLUMNS_MIN ? HANGING_INDENT : aligned, columns);
    }

    private static List<String> words(String text) {
        return Stream.of(text.strip().split("(?<=\\S)(?=\\s)")).map(word -> word.replaceFirst("^\\s+", " ")).toList();
    }

    /// @param pieces each with the spaces before it, which a line break replaces
    private static List<String> fill(String prefix, List<String> pieces, int indent, int columns) {
        List<String> lines = new ArrayList<>();
        String line = prefix;
        for (String piece : pieces) {
            if (line.isBlank() || TextTable.width(line + piece) <= columns) {
                line += piece;
            } else {
                lines.add(line.stripTrailing());
                String start = piece.stripLeading();
                // a long piece gives up the indentation to stay on one line
                line = " ".repeat(Math.clamp(columns - TextTable.width(start), 0, indent)) + start;
            }
        }
        lines.add(line);
        return List.copyOf(lines);
    }
}
