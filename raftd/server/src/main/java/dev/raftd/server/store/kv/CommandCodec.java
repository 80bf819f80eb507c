package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.raftd.Invariant;
import dev.raftd.api.Bytes;
import dev.raftd.server.store.legacy.LegacyCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Encodes proposals.
///
///     format(1 byte) kind(1 byte) sequence(8 bytes) incarnation(8 bytes) member [requester] requestId command
///       requester   3 user authRevision | 4 (a member)         absent for an anonymous client; since format 3
///       requestId  0 | 1 idempotencyKey | 2 session sequence
///       kind 1 write         see [WriteCodec]
///       kind 2 grant lease   id(8 bytes) ttlSeconds
///       kind 3 revoke lease  id(8 bytes)
///       kind 4 expire lease  id(8 bytes) grantIndex term
///       kind 5 compact       revision
///       kind 6 open session
///       kind 7 announce      id name clientUrls quotaBytes [indexBytesMax]                          the last one since format 3
///       kind 8 alarm         member(8 bytes) cause active
///       kind 9 checkpoint    term clockMillis count id(8 bytes)* count (id(8 bytes) grantIndex endMillis)*      since format 3
///       kinds 10 to 21       see [AuthCodec]                                                                    since format 3
///       kind 22 set limit    limit                      see [LimitCodec]                                        since format 4
///       kind 23 remove limit limit                                                                              since format 4
///       kind 24 begin tenure timeline(8 bytes) id(8 bytes) term row     an [Ancestry] without tenures           since format 5
///       kind 25 clear losses                                                                                    since format 5
///       kinds 26 to 34       see [FollowCodec]                                                                  since format 6
///       kinds 35 to 39       see [FollowCodec]                                                                  since format 7
///
/// The format is a [FormatLevel]. [LegacyCommand] reads format 1.
///
/// Fixed-size integers are little-endian, other numbers are protobuf varints, and byte strings are prefixed with their length. Trailing
/// bytes make a command invalid.
public final class CommandCodec {
    /// The decoded data of an entry.
    public sealed interface DecodedEntry {
        /// @param fingerprint hash of the command without its envelope
        record DecodedCommand(Proposal proposal, long fingerprint, int format) implements DecodedEntry {}

        /// A format, or a kind of command, that this version does not know. Its effect is unknown, so this member must not apply any
        /// later entries.
        ///
        /// @param description such as `command format 7`
        record UnknownFormat(int format, String description) implements DecodedEntry {}

        /// A known kind of command with invalid fields, which no version writes. All members skip it.
        record Malformed(String reason) implements DecodedEntry {}
    }

    private static final int SEQUENCE_OFFSET = 2;
    private static final int HEADER_BYTES = SEQUENCE_OFFSET + 16;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int WRITE = 1;
    private static final int GRANT_LEASE = 2;
    private static final int REVOKE_LEASE = 3;
    private static final int EXPIRE_LEASE = 4;
    private static final int COMPACT = 5;
    private static final int OPEN_SESSION = 6;
    private static final int ANNOUNCE = 7;
    private static final int ALARM = 8;
    private static final int CHECKPOINT_LEASES = 9;
    private static final int SET_LIMIT = 22;
    private static final int REMOVE_LIMIT = 23;
    private static final int BEGIN_TENURE = 24;
    private static final int CLEAR_LOSSES = 25;
    private static final int NO_REQUEST_ID = 0;
    private static final int IDEMPOTENCY_KEY = 1;
    private static final int SESSION = 2;
    private static final int USER = 3;
    private static final int MEMBER = 4;
    private static final int BUFFER_BYTES = 128;

    private CommandCodec() {}

    /// Encodes a proposal at the level that it needs.
    public static byte[] encode(Proposal p) {
        return encode(p, p.levelNeeded());
    }

