package dev.raftd.ctl.top;

import dev.raftd.ctl.top.TextStyle.Tone;
import java.util.List;
import org.jline.utils.AttributedString;

/// Explains the keyboard shortcuts and the table columns.
final class HelpPanel {
    private static final List<String> TEXT = List.of("KEYS",
            "c  p  d  m    show load by client, load by prefix, space, or members",
            "s  r          sort by id, role, lag or rate; reverse",
            "z             zoom in on the end of the logs, or zoom out",
            "f  space      freeze or resume",
            "up down j k   move the selection", "enter 1..9    show one member; enter or escape goes back",
            "t             transfer leadership (asks for confirmation)",
            "q  Ctrl-C     quit", "",
            "MEMBERS",
            "LAG        entries committed by the leader but not applied by this member",
            "ENTRIES/S  entries applied per second", "BATCH      entries per fsync",
            "FSYNC      mean time of a log fsync (MAX10S: longest in 10 s)",
            "WAITING    pending requests: w writes, r reads",
            "ELECT      leader changes since the member started", "",
            "PEERS, as the leader sees them",
            "MATCH      last replicated index; NEXT next index to send",
            "INFLIGHT   unacknowledged append messages");

    private HelpPanel() {}

    static List<AttributedString> lines(TextStyle style) {
        return TEXT.stream().map(text -> text.startsWith("KEYS") || text.startsWith("MEMBERS") || text.startsWith("PEERS")
                ? style.text(Tone.HEADING, " " + text)
                : style.text(Tone.PLAIN, "  " + text)).toList();
    }
}
