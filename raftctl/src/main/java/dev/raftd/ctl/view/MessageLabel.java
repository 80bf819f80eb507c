package dev.raftd.ctl.view;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;

/// Short label of a message between members, such as `MsgApp term 1 after 1/2: 1/3 commit 2`. Entries are written as `TERM/INDEX`.
public final class MessageLabel {
    private MessageLabel() {}

    public static String of(Message m) {
        StringBuilder text = new StringBuilder().append(m.type()).append(" term ").append(m.term());
        String logPosition = m.logTerm() + "/" + m.index();
        switch (m.type()) {
            case MSG_VOTE, MSG_PRE_VOTE -> text.append(", last ").append(logPosition);
            case MSG_APP -> text.append(" after ").append(logPosition).append(entries(m));
            case MSG_APP_RESP -> text.append(m.reject() ? " rejects " + m.index() + ", hint " + m.rejectHint() : " has " + m.index());
            case MSG_SNAP -> text.append(m.snapshot() == null ? "" : " snapshot " + m.snapshot().metadata().index());
            case MSG_PROP -> text.append(entries(m));
            default -> text.append(m.reject() ? " rejected" : "");
        }
        if (m.commit() > 0 && (m.type() == MessageType.MSG_APP || m.type() == MessageType.MSG_HEARTBEAT)) {
            text.append(" commit ").append(m.commit());
        }
        return text.toString();
    }

    /// The entries of a message. Proposed entries have no term or index yet, so only their count is shown.
    private static String entries(Message m) {
        if (m.entries().isEmpty()) {
            return "";
        }
        if (m.type() == MessageType.MSG_PROP) {
            return m.entries().size() == 1 ? ": 1 entry" : ": " + m.entries().size() + " entries";
        }
        String first = position(m.entries().getFirst());
        return m.entries().size() == 1 ? ": " + first : ": " + first + ".." + position(m.entries().getLast());
    }

    private static String position(Entry entry) {
        return entry.term() + "/" + entry.index();
    }
}
