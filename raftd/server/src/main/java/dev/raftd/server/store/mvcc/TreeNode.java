package dev.raftd.server.store.mvcc;

import dev.raftd.server.store.mvcc.KeySizes.RangeSize;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A node of a [KeyTree]: entries in the order of their keys. The entries of a leaf are slots, see [VersionHistory]; those of a branch are
/// nodes.
///
/// The batch that created a node may change it. Once that batch is published, the node is immutable, and any thread may read it.
final class TreeNode {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    final long batch;
    final boolean isLeaf;
    /// Keys in this subtree are at or above `low` and below `high`; null means no upper bound.
    final byte[] low;
    final byte @Nullable [] high;
    /// Number of bytes that all keys between these bounds have in common.
    private final int prefixLength;
    /// The four bytes after the prefix of each key. They decide most comparisons, so that a search rarely reads a key from memory.
    private int[] heads;
    private Object[] entries;
    /// Number of live (not deleted) keys in this subtree.
    private int live;
    /// Number and size of all versions in this subtree, including compacted ones that were not dropped yet.
    private int versions;
    private long bytes;
    /// Size of the newest versions of the live keys.
    private long liveBytes;
    /// No key in this subtree changed after this revision.
    private long maxModRevision;
    /// A compaction below this revision drops nothing from this subtree.
    private long dueRevision = VersionHistory.NEVER;

    TreeNode(long batch, boolean isLeaf, byte[] low, byte @Nullable [] high, Object[] entries) {
        this.batch = batch;
        this.isLeaf = isLeaf;
        this.low = low;
        this.high = high;
        this.entries = entries;
        prefixLength = high == null ? 0 : Arrays.mismatch(low, high);
        heads = new int[entries.length];
        for (int i = 0; i < entries.length; i++) {
            heads[i] = isLeaf ? versionHead(VersionHistory.newest(entries[i])) : head(child(i).low);
            live += isLeaf ? VersionHistory.live(entries[i]) : child(i).live;
            maxModRevision = Math.max(maxModRevision,
                    isLeaf ? KeyVersion.modRevision(VersionHistory.newest(entries[i])) : child(i).maxModRevision);
            dueRevision = Math.min(dueRevision, dueRevision(i));
            include(i);
        }
    }

    private TreeNode(long batch, TreeNode from) {
        this.batch = batch;
        isLeaf = from.isLeaf;
        low = from.low;
        high = from.high;
        prefixLength = from.prefixLength;
        heads = from.heads;
        entries = from.entries.clone();
        live = from.live;
        versions = from.versions;
        bytes = from.bytes;
        liveBytes = from.liveBytes;
        maxModRevision = from.maxModRevision;
        dueRevision = from.dueRevision;
    }

    /// This node if the batch may change it, or else a copy.
    TreeNode writable(long newBatch) {
        return batch == newBatch ? this : new TreeNode(newBatch, this);
    }

    int size() {
        return entries.length;
    }

    long bytes() {
        return bytes;
    }

    private long bytes(int at) {
        return isLeaf ? VersionHistory.bytes(entries[at]) : child(at).bytes;
    }

    Object entry(int at) {
        return entries[at];
    }

    TreeNode child(int at) {
        return (TreeNode) entries[at];
    }

    /// Whether a compaction at this revision may have something to drop from this subtree.
    boolean isDue(long revision) {
        return dueRevision <= revision;
    }

    /// A compaction below the returned revision drops nothing from an entry.
    long dueRevision(int at) {
        return isLeaf ? VersionHistory.dueRevision(entries[at]) : child(at).dueRevision;
    }

    byte[] key(int at) {
        return isLeaf ? KeyVersion.key(VersionHistory.newest(entries[at])) : child(at).low;
    }

    private int head(byte[] key) {
        return head(key, prefixLength, key.length);
    }

    private int versionHead(byte[] version) {
        return head(version, KeyVersion.HEADER_BYTES + prefixLength, KeyVersion.valueOffset(version));
    }

