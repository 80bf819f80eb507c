package dev.raftd.recording;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The identifying fields of a message between members, which are the same for sender and receiver.
///
/// @param entries number of entries
/// @param key     hash of the content; messages with the same key are indistinguishable
public record MessageSummary(MessageType type, long from, long to, int entries, long key) {
    private static final MessageType[] TYPES = MessageType.values();
    private static final int RESPONSES_DEPTH_MAX = 2;

    /// The messages to other members in a recorded Ready, including those that are sent once the Ready is durable.
    static List<MessageSummary> sent(byte[] ready, long self) throws RecordingException {
        ByteReader in = new ByteReader(ready);
        EntryLists lists = new EntryLists();
        // Skips the fields before the messages, but reads the lists of entries, because messages refer to them.
        int flags = in.readByte();
        if ((flags & 1) != 0) {
            in.number();
            in.readByte();
        }
        for (int i = 0; i < 3; i++) {
            in.number();
        }
        for (int reads = in.count(); reads > 0; reads--) {
            in.number();
            in.bytes();
        }
        snapshotHash(in);
        lists.read(in);
        lists.read(in);
        List<MessageSummary> sent = new ArrayList<>();
        messages(in, lists, self, sent, RESPONSES_DEPTH_MAX);
        return sent;
    }

    private static void messages(ByteReader in, EntryLists lists, long self, List<MessageSummary> sent, int depth)
            throws RecordingException {
        for (int count = in.count(); count > 0; count--) {
            message(in, lists, self, sent, depth);
        }
    }

    private static void message(ByteReader in, EntryLists lists, long self, List<MessageSummary> sent, int depth)
            throws RecordingException {
        MessageType type = in.constant(TYPES);
        long to = in.number();
        long from = in.number();
        long term = in.number();
        long logTerm = in.number();
        long index = in.number();
        EntriesDigest list = lists.read(in);
        long commit = in.number();
        long snapshot = snapshotHash(in);
        boolean reject = in.flag();
        long rejectHint = in.number();
        long context = hash(in.bytes());
        long vote = in.number();
        if (to != self && !LocalNodes.isStorageThread(to)) {
            long key = key(type, from, to, term, logTerm, index, list.hash, commit, snapshot, reject ? 1 : 0, rejectHint, context, vote);
            sent.add(new MessageSummary(type, from, to, list.count, key));
        }
        if (depth == 0 && in.remaining() > 0 && in.copy().count() > 0) {
            throw in.invalid("responses are nested too deeply");
        }
        messages(in, lists, self, sent, depth - 1);
    }

    /// Summarizes a message that was passed to `step`.
    static MessageSummary of(Message received) {
        Message m = asInReady(received);
        Snapshot s = m.snapshot();
        long snapshot = s == null ? 0 : hash(s);
        EntriesDigest list = digest(m.entries());
        long key = key(m.type(), m.from(), m.to(), m.term(), m.logTerm(), m.index(), list.hash, m.commit(), snapshot, m.reject() ? 1 : 0,
                m.rejectHint(), hash(m.context()), m.vote());
        return new MessageSummary(m.type(), m.from(), m.to(), list.count, key);
    }

    /// A member adds a committed entry to a pre-vote message, and its term to a read request, after it has recorded the Ready.
    private static Message asInReady(Message m) {
        if (m.type() == MessageType.MSG_READ_INDEX) {
            return m.toBuilder().logTerm(0).build();
        }
        if (m.type() == MessageType.MSG_PRE_VOTE) {
            return m.toBuilder().commit(0).rejectHint(0).build();
        }
        return m.type() == MessageType.MSG_PRE_VOTE_RESP ? m.toBuilder().commit(0).logTerm(0).build() : m;
    }

    /// The message from another member that an event contains, or null.
    static @Nullable MessageSummary received(RecordedInput input) {
        return input instanceof RecordedInput.MessageInput(Message m) && !LocalNodes.isStorageThread(m.from()) && m.from() != m.to()
                ? of(m)
                : null;
    }

    /// Whether messages with this content are frequent, so that the content does not identify a single message.
    boolean isFrequent() {
        return switch (type) {
            case MSG_HEARTBEAT, MSG_HEARTBEAT_RESP, MSG_APP_RESP -> true;
            case MSG_APP -> entries == 0;
            case MSG_HUP, MSG_BEAT, MSG_PROP, MSG_VOTE, MSG_VOTE_RESP, MSG_SNAP, MSG_UNREACHABLE, MSG_SNAP_STATUS, MSG_CHECK_QUORUM,
                    MSG_TRANSFER_LEADER, MSG_TIMEOUT_NOW, MSG_READ_INDEX, MSG_READ_INDEX_RESP, MSG_PRE_VOTE, MSG_PRE_VOTE_RESP,
                    MSG_STORAGE_APPEND, MSG_STORAGE_APPEND_RESP, MSG_STORAGE_APPLY, MSG_STORAGE_APPLY_RESP, MSG_FORGET_LEADER ->
                false;
        };
    }

    private record EntriesDigest(int count, long hash) {}

    private static final EntriesDigest NO_ENTRIES = new EntriesDigest(0, 0);

    /// The entry lists read so far from one Ready.
    private static final class EntryLists {
        private final List<EntriesDigest> known = new ArrayList<>();

        EntriesDigest read(ByteReader in) throws RecordingException {
            int position = in.intNumber();
            if (position == 0) {
                return NO_ENTRIES;
            }
            if (position <= known.size()) {
                return known.get(position - 1);
            }
            if (position != known.size() + 1) {
                throw in.invalid("reference to an unknown list of entries");
            }
            int count = in.count();
            long hash = count;
            for (int i = 0; i < count; i++) {
                hash = mix(mix(mix(hash, in.readByte()), in.number()), in.number());
                hash = mix(mix(hash, in.number()), in.fixed32());
            }
            known.add(new EntriesDigest(count, hash));
            return known.getLast();
        }
    }

    private static EntriesDigest digest(List<Entry> entries) {
        if (entries.isEmpty()) {
            return NO_ENTRIES;
        }
        CRC32C crc = new CRC32C();
        long hash = entries.size();
        for (Entry e : entries) {
            hash = mix(mix(mix(hash, e.type().ordinal()), e.term()), e.index());
            crc.reset();
            crc.update(e.data(), 0, e.data().length);
            hash = mix(mix(hash, e.data().length), e.data().length == 0 ? 0 : (int) crc.getValue());
        }
        return new EntriesDigest(entries.size(), hash);
    }

    /// Hashes only the metadata: the data may be transferred separately.
    private static long hash(Snapshot s) {
        return mix(mix(1, s.metadata().index()), s.metadata().term());
    }

    private static long snapshotHash(ByteReader in) throws RecordingException {
        if (!in.flag()) {
            return 0;
        }
        try {
            return hash(Codec.decodeSnapshot(in.bytes()));
        } catch (CodecException e) {
            throw in.invalid(e.getMessage());
        }
    }

    private static long hash(byte[] bytes) {
        long hash = bytes.length;
        for (byte b : bytes) {
            hash = mix(hash, b);
        }
        return hash;
    }

    private static long key(MessageType type, long... values) {
        long hash = type.ordinal();
        for (long v : values) {
            hash = mix(hash, v);
        }
        return hash;
    }

    private static long mix(long hash, long value) {
        long h = (hash ^ value) * 0x9E3779B97F4A7C15L;
        return h ^ h >>> 29;
    }
}
