package dev.raftd.server.store.legacy;

import com.google.protobuf.CodedInputStream;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.SnapshotLoader;
import dev.raftd.server.store.mvcc.SystemTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Loads the records of a snapshot at format level 1. Records are framed as in `SnapshotEncoder`.
///
///     kind 1 head     format(1 byte) revision appliedIndex hash(8 bytes) content(8 bytes)
///     kind 2 key      key value createRevision modRevision version                          in key order
///     kind 3 member   id peerUrl hasClientUrl(1 byte) clientUrl plannedRole(1 byte) member
///     kind 4 removed  id index
///     kind 5 result   idempotencyKey fingerprint(4 bytes) index term revision (1 existed | 2 modRevision)
///     kind 6 origin   member incarnation(8 bytes) sequence(8 bytes)                         oldest incarnation first
///     kind 7 end      number of records before it
///
/// The hashes in the head were computed with another function and are not used.
public final class LegacySnapshot {
    /// @param clientUrl null if the member has not announced itself
    /// @param plan      the ordinal of its planned role, which concerns `plannedMember`
    public record LegacyMember(long id, String peerUrl, @Nullable String clientUrl, int plan, long plannedMember) {}

    public static final int END = 7;
    private static final int KEY = 2;
    private static final int MEMBER = 3;
    private static final int REMOVED = 4;
    private static final int RESULT = 5;
    private static final int ORIGIN = 6;
    private static final int WRITTEN = 1;
    private static final int COMPARE_FAILED = 2;

    private final Position position;
    private final SnapshotLoader loader;
    private final Function<KeyValue, KeyVersion> versionOf;
    private final Function<LegacyMember, Bytes> rowOf;
    /// The member of the last origin record, and its row so far.
    private long proposer;
    private byte[] origins = new byte[0];

    /// @param head the fields of the head after the format
    public LegacySnapshot(CodedInputStream head, Function<KeyValue, KeyVersion> versionOf, Function<LegacyMember, Bytes> rowOf)
            throws IOException {
        this.versionOf = versionOf;
        this.rowOf = rowOf;
        long revision = head.readUInt64();
        long index = head.readUInt64();
        head.skipRawBytes(2 * Long.BYTES);
        position = new Position(index, 0, Math.max(1, revision), 0, revision);
        loader = new SnapshotLoader(position);
        loader.set(SystemTable.FORMAT_LEVEL, Bytes.EMPTY, id(1));
    }

    /// Reads a record between the head and the end.
    ///
    /// @throws IllegalArgumentException if the record is invalid
    public void add(int kind, CodedInputStream in) throws IOException {
        switch (kind) {
            case KEY -> loader.add(versionOf.apply(new KeyValue(Bytes.of(in.readByteArray()), Bytes.of(in.readByteArray()),
                    in.readUInt64(), in.readUInt64(), in.readUInt64(), 0)));
            case MEMBER -> member(in);
            case REMOVED -> loader.set(SystemTable.REMOVED, id(in.readUInt64()), id(in.readUInt64()));
            case RESULT -> loader.set(SystemTable.LEGACY_RESULTS, Bytes.of(in.readByteArray()), result(in).row());
            case ORIGIN -> origin(in);
            default -> throw new IllegalArgumentException("unknown kind of snapshot record " + kind);
        }
    }

    private void member(CodedInputStream in) throws IOException {
        long id = in.readUInt64();
        String peerUrl = in.readString();
        boolean hasAnnounced = in.readBool();
        String clientUrl = in.readString();
        LegacyMember member = new LegacyMember(id, peerUrl, hasAnnounced ? clientUrl : null, in.readRawByte(), in.readUInt64());
        loader.set(SystemTable.MEMBERS, id(id), rowOf.apply(member));
    }

    private static LegacyResult result(CodedInputStream in) throws IOException {
        int fingerprint = in.readFixed32();
        long index = in.readUInt64();
        long term = in.readUInt64();
        long revision = in.readUInt64();
        int outcome = in.readRawByte();
        if (outcome != WRITTEN && outcome != COMPARE_FAILED) {
            throw new IllegalArgumentException("unknown kind of result " + outcome);
        }
        return new LegacyResult(fingerprint, index, term, revision, outcome == WRITTEN, in.readUInt64());
    }

    /// Extends the member's row in `ProposalTable`.
    private void origin(CodedInputStream in) throws IOException {
        long member = in.readUInt64();
        byte[] earlier = member == proposer ? origins : new byte[0];
        proposer = member;
        origins = ByteBuffer.allocate(earlier.length + 2 * Long.BYTES).put(earlier).putLong(in.readFixed64()).putLong(in.readFixed64())
                .array();
        loader.set(SystemTable.PROPOSALS, id(member), Bytes.of(origins));
    }

    private static Bytes id(long number) {
        return Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    public Position position() {
        return position;
    }

    /// Has all records that were added.
    public SnapshotLoader loader() {
        return loader;
    }
}
