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
    private final int textCharactersMax;

    private LogView(LineOutput out, int textCharactersMax) {
        this.out = out;
        this.textCharactersMax = textCharactersMax;
    }

    /// Prints the positions of the log.
    ///
    /// @param shortens whether a screen gets only the beginning of a long text
    public static LogView begin(LogResponse answer, LineOutput out, boolean shortens) {
        out.message(Style.HEADING, MemberIds.member(answer.node()) + "  " + ViewText.logPositions(answer.log()));
        return new LogView(out, shortens && out.isScreen() ? TEXT_CHARACTERS_MAX : Integer.MAX_VALUE);
    }

    /// Prints the next page.
    public void print(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            // A majority can commit an entry before this member has written it, so the state does not imply durability.
            String state = entry.applied() ? "applied" : entry.committed() ? "committed" : entry.place();
            table.row(entry.index(), entry.term(), entry.type(), entry.sizeBytes(), state,
                    ViewText.yesOrNo(entry.place().equals("stable")), Printable.cut(entry.text(), textCharactersMax));
        }
        table.printPage(out);
    }
}
