package dev.raftd.ctl.top;

import dev.raftd.MemberIds;
import dev.raftd.api.StateName;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.text.DurationText;
import java.util.List;
import java.util.stream.Collectors;

/// Formatting shared by several panels.
final class CellText {
    static final int ID_COLUMNS_MIN = 3;
    private static final int ID_COLUMNS_MAX = 8;
    private static final int NAME_COLUMNS_MAX = 30;

    private CellText() {}

    /// The member's name or id. A long one is shortened to its last characters.
    static String id(Frame frame, long id) {
        String text = frame.names().label(id);
        int columnsMax = text.equals(MemberIds.text(id)) ? ID_COLUMNS_MAX : NAME_COLUMNS_MAX;
        return text.length() <= columnsMax ? text : "…" + text.substring(text.length() - columnsMax + 1);
    }

    static String ids(Frame frame, List<Long> ids) {
        return ids.isEmpty() ? "-" : ids.stream().map(id -> id(frame, id)).collect(Collectors.joining(" "));
    }

    static int idColumns(Frame frame) {
        return Math.max(ID_COLUMNS_MIN, frame.rows().stream().mapToInt(r -> id(frame, r.id()).length()).max().orElse(0));
    }

    static int indexColumns(Frame frame, int min) {
        long last = frame.answers().mapToLong(s -> s.log().lastIndex()).max().orElse(0);
        return Math.max(min, Long.toString(last).length());
    }

    static String role(StatusResponse member) {
        String role = withoutPrefix(member.raft().role());
        return member.config().learners().contains(member.self().id()) && role.equals("Follower") ? "Learner" : role;
    }

    static String withoutPrefix(String state) {
        return Printable.line(StateName.shortName(state));
    }

    static String unreachable(MemberRow row) {
        long seconds = row.unreachableSeconds();
        String duration = seconds == MemberRow.UNKNOWN_SECONDS ? "" : " for " + DurationText.of(seconds * 1_000);
        return (row.isUnasked() ? "" : "unreachable" + duration + ": ") + Printable.line(row.reason());
    }

    /// Unusual states of a peer.
    static String remarks(PeerStatus peer) {
        StringBuilder remarks = new StringBuilder();
        if (peer.learner()) {
            remarks.append(" learner");
        }
        if (!peer.recentActive()) {
            remarks.append(" silent");
        }
        if (peer.pendingSnapshot() != 0) {
            remarks.append(" snapshot ").append(peer.pendingSnapshot());
        } else if (peer.paused() && !peer.inflightsFull() && peer.recentActive()) {
            // Raft calls this state "paused", but 'raftctl why' uses that word for a frozen process.
            remarks.append(" throttled");
        }
        return remarks.toString().strip();
    }
}
