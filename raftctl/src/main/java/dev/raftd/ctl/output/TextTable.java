package dev.raftd.ctl.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table whose columns are as wide as their widest cell. Numbers are right-aligned. Columns are separated by two spaces, or by one if
/// that makes the table fit on the screen.
public final class TextTable {
    private static final int GAP = 2;
    private static final String NOTE_INDENT = "  ";
    private static final int TRUNCATED_WIDTH_MIN = 10;
    /// Output to a file is never truncated. Columns are padded up to this width, and a longer cell only shifts the rest of its own row.
    private static final int PADDED_WIDTH_MAX = 60;

    private final List<String> headings;
    private final List<TextRow> rows = new ArrayList<>();
    private final boolean[] rightAligned;
    private List<String> truncatable = List.of();
    private List<String> optional = List.of();
    private boolean wrapsLastColumn;
    /// The widest cells of the rows that [#printPage] has removed; null before its first call.
    private int @Nullable [] printedWidths;

    private record TextRow(List<String> cells, Style style, List<String> notes) {}

    public TextTable(String... headings) {
        this.headings = List.of(headings);
        this.rightAligned = new boolean[headings.length];
    }

    /// Truncates the cells in these columns if the table does not fit on the screen.
    public TextTable cut(String... columns) {
        truncatable = List.of(columns);
        return this;
    }

    /// Omits these columns, one by one, until the table fits on the screen.
    public TextTable optional(String... columns) {
        optional = List.of(columns);
        return this;
    }

    /// Wraps the text of the last column if it does not fit on the screen.
    public TextTable wrapLastColumn() {
        wrapsLastColumn = true;
        return this;
    }

    /// Aligns columns of formatted numbers.
    public TextTable alignRight(String... columns) {
        Arrays.stream(columns).forEach(column -> rightAligned[headings.indexOf(column)] = true);
        return this;
    }

    /// Adds an indented line below the last row. It does not affect the columns, and is wrapped if it does not fit on the screen.
    public TextTable note(String text) {
        rows.getLast().notes.add(Printable.line(text));
        return this;
    }

    public TextTable row(Object... cells) {
        return row(Style.PLAIN, cells);
    }

    public TextTable row(Style style, Object... cells) {
        if (cells.length != headings.size()) {
            throw new IllegalArgumentException(cells.length + " cells under " + headings.size() + " headings");
        }
        List<String> strings = new ArrayList<>(cells.length);
        for (int i = 0; i < cells.length; i++) {
            rightAligned[i] |= cells[i] instanceof Number;
            strings.add(Printable.line(cells[i].toString()));
        }
        rows.add(new TextRow(strings, style, new ArrayList<>()));
        return this;
    }

    /// Whether the rows fit on the screen, after the permitted truncations.
    public boolean fits(LineOutput out) {
        return new Layout(widths(), out.columnsMax()).totalWidth(1) <= out.columnsMax();
    }

    /// Prints the rows and removes them, for a table that is too long to keep. Only the first page has headings, and a column never gets
    /// narrower.
    public void printPage(LineOutput out) {
        print(out);
        printedWidths = widths();
        rows.clear();
    }

    void print(LineOutput out) {
        rows.forEach(row -> row.cells.replaceAll(out::named));
        Layout layout = new Layout(widths(), out.columnsMax());
        if (printedWidths == null) {
            out.line(Style.HEADING, layout.format(headings));
        }
        for (TextRow row : rows) {
            String line = layout.format(row.cells);
            if (wrapsLastColumn && width(line) > out.columnsMax()) {
                String last = row.cells.getLast().stripTrailing();
                Paragraph.hanging(line.substring(0, line.length() - last.length()), last, out.columnsMax())
                        .forEach(part -> out.line(row.style, part));
            } else {
                out.line(row.style, line);
            }
            row.notes.forEach(note -> printNote(note, out));
        }
    }

