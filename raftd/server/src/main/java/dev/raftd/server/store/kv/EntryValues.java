package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.ValueFiles;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/// Knows where the large values of the entry that is being applied are in the log, so that the store need not keep them. Confined to the
/// raft loop.
final class EntryValues {
    private final ValueFiles files;
    private long index;
    /// The positions of large values in the entry's data; null if there are none.
    private @Nullable IdentityHashMap<Bytes, Integer> offsets;

    EntryValues(ValueFiles files) {
        this.files = files;
    }

    ValueFiles files() {
        return files;
    }

    /// Decodes the next entry, and forgets the previous one.
    CommandCodec.DecodedEntry decode(long entryIndex, byte[] data) {
        index = entryIndex;
        offsets = null;
        return CommandCodec.decode(data, this::decoded);
    }

    private void decoded(Bytes value, int offset) {
        if (value.size() > files.inlineBytesMax()) {
            if (offsets == null) {
                offsets = new IdentityHashMap<>(1);
            }
            offsets.put(value, offset);
        }
    }

    /// The change as the store keeps it.
    StoreChange placed(StoreChange change) {
        KeyVersion before = change.before();
        if (before != null && change.after().isOnDisk()) {
            files.shared(before, change.after());
        }
        Integer offset = offsets == null ? null : offsets.get(change.value());
        ValueFiles.EntryPlace entry = offset == null ? null : files.placeOfEntry(index);
        return offset == null || entry == null
                ? change
                : new StoreChange(before, change.after().withValueAt(files, entry.file(), entry.offset() + offset));
    }
}
