package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import java.util.regex.Pattern;

/// Prints each Ready under a heading with its member, sequence number and time.
public final class ReadyView {
    /// A Ready that contains only heartbeat messages and needs no disk write.
    private static final Pattern HEARTBEAT = Pattern
            .compile("Ready MustSync=false:\\nMessages:\\n(?:[0-9a-f]+->[0-9a-f]+ MsgHeartbeat(?:Resp)? [^\\n]*\\n)+");

    private ReadyView() {}

    /// Whether the Ready contains only heartbeats or their responses.
    public static boolean isHeartbeat(ReadyTrace trace) {
        return HEARTBEAT.matcher(trace.text()).matches();
    }

    public static void print(ReadyTrace trace, boolean isTerminal, LineOutput out) {
        out.line(Style.HEADING,
                Printable.line(MemberIds.member(trace.node()) + "  ready #" + trace.seq() + "  " + trace.time()));
        out.line(Printable.lines(isTerminal ? ReadContexts.describe(trace.text()) : trace.text()).stripTrailing());
    }
}