    /// The first four bytes of `array[from, to)`, as a number that sorts in the same order. Fewer bytes are padded with zeros.
    private static int head(byte[] array, int from, int to) {
        if (to >= from + Integer.BYTES) {
            return (int) INTS.get(array, from);
        }
        int head = 0;
        for (int i = from; i < from + Integer.BYTES; i++) {
            head = head << Byte.SIZE | (i < to ? array[i] & 0xff : 0);
        }
        return head;
    }

    /// The position of a key, or `-1 - position` if the key is missing and would be inserted there.
    int search(byte[] key) {
        int head = head(key);
        int from = 0;
        int to = heads.length;
        while (from < to) {
            int middle = from + to >>> 1;
            int order = Integer.compareUnsigned(heads[middle], head);
            if (order == 0) {
                order = compare(middle, key);
            }
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return -1 - from;
    }

    private int compare(int at, byte[] key) {
        if (isLeaf) {
            byte[] version = VersionHistory.newest(entries[at]);
            return Arrays.compareUnsigned(version, KeyVersion.HEADER_BYTES, KeyVersion.valueOffset(version), key, 0, key.length);
        }
        return Arrays.compareUnsigned(child(at).low, key);
    }

    /// In a leaf, the position of the first entry at or above `key`; in a branch, the position of the child that covers `key`.
    int position(byte[] key) {
        int at = search(key);
        return at >= 0 ? at : isLeaf ? -1 - at : -2 - at;
    }

    // Mutators. Only the batch that owns this node may call them.

    void replace(int at, Object entry) {
        exclude(at);
        entries[at] = entry;
        include(at);
    }

    /// Subtracts an entry from the sums. A child that changes in place must be excluded before, and included afterwards.
    void exclude(int at) {
        addToSums(at, -1);
    }

    void include(int at) {
        addToSums(at, 1);
    }

    private void addToSums(int at, int sign) {
        versions += sign * (isLeaf ? VersionHistory.size(entries[at]) : child(at).versions);
        bytes += sign * bytes(at);
        liveBytes += sign * (isLeaf ? VersionHistory.liveBytes(entries[at]) : child(at).liveBytes);
    }

    void insert(int at, byte[] key, Object entry) {
        int[] newHeads = new int[heads.length + 1];
        System.arraycopy(heads, 0, newHeads, 0, at);
        System.arraycopy(heads, at, newHeads, at + 1, heads.length - at);
        newHeads[at] = head(key);
        heads = newHeads;
        Object[] newEntries = new Object[entries.length + 1];
        System.arraycopy(entries, 0, newEntries, 0, at);
        System.arraycopy(entries, at, newEntries, at + 1, entries.length - at);
        newEntries[at] = entry;
        entries = newEntries;
        include(at);
    }

    void remove(int at) {
        exclude(at);
        int[] newHeads = Arrays.copyOf(heads, heads.length - 1);
        System.arraycopy(heads, at + 1, newHeads, at, newHeads.length - at);
        heads = newHeads;
        Object[] newEntries = Arrays.copyOf(entries, entries.length - 1);
        System.arraycopy(entries, at + 1, newEntries, at, newEntries.length - at);
        entries = newEntries;
    }

    /// Records that a key in this subtree got a new slot at a revision, and whether the key was created or deleted.
    void recordChange(Object slot, int liveDelta, long revision) {
        live += liveDelta;
        maxModRevision = Math.max(maxModRevision, revision);
        dueRevision = Math.min(dueRevision, VersionHistory.dueRevision(slot));
    }

    /// Records that a compaction below `nextDueRevision` has nothing more to drop from this subtree.
    void recordCompaction(long nextDueRevision) {
        dueRevision = nextDueRevision;
    }

    /// Moves the upper half of the entries to a new node.
    ///
    /// @return the two nodes that replace this one
    TreeNode[] split() {
        int half = entries.length / 2;
        byte[] middle = isLeaf ? separator(key(half - 1), key(half)) : key(half);
        return new TreeNode[]{new TreeNode(batch, isLeaf, low, middle, Arrays.copyOf(entries, half)),
                new TreeNode(batch, isLeaf, middle, high, Arrays.copyOfRange(entries, half, entries.length))};
    }

    /// The shortest key that is above `before`, and at or below `after`.
    static byte[] separator(byte[] before, byte[] after) {
        return Arrays.copyOf(after, Arrays.mismatch(before, after) + 1);
    }

    /// Merges this node and the next one.
    TreeNode merge(TreeNode next, long newBatch) {
        Object[] all = Arrays.copyOf(entries, entries.length + next.entries.length);
        System.arraycopy(next.entries, 0, all, entries.length, next.entries.length);
        return new TreeNode(newBatch, isLeaf, low, next.high, all);
    }

    /// A copy of this subtree with another lower bound.
    TreeNode withLow(byte[] newLow, long newBatch) {
        Object[] copy = entries.clone();
        if (!isLeaf) {
            copy[0] = child(0).withLow(newLow, newBatch);
        }
        return new TreeNode(newBatch, isLeaf, newLow, high, copy);
    }

    /// A copy of this subtree with another upper bound.
    TreeNode withHigh(byte @Nullable [] newHigh, long newBatch) {
        Object[] copy = entries.clone();
        if (!isLeaf) {
            copy[copy.length - 1] = child(copy.length - 1).withHigh(newHigh, newBatch);
        }
        return new TreeNode(newBatch, isLeaf, low, newHigh, copy);
    }

    /// Whether this subtree has no keys. An empty node never has siblings.
    boolean isEmpty() {
        return isLeaf ? entries.length == 0 : entries.length == 1 && child(0).isEmpty();
    }

    /// The lowest key in this subtree, which must not be empty.
    byte[] firstKey() {
        return isLeaf ? key(0) : child(0).firstKey();
    }

    // Reading. A null bound excludes nothing in this subtree.

    /// Visits the slots of a range in key order.
    ///
    /// @return whether the visitor wants to continue
    boolean visit(byte @Nullable [] from, byte @Nullable [] to, Visitor<Object> visitor) {
        return visit(from, to, 0, visitor);
    }

    /// Skips the subtrees that have no change at or after a revision.
    boolean visit(byte @Nullable [] from, byte @Nullable [] to, long fromRevision, Visitor<Object> visitor) {
        if (maxModRevision < fromRevision) {
            return true;
        }
        int first = from == null ? 0 : position(from);
        int end = end(to);
        for (int i = first; i < end; i++) {
            boolean more = isLeaf
                    ? visitor.visit(entries[i])
                    : child(i).visit(i == first ? from : null, i == end - 1 ? to : null, fromRevision, visitor);
            if (!more) {
                return false;
            }
        }
        return true;
    }

    private int end(byte @Nullable [] to) {
        return to == null ? entries.length : isLeaf ? position(to) : position(to) + 1;
    }

    /// Counts the keys of a range that existed at a revision. Descends only into nodes that lie partly outside the range or changed after
    /// that revision.
    long count(byte @Nullable [] from, byte @Nullable [] to, long revision) {
        if (from == null && to == null && maxModRevision <= revision) {
            return live;
        }
        long count = 0;
        int first = from == null ? 0 : position(from);
        int end = end(to);
        for (int i = first; i < end; i++) {
            count += isLeaf
                    ? VersionHistory.live(entries[i], revision)
                    : child(i).count(i == first ? from : null, i == end - 1 ? to : null, revision);
        }
        return count;
    }

    /// The size of a range without its compacted versions. Descends only into nodes that lie partly outside the range or have such versions.
    RangeSize size(byte @Nullable [] from, byte @Nullable [] to, long compacted) {
        if (from == null && to == null && !isDue(compacted + 1)) {
            return new RangeSize(live, liveBytes, versions - live, bytes - liveBytes);
        }
        RangeSize size = RangeSize.NONE;
        int first = from == null ? 0 : position(from);
        int end = end(to);
        for (int i = first; i < end; i++) {
            size = size.plus(isLeaf
                    ? VersionHistory.countedSize(entries[i], compacted)
                    : child(i).size(i == first ? from : null, i == end - 1 ? to : null, compacted));
        }
        return size;
    }

    /// The key whose versions cover an offset, if all versions are laid out in key order. The offset must be below [#bytes()].
    byte[] keyAt(long offset) {
        int at = 0;
        long rest = offset;
        while (rest >= bytes(at)) {
            rest -= bytes(at++);
        }
        return isLeaf ? key(at) : child(at).keyAt(rest);
    }
}
