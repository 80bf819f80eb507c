package dev.raftd.ctl.top;

import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.ctl.output.Numbers;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.Grid.Column;
import dev.raftd.ctl.top.TextStyle.Tone;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jline.utils.AttributedString;

/// Draws each member's log as a bar on a common axis, followed by its snapshot, applied, committed and stable indexes.
final class LogPanel {
    private static final int BAR_CELLS_MIN = 24;
    private static final int INDEX_COLUMNS_MIN = 8;

    private LogPanel() {}

    static List<AttributedString> lines(Frame frame, ViewState state, TextStyle style, int width) {
        List<RaftLogStatus> logs = frame.answers().map(s -> s.log()).toList();
        if (logs.isEmpty()) {
            return List.of();
        }
        int idColumns = CellText.idColumns(frame);
        int barStart = idColumns + 2;
        Grid<RaftLogStatus> indexGrid = indexGrid(frame, width - barStart - BAR_CELLS_MIN - 1);
        int gridStart = Math.max(barStart + 2, width - indexGrid.width());
        Axis axis = state.zoomed() ? Axis.end(logs, gridStart - barStart - 1) : Axis.whole(logs, gridStart - barStart - 1);
        List<AttributedString> lines = new ArrayList<>();
        lines.add(style.line().put(Tone.HEADING, heading(axis, state, gridStart - 2)).padTo(gridStart).put(indexGrid.heading(style)).end());
        for (MemberRow row : state.sort().sortedRows(frame, state.reversed())) {
            if (row.status() != null) {
                lines.add(
                        bar(style.line().put(
                                " ".repeat(idColumns + 1 - CellText.id(frame, row.id()).length()) + CellText.id(frame, row.id()) + " "),
                                axis,
                                row.status().log(), style).padTo(gridStart).put(indexGrid.cells(row.status().log())).end());
            }
        }
        lines.add(legend(style));
        return lines;
    }

    private static String heading(Axis axis, ViewState state, int columnsMax) {
        String from = Long.toString(Math.max(1, axis.from()));
        String text = (state.zoomed() ? "END OF LOG " : "LOG ") + from + ".." + axis.to();
        String scale = ", " + Numbers.count((double) axis.span() / axis.cells()) + " entries/cell";
        return text.length() + scale.length() <= columnsMax ? text + scale : text.substring(0, Math.min(text.length(), columnsMax));
    }

    private static TextStyle.StyledLine bar(TextStyle.StyledLine line, Axis axis, RaftLogStatus log, TextStyle style) {
        Region region = axis.region(log, 0);
        StringBuilder run = new StringBuilder();
        for (int cell = 0; cell < axis.cells(); cell++) {
            Region next = axis.region(log, cell);
            if (next != region) {
                line.put(new AttributedString(run, style.style(region.tone)));
                run.setLength(0);
                region = next;
            }
            run.append(next.glyph(style.ascii()));
        }
        return line.put(new AttributedString(run, style.style(region.tone)));
    }

    private static AttributedString legend(TextStyle style) {
        TextStyle.StyledLine line = style.line().put("  ");
        for (Region region : Region.values()) {
            if (region != Region.NONE) {
                line.put("  ").put(new AttributedString(String.valueOf(region.glyph(style.ascii())), style.style(region.tone)))
                        .put(Tone.FAINT, " " + region.label());
            }
        }
        return line.end();
    }

    private static Grid<RaftLogStatus> indexGrid(Frame frame, int width) {
        int columns = CellText.indexColumns(frame, INDEX_COLUMNS_MIN);
        return new Grid<>(List.of(indexColumn("SNAPSHOT", columns, 4, log -> log.snapshot().snapshotIndex()),
                indexColumn("APPLIED", columns, 1, RaftLogStatus::applied),
                indexColumn("COMMITTED", columns + 1, 0, RaftLogStatus::committed),
                indexColumn("STABLE", columns, 3, log -> log.stable().stableIndex()),
                Column.number("UNSTABLE", 8, 2, log -> Numbers.count(log.stable().unstableLength()))), width);
    }

    private static Column<RaftLogStatus> indexColumn(String heading, int columns, int rank, ToLongFunction<RaftLogStatus> index) {
        return Column.number(heading, columns, rank, log -> Long.toString(index.applyAsLong(log)));
    }
}