    /// @param format see [FormatLevel#toWrite]
    public static byte[] encode(Proposal p, int format) {
        int kind = kind(p.command());
        Invariant.check(format >= firstFormat(kind), "format %d cannot hold a command of kind %d", format, kind);
        try {
            // measured first, so that each value is copied only once
            CodedOutputStream counter = CodedOutputStream.newInstance(OutputStream.nullOutputStream(), BUFFER_BYTES);
            write(counter, p, format);
            byte[] bytes = new byte[counter.getTotalBytesWritten()];
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            write(out, p, format);
            out.checkNoSpaceLeft();
            return bytes;
        } catch (IOException e) {
            throw new AssertionError("writing to memory cannot fail", e);
        }
    }

    private static void write(CodedOutputStream out, Proposal p, int format) throws IOException {
        out.write((byte) format);
        out.write((byte) kind(p.command()));
        out.writeFixed64NoTag(p.origin().sequence());
        out.writeFixed64NoTag(p.origin().incarnation());
        out.writeUInt64NoTag(p.origin().member());
        writeRequester(out, p.requester());
        switch (p.requestId()) {
            case null -> out.write((byte) NO_REQUEST_ID);
            case RequestId.IdempotencyKey id -> {
                out.write((byte) IDEMPOTENCY_KEY);
                out.writeByteArrayNoTag(id.key().array());
            }
            case RequestId.SessionRequestId id -> {
                out.write((byte) SESSION);
                out.writeUInt64NoTag(id.session());
                out.writeUInt64NoTag(id.sequence());
            }
        }
        write(out, p.command());
    }

    private static void writeRequester(CodedOutputStream out, Requester requester) throws IOException {
        switch (requester) {
            case Requester.Anonymous _ -> {}
            case Requester.ClusterMember _ -> out.write((byte) MEMBER);
            case Requester.User user -> {
                out.write((byte) USER);
                out.writeByteArrayNoTag(Bytes.utf8(user.name()).array());
                out.writeUInt64NoTag(user.authRevision());
            }
        }
    }

    /// Sets the sequence number of an encoded proposal. The raft loop assigns the number after another thread has encoded the proposal.
    public static void setSequence(byte[] encoded, long sequence) {
        LONGS.set(encoded, SEQUENCE_OFFSET, sequence);
    }

    private static int kind(Command command) {
        return switch (command) {
            case Write c -> WRITE;
            case Command.GrantLease c -> GRANT_LEASE;
            case Command.RevokeLease c -> REVOKE_LEASE;
            case Command.ExpireLease c -> EXPIRE_LEASE;
            case Command.Compact c -> COMPACT;
            case Command.OpenSession c -> OPEN_SESSION;
            case Command.Announce c -> ANNOUNCE;
            case Command.SetAlarm c -> ALARM;
            case Command.CheckpointLeases c -> CHECKPOINT_LEASES;
            case AuthCommand c -> AuthCodec.kind(c);
            case LimitCommand.SetLimit c -> SET_LIMIT;
            case LimitCommand.RemoveLimit c -> REMOVE_LIMIT;
            case TimelineCommand.BeginTenure c -> BEGIN_TENURE;
            case TimelineCommand.ClearLosses c -> CLEAR_LOSSES;
            case FollowCommand c -> FollowCodec.kind(c);
        };
    }

    /// The first format after [FormatLevel#LEGACY] that has this kind of command.
    private static int firstFormat(int kind) {
        if (kind >= WRITE && kind <= ALARM) {
            return FormatLevel.BASE;
        }
        if (kind == CHECKPOINT_LEASES || AuthCodec.isKind(kind)) {
            return FormatLevel.AUTH;
        }
        if (kind == SET_LIMIT || kind == REMOVE_LIMIT) {
            return FormatLevel.LIMITS;
        }
        if (kind == BEGIN_TENURE || kind == CLEAR_LOSSES) {
            return FormatLevel.TIMELINES;
        }
        return FollowCodec.isKind(kind) ? FollowCodec.firstFormat(kind) : Integer.MAX_VALUE;
    }

