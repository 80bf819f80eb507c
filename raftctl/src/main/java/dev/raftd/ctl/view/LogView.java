package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import java.util.List;

/// Log entries of a member, and how far its log is durable, committed and applied.
public final class LogView {
    private static final int TEXT_CHARACTERS_MAX = 80;

    private final TextTable table = new TextTable("INDEX", "TERM", "TYPE", "SIZE", "STATE", "DURABLE", "TEXT").wrapLastColumn();
    private final LineOutput out;

    private LogView(LineOutput out) {
        this.out = out;
    }

    /// Prints the positions of the log.
    public static LogView begin(LogResponse answer, LineOutput out) {
        out.message(Style.HEADING, MemberIds.member(answer.node()) + "  " + ViewText.logPositions(answer.log()));
        return new LogView(out);
    }

    /// Prints the next page.
    public void print(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            // A majority can commit an entry before this member has written it, so the state does not imply durability.
            String state = entry.applied() ? "applied" : entry.committed() ? "committed" : entry.place();
            table.row(entry.index(), entry.term(), entry.type(), entry.sizeBytes(), state,
                    ViewText.yesOrNo(entry.place().equals("stable")), Printable.cut(entry.text(), TEXT_CHARACTERS_MAX));
        }
        table.printPage(out);
    }
}