    private static void printNote(String note, LineOutput out) {
        int columns = Math.max(TRUNCATED_WIDTH_MIN, out.columnsMax() - NOTE_INDENT.length());
        String rest = note;
        while (width(rest) > columns) {
            int end = fittingLength(rest, columns);
            int space = rest.lastIndexOf(' ', end);
            end = space > end / 2 ? space : end;
            out.line(Style.FAINT, NOTE_INDENT + rest.substring(0, end));
            rest = rest.substring(end).stripLeading();
        }
        out.line(Style.FAINT, NOTE_INDENT + rest);
    }

    /// Width of each column; 0 for omitted columns.
    private final class Layout {
        private final int[] widths;
        private final boolean isScreen;
        private final String gap;

        Layout(int[] widths, int columnsMax) {
            this.widths = widths;
            isScreen = columnsMax != Integer.MAX_VALUE;
            for (String column : optional) {
                int i = headings.indexOf(column);
                widths[i] = totalWidth(1) > columnsMax ? 0 : widths[i];
            }
            for (String column : truncatable) {
                int i = headings.indexOf(column);
                widths[i] = isScreen ? widths[i] : Math.min(widths[i], PADDED_WIDTH_MAX);
            }
            for (int i = widestTruncatableColumn(); i >= 0 && totalWidth(1) > columnsMax; i = widestTruncatableColumn()) {
                widths[i]--;
            }
            gap = " ".repeat(totalWidth(GAP) > columnsMax && totalWidth(1) <= columnsMax ? 1 : GAP);
        }

        private int totalWidth(int gapColumns) {
            return Arrays.stream(widths).filter(w -> w > 0).map(w -> w + gapColumns).sum() - gapColumns;
        }

        /// Index of the widest column that can still be truncated, or -1.
        private int widestTruncatableColumn() {
            return truncatable.stream().map(headings::indexOf).filter(i -> widths[i] > TRUNCATED_WIDTH_MIN)
                    .max(Comparator.comparingInt(i -> widths[i])).orElse(-1);
        }

        String format(List<String> cells) {
            List<String> line = new ArrayList<>();
            for (int i = 0; i < widths.length; i++) {
                if (widths[i] > 0) {
                    String cell = isScreen ? shortened(cells.get(i), widths[i]) : cells.get(i);
                    String padding = " ".repeat(Math.max(0, widths[i] - width(cell)));
                    line.add(rightAligned[i] ? padding + cell : cell + padding);
                }
            }
            return String.join(gap, line).stripTrailing();
        }
    }

    private static String shortened(String text, int columns) {
        if (width(text) <= columns) {
            return text;
        }
        return text.substring(0, fittingLength(text, columns - 1)) + "…";
    }

    /// Length of the longest prefix that fits. The text must be wider than the columns.
    private static int fittingLength(String text, int columns) {
        int end = 0;
        for (int width = 0; width + width(text.codePointAt(end)) <= columns; end = text.offsetByCodePoints(end, 1)) {
            width += width(text.codePointAt(end));
        }
        return end;
    }

    private int[] widths() {
        int[] widths = new int[headings.size()];
        Arrays.setAll(widths, i -> printedWidths == null ? width(headings.get(i)) : printedWidths[i]);
        for (TextRow row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], width(row.cells.get(i)));
            }
        }
        return widths;
    }

    /// Width on a screen: East Asian wide characters and emoji take two columns, and combining marks take none.
    static int width(String text) {
        int width = 0;
        for (int i = 0; i < text.length();) {
            int codePoint = text.codePointAt(i);
            width += width(codePoint);
            i += Character.charCount(codePoint);
        }
        return width;
    }

    private static int width(int c) {
        if (c < 0x300) {
            return 1;
        }
        int type = Character.getType(c);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK) {
            return 0;
        }
        boolean wide = c >= 0x1100 && c <= 0x115f || c >= 0x2e80 && c <= 0xa4cf || c >= 0xac00 && c <= 0xd7a3 || c >= 0xf900 && c <= 0xfaff
                || c >= 0xfe30 && c <= 0xfe6f || c >= 0xff00 && c <= 0xff60 || c >= 0xffe0 && c <= 0xffe6 || c >= 0x1f300 && c <= 0x1faff
                || c >= 0x20000 && c <= 0x3fffd;
        return wide ? 2 : 1;
    }
}