    /// Whether this version knows the format and the kind of a command. The rest of the command may still be invalid.
    public static boolean isKnown(byte[] data) {
        if (data.length < 2) {
            return false;
        }
        int format = data[0] & 0xff;
        return format == FormatLevel.LEGACY
                ? LegacyCommand.isKnown(data[1])
                : format <= FormatLevel.NEWEST && format >= firstFormat(data[1]);
    }

    /// Whether the data has the kind of a [Command.Compact]. The rest of the command may still be invalid.
    public static boolean isCompaction(byte[] data) {
        return isKnown(data) && data[0] != FormatLevel.LEGACY && data[1] == COMPACT;
    }

    private static void write(CodedOutputStream out, Command command) throws IOException {
        switch (command) {
            case Write c -> WriteCodec.encode(c, out);
            case Command.GrantLease c -> {
                out.writeFixed64NoTag(c.id());
                out.writeUInt64NoTag(c.ttlSeconds());
            }
            case Command.RevokeLease c -> out.writeFixed64NoTag(c.id());
            case Command.ExpireLease c -> {
                out.writeFixed64NoTag(c.id());
                out.writeUInt64NoTag(c.grantIndex());
                out.writeUInt64NoTag(c.term());
            }
            case Command.Compact c -> out.writeUInt64NoTag(c.revision());
            case Command.OpenSession c -> {}
            case Command.CheckpointLeases c -> writeCheckpoint(out, c);
            case AuthCommand c -> AuthCodec.encode(c, out);
            case LimitCommand.SetLimit c -> LimitCodec.write(out, c.limit());
            case LimitCommand.RemoveLimit c -> LimitCodec.write(out, c.selector());
            case TimelineCommand.BeginTenure c -> c.write(out);
            case TimelineCommand.ClearLosses c -> {}
            case FollowCommand c -> FollowCodec.encode(c, out);
            case Command.SetAlarm c -> {
                out.writeFixed64NoTag(c.alarm().member());
                out.writeUInt32NoTag(c.alarm().cause().ordinal());
                out.writeBoolNoTag(c.active());
            }
            case Command.Announce c -> {
                out.writeUInt64NoTag(c.id());
                out.writeByteArrayNoTag(Bytes.utf8(c.name()).array());
                out.writeByteArrayNoTag(Bytes.utf8(c.clientUrls()).array());
                out.writeUInt64NoTag(c.quotaBytes());
                if (c.indexBytesMax() != 0) {
                    out.writeUInt64NoTag(c.indexBytesMax());
                }
            }
        }
    }

    private static void writeCheckpoint(CodedOutputStream out, Command.CheckpointLeases checkpoint) throws IOException {
        out.writeUInt64NoTag(checkpoint.term());
        out.writeUInt64NoTag(checkpoint.clockMillis());
        out.writeUInt32NoTag(checkpoint.renewed().size());
        for (long lease : checkpoint.renewed()) {
            out.writeFixed64NoTag(lease);
        }
        out.writeUInt32NoTag(checkpoint.idle().size());
        for (Command.CheckpointLeases.IdleLease lease : checkpoint.idle()) {
            out.writeFixed64NoTag(lease.id());
            out.writeUInt64NoTag(lease.grantIndex());
            out.writeUInt64NoTag(lease.endMillis());
        }
    }

    private static Command readCheckpoint(CodedInputStream in) throws IOException {
        long term = in.readUInt64();
        long clockMillis = in.readUInt64();
        List<Long> renewed = new ArrayList<>();
        for (int left = in.readUInt32(); left > 0; left--) {
            renewed.add(in.readFixed64());
        }
        List<Command.CheckpointLeases.IdleLease> idle = new ArrayList<>();
        for (int left = in.readUInt32(); left > 0; left--) {
            idle.add(new Command.CheckpointLeases.IdleLease(in.readFixed64(), in.readUInt64(), in.readUInt64()));
        }
        return new Command.CheckpointLeases(term, clockMillis, renewed, idle);
    }

