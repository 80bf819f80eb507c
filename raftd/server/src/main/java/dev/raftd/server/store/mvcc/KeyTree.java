package dev.raftd.server.store.mvcc;

import dev.raftd.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A copy-on-write B+tree with one writer that maps each key to its slot (its versions). [#share] gives readers a root that never changes.
/// Sharing copies nothing; the next batch copies each node before changing it for the first time.
final class KeyTree {
    private static final int ENTRIES_MAX = 48;
    /// A node with fewer entries is merged with its neighbour if the entries of both fit into one node.
    private static final int ENTRIES_MIN = ENTRIES_MAX / 4;
    /// The quota does not count the bounds of nodes. A bound longer than this is always a prefix of the next key, which is counted.
    private static final int SHORT_BOUND_BYTES = 128;

    private TreeNode root;
    private long batch = 1;

    KeyTree() {
        root = new TreeNode(batch, true, new byte[0], null, new Object[0]);
    }

    private KeyTree(TreeNode root) {
        this.root = root;
    }

    /// The current root, valid until the next change.
    TreeNode root() {
        return root;
    }

    /// The current root, which will never change.
    TreeNode share() {
        batch++;
        return root;
    }

    static @Nullable Object get(TreeNode root, byte[] key) {
        TreeNode node = root;
        while (!node.isLeaf) {
            node = node.child(node.position(key));
        }
        int at = node.search(key);
        return at >= 0 ? node.entry(at) : null;
    }

    /// Inserts or replaces the slot of a key.
    ///
    /// @param liveDelta 1 if the key was created, -1 if it was deleted, otherwise 0
    /// @param revision  the revision of the change
    void put(byte[] key, Object slot, int liveDelta, long revision) {
        root = root.writable(batch);
        put(root, key, slot, liveDelta, revision);
        if (root.size() > ENTRIES_MAX) {
            TreeNode parent = new TreeNode(batch, false, root.low, root.high, new Object[]{root});
            split(parent, 0);
            root = parent;
        }
    }

    private void put(TreeNode node, byte[] key, Object slot, int liveDelta, long revision) {
        node.recordChange(slot, liveDelta, revision);
        int at = node.search(key);
        if (!node.isLeaf) {
            int position = at >= 0 ? at : -2 - at;
            TreeNode child = writableChild(node, position);
            node.exclude(position);
            put(child, key, slot, liveDelta, revision);
            node.include(position);
            if (child.size() > ENTRIES_MAX) {
                split(node, position);
            }
        } else if (at >= 0) {
            node.replace(at, slot);
        } else {
            node.insert(-1 - at, key, slot);
        }
    }

    private TreeNode writableChild(TreeNode parent, int at) {
        TreeNode child = parent.child(at).writable(batch);
        parent.replace(at, child);
        return child;
    }

    private static void split(TreeNode parent, int at) {
        TreeNode[] halves = parent.child(at).split();
        parent.replace(at, halves[0]);
        parent.insert(at + 1, halves[1].low, halves[1]);
    }

    /// Drops the versions that a compaction at `revision` does not keep, in key order, and stops after about `budget` versions. Descends
    /// only into nodes that have such versions.
    ///
    /// @return the memory of the dropped versions
    long compact(long revision, int budget) {
        CompactionSlice slice = new CompactionSlice(revision, budget);
        while (slice.versionsLeft > 0 && root.isDue(revision)) {
            root = root.writable(batch);
            slice.compact(root);
            slice.emptyKeys.forEach(this::remove);
            slice.emptyKeys.clear();
        }
        return slice.droppedBytes;
    }

    private final class CompactionSlice {
        private final long revision;
        /// Keys without any version to keep. They are removed after the slice, because a removal can merge nodes.
        private final List<byte[]> emptyKeys = new ArrayList<>();
        private long versionsLeft;
        private long droppedBytes;

        CompactionSlice(long revision, int budget) {
            this.revision = revision;
            versionsLeft = budget;
        }

        void compact(TreeNode node) {
            long dueRevision = VersionHistory.NEVER;
            for (int i = 0; i < node.size(); i++) {
                if (versionsLeft > 0 && node.dueRevision(i) <= revision) {
                    if (!node.isLeaf) {
                        TreeNode child = writableChild(node, i);
                        node.exclude(i);
                        compact(child);
                        node.include(i);
                    } else if (!compactSlot(node, i)) {
                        continue;
                    }
                }
                dueRevision = Math.min(dueRevision, node.dueRevision(i));
            }
            node.recordCompaction(dueRevision);
        }

        /// @return whether the key remains
        private boolean compactSlot(TreeNode leaf, int at) {
            Object kept = VersionHistory.compact(leaf.entry(at), revision);
            int dropped = VersionHistory.size(leaf.entry(at)) - VersionHistory.size(kept);
            Invariant.check(dropped > 0, "a compaction at revision %d dropped nothing from a key that was due", revision);
            versionsLeft -= dropped;
            droppedBytes += VersionHistory.oldestBytes(leaf.entry(at), dropped);
            if (kept == null) {
                emptyKeys.add(leaf.key(at));
            } else {
                leaf.replace(at, kept);
            }
            return kept != null;
        }
    }

    /// Removes a key. It must be in the tree, and its newest version must be a tombstone.
    void remove(byte[] key) {
        root = root.writable(batch);
        remove(root, key);
        while (!root.isLeaf && root.size() == 1) {
            root = root.child(0);
        }
    }

    private void remove(TreeNode node, byte[] key) {
        int position = node.position(key);
        if (node.isLeaf) {
            node.remove(position);
        } else {
            TreeNode child = writableChild(node, position);
            node.exclude(position);
            remove(child, key);
            node.include(position);
            if (child.isEmpty()) {
                removeEmptyChild(node, position);
                return;
            }
            // the first child shares its bound with this node, so an ancestor shortens it
            if (position > 0 && child.low.length > SHORT_BOUND_BYTES && startsWith(key, child.low)) {
                shortenBound(node, position);
            }
            if (child.size() < ENTRIES_MIN && node.size() > 1) {
                merge(node, Math.max(position - 1, 0));
            }
        }
    }

    /// Gives the range of an empty child to its neighbour. An only child is removed later, together with its parent.
    private void removeEmptyChild(TreeNode parent, int at) {
        TreeNode empty = parent.child(at);
        if (at > 0) {
            parent.replace(at - 1, parent.child(at - 1).withHigh(empty.high, batch));
            parent.remove(at);
        } else if (parent.size() > 1) {
            parent.replace(0, parent.child(1).withLow(empty.low, batch));
            parent.remove(1);
        }
    }

    /// Makes the bound between a child and the previous one a prefix of the child's first key again.
    private void shortenBound(TreeNode parent, int at) {
        TreeNode child = parent.child(at);
        byte[] first = child.firstKey();
        if (!startsWith(first, child.low)) {
            byte[] bound = TreeNode.separator(child.low, first);
            parent.replace(at - 1, parent.child(at - 1).withHigh(bound, batch));
            parent.remove(at);
            parent.insert(at, bound, child.withLow(bound, batch));
        }
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    private void merge(TreeNode parent, int at) {
        TreeNode left = parent.child(at);
        TreeNode right = parent.child(at + 1);
        if (left.size() + right.size() <= ENTRIES_MAX) {
            parent.replace(at, left.merge(right, batch));
            parent.remove(at + 1);
        }
    }

    /// Builds a tree from slots in key order, without searching.
    static final class TreeBuilder {
        /// Leaves room for later insertions.
        private static final int ENTRIES = ENTRIES_MAX * 5 / 6;

        private final List<Object> slots = new ArrayList<>(ENTRIES);
        private final List<TreeNode> leaves = new ArrayList<>();
        private byte[] low = new byte[0];

        void add(Object slot) {
            if (slots.size() == ENTRIES) {
                byte[] high = TreeNode.separator(key(slots.getLast()), key(slot));
                leaf(high);
                low = high;
            }
            slots.add(slot);
        }

        private static byte[] key(Object slot) {
            return KeyVersion.key(VersionHistory.newest(slot));
        }

        private void leaf(byte @Nullable [] high) {
            leaves.add(new TreeNode(0, true, low, high, slots.toArray()));
            slots.clear();
        }

        KeyTree build() {
            leaf(null);
            List<TreeNode> level = leaves;
            while (level.size() > 1) {
                List<TreeNode> parents = new ArrayList<>();
                for (int i = 0; i < level.size(); i += ENTRIES) {
                    List<TreeNode> children = level.subList(i, Math.min(i + ENTRIES, level.size()));
                    parents.add(new TreeNode(0, false, children.getFirst().low, children.getLast().high, children.toArray()));
                }
                level = parents;
            }
            return new KeyTree(level.getFirst());
        }
    }
}
