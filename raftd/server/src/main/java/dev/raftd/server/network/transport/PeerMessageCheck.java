package dev.raftd.server.network.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.server.network.transport.BadFrameException.FrameFault;
import java.io.IOException;

/// Validates messages from peers. Messages from a correct member always pass. The Raft core relies on these checks.
final class PeerMessageCheck {
    /// Upper bound for terms and indexes, so that adding to them never overflows. The codec rejects negative values.
    private static final long TERM_AND_INDEX_LIMIT = 1L << 62;
    /// Smaller frames skip the element count, because decoding them cannot allocate much memory.
    private static final int COUNTED_BYTES_MIN = 4 << 10;
    /// Minimum size of an encoded entry: tag and length, and the fields type, term and index, which are always written.
    private static final int ENTRY_BYTES_MIN = 8;
    /// Maximum size of snapshot metadata, enough for thousands of members.
    private static final int SNAPSHOT_BYTES_MAX = 64 << 10;
    private static final int ENTRIES_FIELD = 7;
    private static final int SNAPSHOT_FIELD = 9;
    private static final int RESPONSES_FIELD = 14;

    /// How a message type may be transferred.
    private enum MessageRoute {
        /// On the stream, directly from the original sender.
        STREAM,
        /// On the stream, possibly forwarded by a follower with the original sender's id: proposals, reads and leadership transfers from
        /// members that mistook the follower for the leader.
        RELAYED,
        /// As the first frame of a snapshot.
        SNAPSHOT,
        /// Never: only used within a member.
        LOCAL
    }

    private PeerMessageCheck() {}

    private static MessageRoute route(MessageType type) {
        return switch (type) {
            case MSG_PROP, MSG_READ_INDEX, MSG_TRANSFER_LEADER -> MessageRoute.RELAYED;
            case MSG_APP, MSG_APP_RESP, MSG_HEARTBEAT, MSG_HEARTBEAT_RESP, MSG_READ_INDEX_RESP, MSG_TIMEOUT_NOW -> MessageRoute.STREAM;
            case MSG_VOTE, MSG_VOTE_RESP, MSG_PRE_VOTE, MSG_PRE_VOTE_RESP -> MessageRoute.STREAM;
            case MSG_SNAP -> MessageRoute.SNAPSHOT;
            case MSG_HUP, MSG_BEAT, MSG_UNREACHABLE, MSG_SNAP_STATUS, MSG_CHECK_QUORUM, MSG_FORGET_LEADER -> MessageRoute.LOCAL;
            case MSG_STORAGE_APPEND, MSG_STORAGE_APPEND_RESP, MSG_STORAGE_APPLY, MSG_STORAGE_APPLY_RESP -> MessageRoute.LOCAL;
        };
    }

    /// Decodes the payload of a frame.
    static Message decode(byte[] array, int offset, int length) throws BadFrameException {
        checkElementCount(array, offset, length);
        try {
            return Codec.decodeMessage(array, offset, length);
        } catch (CodecException e) {
            throw new BadFrameException(FrameFault.UNDECODABLE,
                    "a frame of " + length + " bytes is not a valid message: " + e.getMessage());
        }
    }

    /// Counts the elements of a frame before it is decoded, because decoding allocates memory for each of them, however small. Rejects
    /// frames with more elements than a correct member could send.
    private static void checkElementCount(byte[] array, int offset, int length) throws BadFrameException {
        if (length < COUNTED_BYTES_MIN) {
            return;
        }
        CodedInputStream in = CodedInputStream.newInstance(array, offset, length);
        try {
            checkElementCount(in, length);
        } catch (IOException e) {
            throw new BadFrameException(FrameFault.UNDECODABLE, "a frame of " + length + " bytes is not a valid message");
        }
    }

