package dev.raftd.server.store.mvcc;

import dev.raftd.api.Bytes;
import org.jspecify.annotations.Nullable;

/// The sizes of the key ranges of a [View], from the sums in the nodes of its tree. Reads no values.
///
/// A call takes logarithmic time. During a compaction, [#of] also reads the nodes that the compaction has not reached yet. A range includes
/// `from` and excludes `to`; an empty `to` means no upper bound.
public final class KeySizes {
    /// The keys and versions in a range, counted as in [Usage].
    public record RangeSize(long keys, long liveBytes, long oldVersions, long oldBytes) {
        public static final RangeSize NONE = new RangeSize(0, 0, 0, 0);

        public long bytes() {
            return liveBytes + oldBytes;
        }

        public RangeSize plus(RangeSize other) {
            return new RangeSize(keys + other.keys, liveBytes + other.liveBytes, oldVersions + other.oldVersions,
                    oldBytes + other.oldBytes);
        }
    }

    private final TreeNode root;
    private final long compacted;

    KeySizes(TreeNode root, long compacted) {
        this.root = root;
        this.compacted = compacted;
    }

    public RangeSize of(Bytes from, Bytes to) {
        return root.size(MemoryView.bound(from), MemoryView.bound(to), compacted);
    }

    /// The size of the newest versions of a range's live keys. Logarithmic, also during a compaction.
    public long liveBytes(Bytes from, Bytes to) {
        return root.size(MemoryView.bound(from), MemoryView.bound(to), 0).liveBytes();
    }

    /// The size of a range as [#seek] counts it: including compacted versions that were not dropped yet.
    public long storedBytes(Bytes from, Bytes to) {
        return root.size(MemoryView.bound(from), MemoryView.bound(to), 0).bytes();
    }

    /// Skips as many keys as fit into `skipBytes`, starting at `from`, and returns the next key; null if there is none. It may be a deleted
    /// key.
    public @Nullable Bytes seek(Bytes from, long skipBytes) {
        long offset = skipBytes + (from.isEmpty() ? 0 : storedBytes(Bytes.EMPTY, from));
        return offset < root.bytes() ? Bytes.of(root.keyAt(offset)) : null;
    }
}