    /// Decodes an entry. Never throws, even if the data is invalid.
    public static DecodedEntry decode(byte[] bytes) {
        return decode(bytes, (_, _) -> {});
    }

    /// @param values receives the value of each put with its position in `bytes`
    static DecodedEntry decode(byte[] bytes, ObjIntConsumer<Bytes> values) {
        if (bytes.length < 2) {
            return new DecodedEntry.Malformed("shorter than a command's header");
        }
        int format = bytes[0] & 0xff;
        if (!isKnown(bytes)) {
            boolean isKnownFormat = format >= FormatLevel.LEGACY && format <= FormatLevel.NEWEST;
            return new DecodedEntry.UnknownFormat(format,
                    (isKnownFormat ? "command kind " + (bytes[1] & 0xff) + " in format " : "command format ") + format);
        }
        CodedInputStream in = CodedInputStream.newInstance(bytes, 2, bytes.length - 2);
        try {
            long sequence = in.readFixed64();
            long incarnation = in.readFixed64();
            ProposalOrigin origin = new ProposalOrigin(in.readUInt64(), incarnation, sequence);
            if (format == FormatLevel.LEGACY) {
                return decoded(in, LegacyStore.proposal(origin, LegacyCommand.read(bytes[1], in)), 0, format);
            }
            int tag = in.readRawByte();
            Requester requester = format >= FormatLevel.AUTH ? requester(tag, in) : Requester.ANONYMOUS;
            RequestId requestId = requestId(requester instanceof Requester.Anonymous ? tag : in.readRawByte(), in);
            long fingerprint = requestId == null
                    ? 0
                    : StateHash.of(Bytes.of(Arrays.copyOfRange(bytes, 2 + in.getTotalBytesRead(), bytes.length))) + bytes[1];
            Command command = command(in, bytes[1], format, (value, offset) -> values.accept(value, 2 + offset));
            return decoded(in, new Proposal(origin, requester, requestId, command), fingerprint, format);
        } catch (IOException | IllegalArgumentException e) {
            return new DecodedEntry.Malformed(String.valueOf(e.getMessage()));
        }
    }

    private static DecodedEntry decoded(CodedInputStream in, Proposal proposal, long fingerprint, int format) throws IOException {
        return in.isAtEnd()
                ? new DecodedEntry.DecodedCommand(proposal, fingerprint, format)
                : new DecodedEntry.Malformed("trailing bytes after the command");
    }

    private static Requester requester(int tag, CodedInputStream in) throws IOException {
        return switch (tag) {
            case USER -> new Requester.User(utf8(in.readByteArray()), in.readUInt64());
            case MEMBER -> Requester.MEMBER;
            default -> Requester.ANONYMOUS;
        };
    }

    private static @Nullable RequestId requestId(int kind, CodedInputStream in) throws IOException {
        return switch (kind) {
            case NO_REQUEST_ID -> null;
            case IDEMPOTENCY_KEY -> new RequestId.IdempotencyKey(Bytes.of(in.readByteArray()));
            case SESSION -> new RequestId.SessionRequestId(in.readUInt64(), in.readUInt64());
            default -> throw new IllegalArgumentException("unknown kind of request id " + kind);
        };
    }