    private static void checkElementCount(CodedInputStream in, int length) throws IOException, BadFrameException {
        int entries = 0;
        int snapshotBytes = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            int start = in.getTotalBytesRead();
            in.skipField(tag);
            if (field == ENTRIES_FIELD && ++entries > length / ENTRY_BYTES_MIN) {
                throw new BadFrameException(FrameFault.SHAPE, "more than " + entries + " entries in a frame of " + length + " bytes");
            }
            if (field == SNAPSHOT_FIELD) {
                snapshotBytes += in.getTotalBytesRead() - start;
            }
            if (field == RESPONSES_FIELD || snapshotBytes > SNAPSHOT_BYTES_MAX) {
                throw new BadFrameException(FrameFault.SHAPE, "unexpected field " + field + " in a frame of " + length + " bytes");
            }
        }
    }

    /// Checks a message on a peer's stream.
    static void stream(Message m, long peer, PeerUrls peers) throws BadFrameException {
        MessageRoute route = route(m.type());
        if (route == MessageRoute.LOCAL || route == MessageRoute.SNAPSHOT) {
            throw new BadFrameException(FrameFault.TYPE, m.type() + " is not allowed on the stream");
        }
        checkHeader(m, peer, peers, route);
        if (!m.responses().isEmpty() || m.snapshot() != null && !m.snapshot().equals(Snapshot.EMPTY)) {
            throw malformed(m, "has fields that its type does not use");
        }
        if (m.type() == MessageType.MSG_APP) {
            checkEntries(m);
        }
    }

    /// Checks the MsgSnap that starts a snapshot.
    static void snapshot(Message m, long peer, PeerUrls peers) throws BadFrameException {
        MessageRoute route = route(m.type());
        if (route != MessageRoute.SNAPSHOT) {
            throw new BadFrameException(FrameFault.TYPE, m.type() + " cannot start a snapshot");
        }
        checkHeader(m, peer, peers, route);
        Snapshot s = m.snapshot();
        if (s == null || s.isEmpty() || s.data().length > 0 || !m.responses().isEmpty()) {
            throw malformed(m, "does not identify a snapshot");
        }
        if (s.metadata().confState().voters().isEmpty()) {
            throw malformed(m, "identifies a snapshot without voters");
        }
    }

    private static void checkHeader(Message m, long peer, PeerUrls peers, MessageRoute route) throws BadFrameException {
        if (m.to() != peers.self()) {
            throw new BadFrameException(FrameFault.RECEIVER, m.type() + " to " + Long.toUnsignedString(m.to()));
        }
        boolean relayed = route == MessageRoute.RELAYED && (m.from() == peers.self() || peers.isMember(m.from()));
        if (m.from() != peer && !relayed) {
            throw new BadFrameException(FrameFault.SENDER, m.type() + " from " + Long.toUnsignedString(m.from()));
        }
        boolean inRange = m.term() < TERM_AND_INDEX_LIMIT && m.logTerm() < TERM_AND_INDEX_LIMIT && m.index() < TERM_AND_INDEX_LIMIT
                && m.commit() < TERM_AND_INDEX_LIMIT && m.rejectHint() < TERM_AND_INDEX_LIMIT;
        if (!inRange) {
            throw malformed(m, "has a term or index out of range");
        }
    }

    /// Entries must continue from the given index without a gap. Their terms must not decrease or exceed the sender's.
    private static void checkEntries(Message m) throws BadFrameException {
        long index = m.index();
        long term = m.logTerm();
        for (Entry e : m.entries()) {
            if (e.index() != index + 1 || e.term() < term) {
                throw malformed(m, "has entry " + e.term() + "/" + e.index() + " after " + term + "/" + index);
            }
            index = e.index();
            term = e.term();
        }
        if (term > m.term()) {
            throw malformed(m, "of term " + m.term() + " has an entry of term " + term);
        }
    }

    private static BadFrameException malformed(Message m, String what) {
        return new BadFrameException(FrameFault.SHAPE, m.type() + " " + what);
    }
}
