package dev.raftd.raftpb;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads each type up to the end of the input or the current limit. [Codec] describes the rules for invalid, repeated, missing and unknown
/// fields. Every rejection is an [IOException] whose message completes "not a valid X: …".
///
/// A non-repeated embedded message is merged into a base value. Protobuf merges such a field if it occurs twice, so the second
/// occurrence starts from the result of the first.
final class Decoder {
    private static final int VARINT = WIRETYPE_VARINT;
    private static final int BYTES = WIRETYPE_LENGTH_DELIMITED;
    private static final byte[] NO_BYTES = {};
    private static final EntryType[] ENTRY_TYPES = EntryType.values();
    private static final MessageType[] MESSAGE_TYPES = MessageType.values();
    private static final ConfChangeType[] CHANGE_TYPES = ConfChangeType.values();
    private static final ConfChangeTransition[] TRANSITIONS = ConfChangeTransition.values();

    /// Reads one value up to the limit of `in`.
    @FunctionalInterface
    interface FieldReader<T> {
        T from(CodedInputStream in) throws IOException;
    }

    private Decoder() {}

    static Entry entry(CodedInputStream in) throws IOException {
        EntryType type = EntryType.NORMAL;
        long term = 0;
        long index = 0;
        byte[] data = NO_BYTES;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | VARINT -> type = enumValue(in, ENTRY_TYPES, "Entry.Type");
                case 2 << 3 | VARINT -> term = nonNegative(in, "Entry.Term");
                case 3 << 3 | VARINT -> index = nonNegative(in, "Entry.Index");
                case 4 << 3 | BYTES -> data = in.readByteArray();
                default -> skip(in, tag, "Entry", 4);
            }
        }
        return new Entry(term, index, type, data);
    }

    static ConfState confState(CodedInputStream in, ConfState base) throws IOException {
        List<Long> voters = new ArrayList<>(base.voters());
        List<Long> learners = new ArrayList<>(base.learners());
        List<Long> votersOutgoing = new ArrayList<>(base.votersOutgoing());
        List<Long> learnersNext = new ArrayList<>(base.learnersNext());
        boolean autoLeave = base.autoLeave();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | VARINT, 1 << 3 | BYTES -> addIds(in, tag, voters);
                case 2 << 3 | VARINT, 2 << 3 | BYTES -> addIds(in, tag, learners);
                case 3 << 3 | VARINT, 3 << 3 | BYTES -> addIds(in, tag, votersOutgoing);
                case 4 << 3 | VARINT, 4 << 3 | BYTES -> addIds(in, tag, learnersNext);
                case 5 << 3 | VARINT -> autoLeave = in.readBool();
                default -> skip(in, tag, "ConfState", 5);
            }
        }
        return new ConfState(voters, learners, votersOutgoing, learnersNext, autoLeave);
    }

    static SnapshotMetadata snapshotMetadata(CodedInputStream in, SnapshotMetadata base) throws IOException {
        ConfState confState = base.confState();
        long index = base.index();
        long term = base.term();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | BYTES -> {
                    int outer = enter(in);
                    confState = confState(in, confState);
                    leave(in, outer);
                }
                case 2 << 3 | VARINT -> index = nonNegative(in, "SnapshotMetadata.index");
                case 3 << 3 | VARINT -> term = nonNegative(in, "SnapshotMetadata.term");
                default -> skip(in, tag, "SnapshotMetadata", 3);
            }
        }
        return new SnapshotMetadata(confState, index, term);
    }

    static Snapshot snapshot(CodedInputStream in, Snapshot base) throws IOException {
        byte[] data = base.data();
        SnapshotMetadata metadata = base.metadata();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | BYTES -> data = in.readByteArray();
                case 2 << 3 | BYTES -> {
                    int outer = enter(in);
                    metadata = snapshotMetadata(in, metadata);
                    leave(in, outer);
                }
                default -> skip(in, tag, "Snapshot", 2);
            }
        }
        return new Snapshot(data, metadata);
    }

    /// @param depthLeft remaining levels of nested responses
    static Message message(CodedInputStream in, int depthLeft) throws IOException {
        MessageType type = MessageType.MSG_HUP;
        long to = 0;
        long from = 0;
        long term = 0;
        long logTerm = 0;
        long index = 0;
        List<Entry> entries = List.of();
        long commit = 0;
        Snapshot snapshot = null;
        boolean reject = false;
        long rejectHint = 0;
        byte[] context = NO_BYTES;
        long vote = 0;
        List<Message> responses = List.of();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | VARINT -> type = enumValue(in, MESSAGE_TYPES, "Message.type");
                case 2 << 3 | VARINT -> to = in.readUInt64();
                case 3 << 3 | VARINT -> from = in.readUInt64();
                case 4 << 3 | VARINT -> term = nonNegative(in, "Message.term");
                case 5 << 3 | VARINT -> logTerm = nonNegative(in, "Message.logTerm");
                case 6 << 3 | VARINT -> index = nonNegative(in, "Message.index");
                case 7 << 3 | BYTES -> entries = append(entries, in, Decoder::entry);
                case 8 << 3 | VARINT -> commit = nonNegative(in, "Message.commit");
                case 9 << 3 | BYTES -> snapshot = embeddedSnapshot(in, snapshot);
                case 10 << 3 | VARINT -> reject = in.readBool();
                case 11 << 3 | VARINT -> rejectHint = nonNegative(in, "Message.rejectHint");
                case 12 << 3 | BYTES -> context = in.readByteArray();
                case 13 << 3 | VARINT -> vote = in.readUInt64();
                case 14 << 3 | BYTES -> responses = append(responses, in, nested -> response(nested, depthLeft));
                default -> skip(in, tag, "Message", 14);
            }
        }
        return new Message(type, to, from, term, logTerm, index, unmodifiable(entries), commit, snapshot, reject, rejectHint, context, vote,
                unmodifiable(responses));
    }

    private static Snapshot embeddedSnapshot(CodedInputStream in, @Nullable Snapshot base) throws IOException {
        int outer = enter(in);
        Snapshot snapshot = snapshot(in, base == null ? Snapshot.EMPTY : base);
        leave(in, outer);
        return snapshot;
    }

    private static Message response(CodedInputStream in, int depthLeft) throws IOException {
        if (depthLeft == 0) {
            throw invalid("Message.responses is nested more than " + Codec.RESPONSES_DEPTH_MAX + " levels deep");
        }
        return message(in, depthLeft - 1);
    }

    static HardState hardState(CodedInputStream in) throws IOException {
        long term = 0;
        long vote = 0;
        long commit = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | VARINT -> term = nonNegative(in, "HardState.term");
                case 2 << 3 | VARINT -> vote = in.readUInt64();
                case 3 << 3 | VARINT -> commit = nonNegative(in, "HardState.commit");
                default -> skip(in, tag, "HardState", 3);
            }
        }
        return new HardState(term, vote, commit);
    }

    static ConfChange confChange(CodedInputStream in) throws IOException {
        long id = 0;
        ConfChangeType type = ConfChangeType.ADD_NODE;
        long nodeId = 0;
        byte[] context = NO_BYTES;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | VARINT -> id = in.readUInt64();
                case 2 << 3 | VARINT -> type = enumValue(in, CHANGE_TYPES, "ConfChange.type");
                case 3 << 3 | VARINT -> nodeId = in.readUInt64();
                case 4 << 3 | BYTES -> context = in.readByteArray();
                default -> skip(in, tag, "ConfChange", 4);
            }
        }
        return new ConfChange(id, type, nodeId, context);
    }

    static ConfChangeSingle confChangeSingle(CodedInputStream in) throws IOException {
        ConfChangeType type = ConfChangeType.ADD_NODE;
        long nodeId = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | VARINT -> type = enumValue(in, CHANGE_TYPES, "ConfChangeSingle.type");
                case 2 << 3 | VARINT -> nodeId = in.readUInt64();
                default -> skip(in, tag, "ConfChangeSingle", 2);
            }
        }
        return new ConfChangeSingle(type, nodeId);
    }

    static ConfChangeV2 confChangeV2(CodedInputStream in) throws IOException {
        ConfChangeTransition transition = ConfChangeTransition.AUTO;
        List<ConfChangeSingle> changes = List.of();
        byte[] context = NO_BYTES;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case 1 << 3 | VARINT -> transition = enumValue(in, TRANSITIONS, "ConfChangeV2.transition");
                case 2 << 3 | BYTES -> changes = append(changes, in, Decoder::confChangeSingle);
                case 3 << 3 | BYTES -> context = in.readByteArray();
                default -> skip(in, tag, "ConfChangeV2", 3);
            }
        }
        return new ConfChangeV2(transition, changes, context);
    }

    /// Starts an embedded message; pass the result to [#leave]. The input is an array, so a length beyond its end is rejected here, before
    /// anything is allocated.
    private static int enter(CodedInputStream in) throws IOException {
        return in.pushLimit(in.readRawVarint32());
    }

    private static void leave(CodedInputStream in, int outerLimit) {
        in.popLimit(outerLimit);
    }

    /// Adds an element to the list. If the list is empty, it may be immutable, so a new list is returned.
    private static <T> List<T> append(List<T> list, CodedInputStream in, FieldReader<T> read) throws IOException {
        List<T> grown = list.isEmpty() ? new ArrayList<>() : list;
        int outer = enter(in);
        grown.add(read.from(in));
        leave(in, outer);
        return grown;
    }

    private static <T> List<T> unmodifiable(List<T> list) {
        return list.isEmpty() ? List.of() : Collections.unmodifiableList(list);
    }

    /// Reads one id, or all ids of a packed field. Writers may use either form.
    private static void addIds(CodedInputStream in, int tag, List<Long> ids) throws IOException {
        if (WireFormat.getTagWireType(tag) == VARINT) {
            ids.add(in.readUInt64());
            return;
        }
        int outer = enter(in);
        while (!in.isAtEnd()) {
            ids.add(in.readUInt64());
        }
        leave(in, outer);
    }

    private static <E extends Enum<E>> E enumValue(CodedInputStream in, E[] constants, String name) throws IOException {
        long number = in.readUInt64();
        if (number < 0 || number >= constants.length) {
            throw invalid(name + " has unknown value " + Long.toUnsignedString(number));
        }
        return constants[(int) number];
    }

    private static long nonNegative(CodedInputStream in, String name) throws IOException {
        long v = in.readUInt64();
        if (v < 0) {
            throw invalid(name + " must be below 2^63, but is " + Long.toUnsignedString(v));
        }
        return v;
    }

    /// Skips a field that a later version may have added. Rejects known fields with the wrong wire type.
    private static void skip(CodedInputStream in, int tag, String type, int lastField) throws IOException {
        int field = WireFormat.getTagFieldNumber(tag);
        if (field <= lastField) {
            throw invalid(type + " field " + field + " cannot have wire type " + WireFormat.getTagWireType(tag));
        }
        if (!in.skipField(tag)) {
            throw invalid(type + " has an end-group tag without a start-group tag");
        }
    }

    private static IOException invalid(String message) {
        return new InvalidProtocolBufferException(message);
    }
}