    private static Command command(CodedInputStream in, int kind, int format, ObjIntConsumer<Bytes> values) throws IOException {
        return switch (kind) {
            case WRITE -> WriteCodec.decode(in, values);
            case GRANT_LEASE -> new Command.GrantLease(in.readFixed64(), in.readUInt64());
            case REVOKE_LEASE -> new Command.RevokeLease(in.readFixed64());
            case EXPIRE_LEASE -> new Command.ExpireLease(in.readFixed64(), in.readUInt64(), in.readUInt64());
            case COMPACT -> new Command.Compact(in.readUInt64());
            case ALARM -> new Command.SetAlarm(new StoreAlarm(in.readFixed64(), cause(in.readUInt32())), in.readBool());
            case CHECKPOINT_LEASES -> readCheckpoint(in);
            case OPEN_SESSION -> new Command.OpenSession();
            case ANNOUNCE -> new Command.Announce(in.readUInt64(), utf8(in.readByteArray()), utf8(in.readByteArray()), in.readUInt64(),
                    format < FormatLevel.AUTH || in.isAtEnd() ? 0 : in.readUInt64());
            case SET_LIMIT -> new LimitCommand.SetLimit(LimitCodec.read(in));
            case REMOVE_LIMIT -> new LimitCommand.RemoveLimit(LimitCodec.read(in));
            case BEGIN_TENURE -> TimelineCommand.BeginTenure.read(in);
            case CLEAR_LOSSES -> new TimelineCommand.ClearLosses();
            default -> FollowCodec.isKind(kind) ? FollowCodec.decode(kind, in, values) : AuthCodec.decode(kind, in);
        };
    }

    private static StoreAlarm.AlarmCause cause(int number) {
        StoreAlarm.AlarmCause[] causes = StoreAlarm.AlarmCause.values();
        if (number < 0 || number >= causes.length) {
            throw new IllegalArgumentException("alarm " + number);
        }
        return causes[number];
    }

    static String utf8(byte[] bytes) {
        String text = Bytes.of(bytes).asUtf8();
        if (text == null) {
            throw new IllegalArgumentException("a name or URL is not valid UTF-8");
        }
        return text;
    }

    // finding a command's key without decoding the command

    /// A hash of the first key that a write puts or deletes; 0 for other commands.
    public static long keyHash(byte[] data) {
        if (data.length <= HEADER_BYTES || data[0] < FormatLevel.BASE || data[1] != WRITE) {
            return 0;
        }
        int operation = afterVarint(data, afterRequestId(data, afterRequester(data, afterVarint(data, HEADER_BYTES))));
        if (operation >= data.length || !WriteCodec.changesKey(data[operation])) {
            return 0;
        }
        int begin = afterVarint(data, operation + 1);
        int end = afterBytes(data, operation + 1);
        return begin < end && end <= data.length ? keyHash(data, begin, end) : 0;
    }

    private static int afterRequester(byte[] data, int offset) {
        if (offset >= data.length) {
            return offset;
        }
        return switch (data[offset]) {
            case USER -> afterVarint(data, afterBytes(data, offset + 1));
            case MEMBER -> offset + 1;
            default -> offset;
        };
    }

    private static int afterRequestId(byte[] data, int offset) {
        if (offset >= data.length) {
            return offset;
        }
        return switch (data[offset]) {
            case IDEMPOTENCY_KEY -> afterBytes(data, offset + 1);
            case SESSION -> afterVarint(data, afterVarint(data, offset + 1));
            default -> offset + 1;
        };
    }

    /// The hash of a key, computed in the same way as for a write's first key.
    public static long keyHash(Bytes key) {
        return keyHash(key.array(), 0, key.size());
    }

    /// FNV-1a; never 0.
    private static long keyHash(byte[] bytes, int begin, int end) {
        long hash = 0xcbf29ce484222325L;
        for (int i = begin; i < end; i++) {
            hash = (hash ^ bytes[i] & 0xff) * 0x100000001b3L;
        }
        return hash == 0 ? 1 : hash;
    }

    private static int afterBytes(byte[] data, int offset) {
        int after = afterVarint(data, offset);
        long length = 0;
        for (int i = Math.min(after, data.length) - 1; i >= offset; i--) {
            length = length << 7 | data[i] & 0x7f;
        }
        return length < 0 || length > data.length - after ? data.length : after + (int) length;
    }

    private static int afterVarint(byte[] data, int offset) {
        int i = offset;
        while (i < data.length && data[i] < 0) {
            i++;
        }
        return i + 1;
    }
}
