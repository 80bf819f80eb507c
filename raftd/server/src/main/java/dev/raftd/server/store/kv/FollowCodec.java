package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.AuthEntries;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.FollowState.Contact;
import dev.raftd.server.store.kv.FollowState.Verification;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import dev.raftd.server.store.mvcc.View.TableRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Encodes the commands and the rows of a copy. Numbers and strings are encoded as in [CommandCodec], and a list starts with its count.
///
///     kind 26 events        term revision offset isLast event*      event = key version [createRevision lease(8 bytes) value]
///     kind 27 users         term enabled revision (name row)* (name row)*     the rows of [AuthCodec]: users, then roles
///     kind 28 leases        term (id(8 bytes) ttlSeconds)* id(8 bytes)*
///     kind 29 compaction    term revision
///     kind 30 contact       term contact                            contact = clusterId(8 bytes) url* timeMillis revision currentMillis
///     kind 31 verification  term verification                       verification = request timeMillis verdict revision detail
///     kind 32 stop          term revision reason
///     kind 33 request a verification
///     kind 34 promote       revisions
///     kind 35 forward       isOn
///     kind 36 switch        options                                 options = fence(8 bytes) isDryRun skipsClients pauseMillis
///     kind 37 switch step   term request step detail revision pauseMillis
///     kind 38 stray writes  term revision keys
///     kind 39 finish the switch
///
///     table          row id            value
///     FOLLOW         empty             phase stopReason contact peakBytes peakPuts verifyRequested [verification]
///     FOLLOW         1(8 bytes)        request term options step wasForwarding detail index revision pauseMillis strayRevision strayKeys
///     STAGED_EVENTS  end(8 bytes)      as kind 26; end = offset + the number of its events
@SuppressWarnings("EnumOrdinal") // the order of these constants is part of the format
final class FollowCodec {
    private static final int EVENTS = 26;
    private static final int USERS = AuthEntries.COPIED_KIND;
    private static final int LEASES = 28;
    private static final int COMPACTION = 29;
    private static final int CONTACT = 30;
    private static final int VERIFICATION = 31;
    private static final int STOP = 32;
    private static final int REQUEST_VERIFICATION = 33;
    private static final int PROMOTE = 34;
    private static final int FORWARD = 35;
    private static final int REQUEST_SWITCH = 36;
    private static final int ADVANCE_SWITCH = 37;
    private static final int STRAY_WRITES = 38;
    private static final int FINISH_SWITCH = 39;

    private interface ItemWriter<T> {
        void write(T item) throws IOException;
    }

    private FollowCodec() {}

    static boolean isKind(int kind) {
        return kind >= EVENTS && kind <= FINISH_SWITCH;
    }

    static int firstFormat(int kind) {
        return kind <= PROMOTE ? FormatLevel.FOLLOW : FormatLevel.SWITCH;
    }

    static int kind(FollowCommand command) {
        return switch (command) {
            case FollowCommand.CopyEvents _ -> EVENTS;
            case FollowCommand.CopyUsers _ -> USERS;
            case FollowCommand.CopyLeases _ -> LEASES;
            case FollowCommand.CopyCompaction _ -> COMPACTION;
            case FollowCommand.NoteContact _ -> CONTACT;
            case FollowCommand.NoteVerification _ -> VERIFICATION;
            case FollowCommand.StopCopying _ -> STOP;
            case FollowCommand.RequestVerification _ -> REQUEST_VERIFICATION;
            case FollowCommand.Promote _ -> PROMOTE;
            case FollowCommand.SetForwarding _ -> FORWARD;
            case FollowCommand.RequestSwitch _ -> REQUEST_SWITCH;
            case FollowCommand.AdvanceSwitch _ -> ADVANCE_SWITCH;
            case FollowCommand.NoteStrayWrites _ -> STRAY_WRITES;
            case FollowCommand.FinishSwitch _ -> FINISH_SWITCH;
        };
    }

    static void encode(FollowCommand command, CodedOutputStream out) throws IOException {
        if (command instanceof FollowCommand.Update update) {
            out.writeUInt64NoTag(update.term());
        }
        switch (command) {
            case FollowCommand.CopyEvents c -> write(out, c);
            case FollowCommand.CopyUsers c -> write(out, c.users());
            case FollowCommand.CopyLeases c -> {
                writeList(out, c.granted(), lease -> {
                    out.writeFixed64NoTag(lease.id());
                    out.writeUInt64NoTag(lease.ttlSeconds());
                });
                writeList(out, c.ended(), out::writeFixed64NoTag);
            }
            case FollowCommand.CopyCompaction c -> out.writeUInt64NoTag(c.revision());
            case FollowCommand.NoteContact c -> write(out, c.contact());
            case FollowCommand.NoteVerification c -> write(out, c.verification());
            case FollowCommand.StopCopying c -> {
                out.writeUInt64NoTag(c.revision());
                out.writeStringNoTag(c.reason());
            }
            case FollowCommand.RequestVerification _,FollowCommand.FinishSwitch _ -> {}
            case FollowCommand.Promote c -> out.writeUInt64NoTag(c.revisions());
            case FollowCommand.SetForwarding c -> out.writeBoolNoTag(c.isOn());
            case FollowCommand.RequestSwitch c -> write(out, c);
            case FollowCommand.AdvanceSwitch c -> write(out, c);
            case FollowCommand.NoteStrayWrites c -> {
                out.writeUInt64NoTag(c.revision());
                out.writeStringNoTag(c.keys());
            }
        }
    }

