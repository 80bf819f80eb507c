package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Applies commands to a store one after another, as if a single member proposed them.
public final class StoreDriver {
    public static final long TERM = 3;

    public final KvStore store;
    /// The format level at which commands are proposed.
    int level = FormatLevel.BASE;

    public StoreDriver() {
        this(new KvStore());
    }

    public StoreDriver(KvStore store) {
        this.store = store;
    }

    ApplyResult.AppliedWrite write(Command command, @Nullable RequestId id) {
        return write(Requester.ANONYMOUS, command, id);
    }

    ApplyResult.AppliedWrite write(Requester requester, Command command, @Nullable RequestId id) {
        long index = store.appliedIndex() + 1;
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 77, index), requester, id, command), level);
        return (ApplyResult.AppliedWrite) store.apply(new Entry(TERM, index, EntryType.NORMAL, data));
    }

    /// Applies an entry without a command.
    void skip() {
        store.apply(new Entry(TERM, store.appliedIndex() + 1, EntryType.NORMAL, new byte[0]));
    }

    public WriteResult apply(Command command) {
        return write(command, null).result();
    }

    WriteResult.Applied applied(Command command) {
        return (WriteResult.Applied) apply(command);
    }

    @Nullable
    StoreRefusal refusal(Command command) {
        return apply(command) instanceof WriteResult.WriteRefused rejected ? rejected.refusal() : null;
    }

    public StoreView view() {
        store.publish();
        return store.view();
    }

    public static byte[] snapshot(KvStore store) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        store.publish();
        try (StoreView view = store.view()) {
            SnapshotEncoder.encode(view, all);
        }
        return all.toByteArray();
    }

    public static KvStore decode(byte[] bytes, int chunkBytes) throws CodecException {
        SnapshotDecoder decoder = new SnapshotDecoder();
        for (int at = 0; at < bytes.length; at += chunkBytes) {
            decoder.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + chunkBytes)));
        }
        return decoder.finish();
    }

    static Write put(String key, String value) {
        return Write.put(Bytes.utf8(key), Bytes.utf8(value));
    }

    static Write delete(String key) {
        return Write.delete(Bytes.utf8(key));
    }
}
