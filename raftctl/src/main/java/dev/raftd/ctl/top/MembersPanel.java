package dev.raftd.ctl.top;

import dev.raftd.api.StatusResponse.ActivityStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.Numbers;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.Grid.Column;
import dev.raftd.ctl.top.TextStyle.Tone;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jline.utils.AttributedString;

/// One row per member.
final class MembersPanel {
    private MembersPanel() {}

    /// @param rows          available lines; if not all members fit, those around the selected member are shown
    /// @param showSelection false for `top --once`
    static List<AttributedString> lines(Frame frame, ViewState state, TextStyle style, int width, int rows, boolean showSelection) {
        Grid<MemberRow> grid = grid(frame, width - 1);
        List<MemberRow> members = state.sort().sortedRows(frame, state.reversed());
        int selected = Controls.selected(members, state);
        int visible = Math.min(members.size(), Math.max(1, rows - 1));
        int from = Math.clamp(selected - visible / 2L, 0, members.size() - visible);
        List<AttributedString> lines = new ArrayList<>();
        lines.add(style.line().put(" ").put(grid.heading(style)).end());
        for (int i = from; i < from + visible; i++) {
            lines.add(line(grid, members.get(i), showSelection && i == selected, style, width));
        }
        return lines;
    }

    private static AttributedString line(Grid<MemberRow> grid, MemberRow row, boolean selected, TextStyle style, int width) {
        String text = row.status() == null
                ? grid.firstCell(row) + " " + CellText.unreachable(row)
                : grid.cells(row);
        Tone tone = selected ? Tone.SELECTED : row.status() == null ? Tone.BAD : row.isLeader() ? Tone.GOOD : Tone.PLAIN;
        TextStyle.StyledLine line = style.line().put(tone, (selected ? ">" : " ") + text);
        return selected ? line.put(tone, " ".repeat(Math.max(0, width - line.columns()))).end() : line.end();
    }

    private static Grid<MemberRow> grid(Frame frame, int width) {
        return new Grid<>(List.of(
                Column.number("ID", CellText.idColumns(frame), 0, row -> CellText.id(frame, row.id())),
                Column.text("ROLE", 12, 1, row -> statusCell(row, CellText::role)),
                Column.number("TERM", 6, 3, row -> statusCell(row, s -> Long.toString(s.raft().term()))),
                Column.number("LAG", 6, 4, row -> statusCell(row, s -> frame.leader().isEmpty() ? "-" : Numbers.count(frame.lag(s)))),
                Column.number("ENTRIES/S", 9, 2, row -> rateCell(row, Rates::applied)),
                Column.number("BATCH", 5, 7, row -> rateCell(row, rates -> rates.disk().entriesPerBatch())),
                Column.number("FSYNC", 7, 5, row -> row.rates() == null ? "-" : Numbers.millis(row.rates().disk().syncMillis())),
                Column.number("MAX10S", 7, 8, row -> statusCell(row, s -> longestSync(s.activity()))),
                Column.number("WAITING", 9, 6, row -> statusCell(row, s -> waiting(s.activity()))),
                Column.number("ELECT", 5, 9, row -> statusCell(row, s -> Numbers.count(s.activity().totals().elections())))), width);
    }

    private interface StatusFormatter {
        String format(StatusResponse member);
    }

    private static String statusCell(MemberRow row, StatusFormatter formatter) {
        return row.status() == null ? "-" : formatter.format(row.status());
    }

    private static String rateCell(MemberRow row, ToDoubleFunction<Rates> value) {
        return row.rates() == null ? "-" : Numbers.count(value.applyAsDouble(row.rates()));
    }

    private static String longestSync(ActivityStatus activity) {
        return activity.disk().syncNanosMaxRecent() == 0 ? "-" : Numbers.millis(activity.disk().syncNanosMaxRecent() / 1e6);
    }

    /// Counts of pending writes and reads.
    private static String waiting(ActivityStatus activity) {
        return Numbers.count(activity.queues().writesWaiting()) + "w " + Numbers.count(activity.queues().readsWaiting()) + "r";
    }
}