    /// @param values receives the value of each put with its position in the stream
    static FollowCommand decode(int kind, CodedInputStream in, ObjIntConsumer<Bytes> values) throws IOException {
        return switch (kind) {
            case EVENTS -> events(in, values);
            case USERS -> new FollowCommand.CopyUsers(in.readUInt64(), users(in));
            case LEASES -> new FollowCommand.CopyLeases(in.readUInt64(),
                    list(in, _ -> new Command.GrantLease(in.readFixed64(), in.readUInt64())), list(in, CodedInputStream::readFixed64));
            case COMPACTION -> new FollowCommand.CopyCompaction(in.readUInt64(), in.readUInt64());
            case CONTACT -> new FollowCommand.NoteContact(in.readUInt64(), contact(in));
            case VERIFICATION -> new FollowCommand.NoteVerification(in.readUInt64(), verification(in));
            case STOP -> new FollowCommand.StopCopying(in.readUInt64(), in.readUInt64(), in.readStringRequireUtf8());
            case REQUEST_VERIFICATION -> new FollowCommand.RequestVerification();
            case PROMOTE -> new FollowCommand.Promote(in.readUInt64());
            case FORWARD -> new FollowCommand.SetForwarding(in.readBool());
            case REQUEST_SWITCH -> options(in);
            case ADVANCE_SWITCH -> new FollowCommand.AdvanceSwitch(in.readUInt64(), in.readUInt64(), constant(in, SwitchStep.values()),
                    in.readStringRequireUtf8(), in.readUInt64(), in.readUInt64());
            case STRAY_WRITES -> new FollowCommand.NoteStrayWrites(in.readUInt64(), in.readUInt64(), in.readStringRequireUtf8());
            case FINISH_SWITCH -> new FollowCommand.FinishSwitch();
            default -> throw new IllegalArgumentException("kind " + kind);
        };
    }

    static Bytes row(FollowState state) {
        return AuthCodec.encodeRow(out -> {
            out.writeUInt32NoTag(state.phase().ordinal());
            out.writeStringNoTag(state.stopReason());
            write(out, state.contact());
            out.writeUInt64NoTag(state.peaks().bytes());
            out.writeUInt64NoTag(state.peaks().puts());
            out.writeUInt64NoTag(state.verifyRequested());
            Verification verification = state.verification();
            if (verification != null) {
                write(out, verification);
            }
        });
    }

    /// @param attempt the row of the last switch; null for none
    static FollowState state(Bytes row, @Nullable Bytes attempt) {
        return AuthCodec.decodeRow(row,
                in -> new FollowState(constant(in, FollowState.Phase.values()), in.readStringRequireUtf8(), contact(in),
                        new FollowState.Peaks(in.readUInt64(), in.readUInt64()), in.readUInt64(), in.isAtEnd() ? null : verification(in),
                        attempt == null ? null : attempt(attempt)));
    }

    static Bytes row(SwitchAttempt attempt) {
        return AuthCodec.encodeRow(out -> {
            out.writeUInt64NoTag(attempt.request());
            out.writeUInt64NoTag(attempt.term());
            write(out, attempt.options());
            out.writeUInt32NoTag(attempt.step().ordinal());
            out.writeBoolNoTag(attempt.wasForwarding());
            out.writeStringNoTag(attempt.detail());
            SwitchAttempt.Takeover takeover = attempt.takeover();
            out.writeUInt64NoTag(takeover.index());
            out.writeUInt64NoTag(takeover.revision());
            out.writeUInt64NoTag(takeover.pauseMillis());
            out.writeUInt64NoTag(takeover.strayRevision());
            out.writeStringNoTag(takeover.strayKeys());
        });
    }

    private static SwitchAttempt attempt(Bytes row) {
        return AuthCodec.decodeRow(row,
                in -> new SwitchAttempt(in.readUInt64(), in.readUInt64(), options(in), constant(in, SwitchStep.values()), in.readBool(),
                        in.readStringRequireUtf8(), new SwitchAttempt.Takeover(in.readUInt64(), in.readUInt64(), in.readUInt64(),
                                in.readUInt64(), in.readStringRequireUtf8())));
    }

    private static void write(CodedOutputStream out, FollowCommand.RequestSwitch options) throws IOException {
        out.writeFixed64NoTag(options.fence());
        out.writeBoolNoTag(options.isDryRun());
        out.writeBoolNoTag(options.skipsClients());
        out.writeUInt64NoTag(options.pauseMillis());
    }

    private static FollowCommand.RequestSwitch options(CodedInputStream in) throws IOException {
        return new FollowCommand.RequestSwitch(in.readFixed64(), in.readBool(), in.readBool(), in.readUInt64());
    }

