package dev.raftd.recording;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.List;

/// Replaces the data of normal entries with zeros of the same length. The Raft core uses only the length, so a replay takes the same steps.
final class RedactingWriter extends ByteWriter {
    RedactingWriter(int capacity) {
        super(capacity);
    }

    @Override
    void entry(Entry e) {
        super.entry(redacted(e));
    }

    @Override
    void message(Message m) {
        super.message(redacted(m));
    }

    private static Message redacted(Message m) {
        if (m.entries().isEmpty() && m.responses().isEmpty()) {
            return m;
        }
        if (m.type() == MessageType.MSG_READ_INDEX) {
            // a stored recording may contain a batch of lease renewals, which names their clients
            return m.toBuilder().context(new byte[m.context().length]).build();
        }
        List<Entry> entries = mayContainKeys(m.type()) ? m.entries().stream().map(RedactingWriter::redacted).toList() : m.entries();
        return m.toBuilder().entries(entries).responses(m.responses().stream().map(RedactingWriter::redacted).toList()).build();
    }

    private static Entry redacted(Entry e) {
        return e.type() == EntryType.NORMAL && e.data().length > 0
                ? new Entry(e.term(), e.index(), e.type(), new byte[e.data().length])
                : e;
    }

    /// Whether a message of this type may contain keys and values. The entry of a read request only identifies the request.
    static boolean mayContainKeys(MessageType type) {
        return type != MessageType.MSG_READ_INDEX && type != MessageType.MSG_READ_INDEX_RESP;
    }
}
