package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;

/// Log entries of a member, and how far its log is durable, committed and applied.
public final class LogView {
    private static final int TEXT_CHARACTERS_MAX = 80;

    private LogView() {}

    public static void print(LogResponse answer, LineOutput out) {
        out.line(Style.HEADING, MemberIds.member(answer.node()) + "  " + ViewText.logPositions(answer.log()));
        TextTable table = new TextTable("INDEX", "TERM", "TYPE", "SIZE", "STATE", "COMMITTED", "APPLIED", "TEXT");
        for (LogEntry entry : answer.entries()) {
            table.row(entry.index(), entry.term(), entry.type(), entry.sizeBytes(), entry.place(), ViewText.yesOrNo(entry.committed()),
                    ViewText.yesOrNo(entry.applied()), Printable.cut(entry.text(), TEXT_CHARACTERS_MAX));
        }
        out.table(table);
    }
}