    private static void write(CodedOutputStream out, FollowCommand.AdvanceSwitch next) throws IOException {
        out.writeUInt64NoTag(next.request());
        out.writeUInt32NoTag(next.step().ordinal());
        out.writeStringNoTag(next.detail());
        out.writeUInt64NoTag(next.revision());
        out.writeUInt64NoTag(next.pauseMillis());
    }

    static Bytes row(FollowCommand.CopyEvents part) {
        return AuthCodec.encodeRow(out -> encode(part, out));
    }

    static FollowCommand.CopyEvents part(Bytes row) {
        return AuthCodec.decodeRow(row, in -> events(in, (_, _) -> {}));
    }

    private static void write(CodedOutputStream out, FollowCommand.CopyEvents part) throws IOException {
        out.writeUInt64NoTag(part.revision());
        out.writeUInt32NoTag(part.offset());
        out.writeBoolNoTag(part.isLast());
        writeList(out, part.events(), event -> {
            out.writeByteArrayNoTag(event.key().array());
            out.writeUInt64NoTag(event.version());
            if (event.version() != 0) {
                out.writeUInt64NoTag(event.createRevision());
                out.writeFixed64NoTag(event.lease());
                out.writeByteArrayNoTag(event.value().array());
            }
        });
    }

    private static FollowCommand.CopyEvents events(CodedInputStream in, ObjIntConsumer<Bytes> values) throws IOException {
        long term = in.readUInt64();
        long revision = in.readUInt64();
        return new FollowCommand.CopyEvents(term, revision, in.readUInt32(), in.readBool(), list(in, _ -> event(in, revision, values)));
    }

    private static KeyValue event(CodedInputStream in, long revision, ObjIntConsumer<Bytes> values) throws IOException {
        Bytes key = Bytes.of(in.readByteArray());
        long version = in.readUInt64();
        if (version == 0) {
            return new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0);
        }
        long createRevision = in.readUInt64();
        long lease = in.readFixed64();
        Bytes value = Bytes.of(in.readByteArray());
        values.accept(value, in.getTotalBytesRead() - value.size());
        return new KeyValue(key, value, createRevision, revision, version, lease);
    }

    private static void write(CodedOutputStream out, ImportedUsers all) throws IOException {
        out.writeBoolNoTag(all.isEnabled());
        out.writeUInt64NoTag(all.revision());
        writeList(out, all.users(), user -> write(out, user.name(), AuthCodec.row(user)));
        writeList(out, all.roles(), role -> write(out, role.name(), AuthCodec.row(role)));
    }

    private static void write(CodedOutputStream out, String name, Bytes row) throws IOException {
        out.writeStringNoTag(name);
        out.writeByteArrayNoTag(row.array());
    }

    private static ImportedUsers users(CodedInputStream in) throws IOException {
        return new ImportedUsers(in.readBool(), in.readUInt64(), list(in, _ -> AuthCodec.user(namedRow(in))),
                list(in, _ -> AuthCodec.role(namedRow(in))));
    }

    private static TableRow namedRow(CodedInputStream in) throws IOException {
        return new TableRow(Bytes.of(in.readByteArray()), Bytes.of(in.readByteArray()));
    }

    private static void write(CodedOutputStream out, Contact contact) throws IOException {
        out.writeFixed64NoTag(contact.clusterId());
        writeList(out, contact.urls(), out::writeStringNoTag);
        out.writeUInt64NoTag(contact.timeMillis());
        out.writeUInt64NoTag(contact.revision());
        out.writeUInt64NoTag(contact.currentMillis());
    }

    private static Contact contact(CodedInputStream in) throws IOException {
        return new Contact(in.readFixed64(), list(in, CodedInputStream::readStringRequireUtf8), in.readUInt64(), in.readUInt64(),
                in.readUInt64());
    }

    private static void write(CodedOutputStream out, Verification verification) throws IOException {
        out.writeUInt64NoTag(verification.request());
        out.writeUInt64NoTag(verification.timeMillis());
        out.writeUInt32NoTag(verification.verdict().ordinal());
        out.writeUInt64NoTag(verification.revision());
        out.writeStringNoTag(verification.detail());
    }

    private static Verification verification(CodedInputStream in) throws IOException {
        return new Verification(in.readUInt64(), in.readUInt64(), constant(in, FollowState.Verdict.values()), in.readUInt64(),
                in.readStringRequireUtf8());
    }

    private static <T extends Enum<T>> T constant(CodedInputStream in, T[] all) throws IOException {
        int number = in.readUInt32();
        if (number < 0 || number >= all.length) {
            throw new IllegalArgumentException("unknown " + all[0].getDeclaringClass().getSimpleName() + " " + number);
        }
        return all[number];
    }

    private static <T> void writeList(CodedOutputStream out, List<T> items, ItemWriter<T> writer) throws IOException {
        out.writeUInt32NoTag(items.size());
        for (T item : items) {
            writer.write(item);
        }
    }

    private static <T> List<T> list(CodedInputStream in, AuthCodec.RowReader<T> reader) throws IOException {
        List<T> items = new ArrayList<>();
        for (int left = in.readUInt32(); left > 0; left--) {
            items.add(reader.read(in));
        }
        return items;
    }
}
