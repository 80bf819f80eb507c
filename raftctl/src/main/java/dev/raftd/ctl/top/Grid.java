package dev.raftd.ctl.top;

import dev.raftd.ctl.top.TextStyle.Tone;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jline.utils.AttributedString;

/// Columns of fixed width. On a narrow screen, the least important columns are omitted.
final class Grid<T> {
    private final List<Column<T>> columns;

    /// @param rank columns with a higher rank are omitted first
    record Column<T>(String heading, int width, int rank, boolean rightAligned, Function<T, String> cell) {
        static <T> Column<T> number(String heading, int width, int rank, Function<T, String> cell) {
            return new Column<>(heading, width, rank, true, cell);
        }

        static <T> Column<T> text(String heading, int width, int rank, Function<T, String> cell) {
            return new Column<>(heading, width, rank, false, cell);
        }
    }

    /// @param all   columns from left to right
    /// @param width available width in characters
    Grid(List<Column<T>> all, int width) {
        List<Column<T>> kept = new ArrayList<>(all);
        while (kept.size() > 1 && width(kept) > width) {
            kept.remove(kept.stream().max((a, b) -> Integer.compare(a.rank, b.rank)).orElseThrow());
        }
        columns = List.copyOf(kept);
    }

    private static <T> int width(List<Column<T>> columns) {
        return columns.stream().mapToInt(c -> c.width + 1).sum() - 1;
    }

    int width() {
        return width(columns);
    }

    String headings() {
        return line(Column::heading);
    }

    String cells(T row) {
        return line(c -> c.cell.apply(row));
    }

    /// The cell of the first column, for rows that show a message instead of the other cells.
    String firstCell(T row) {
        return cell(columns.getFirst(), columns.getFirst().cell.apply(row));
    }

    AttributedString heading(TextStyle style) {
        return style.text(Tone.HEADING, headings());
    }

    private String line(Function<Column<T>, String> text) {
        StringBuilder line = new StringBuilder();
        for (Column<T> column : columns) {
            line.append(line.isEmpty() ? "" : " ").append(cell(column, text.apply(column)));
        }
        return line.toString();
    }

    private static <T> String cell(Column<T> column, String text) {
        String padding = " ".repeat(Math.max(0, column.width - text.length()));
        return column.rightAligned ? padding + text : text + padding;
    }
}
