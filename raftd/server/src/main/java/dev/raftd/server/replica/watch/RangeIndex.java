package dev.raftd.server.replica.watch;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the watched ranges that contain a key. Confined to one thread.
///
/// Single keys are found by hash. All other ranges are in an interval tree: an AVL tree ordered by the lower bound, in which each node
/// knows the highest upper bound below it. Its memory is linear in the number of ranges, even if they overlap.
///
/// @param <T> what is registered for a range
final class RangeIndex<T> {
    /// The items registered for one range. Equal ranges share one instance, which is also their node in the tree.
    private static final class RangeItems<T> {
        private final Set<T> items = new LinkedHashSet<>();
        private final KeyRange range;
        /// Ranges are visited in the order in which they were added.
        private final long sequence;
        private @Nullable RangeItems<T> left;
        private @Nullable RangeItems<T> right;
        private int height;
        /// The highest upper bound in this subtree, empty for no bound.
        private Bytes highest = Bytes.EMPTY;

        RangeItems(KeyRange range, long sequence) {
            this.range = range;
            this.sequence = sequence;
        }

        boolean isBefore(RangeItems<T> other) {
            int order = range.from().compareTo(other.range.from());
            return order == 0 ? sequence < other.sequence : order < 0;
        }

        /// Sets the children and recomputes the fields that depend on them.
        RangeItems<T> link(@Nullable RangeItems<T> newLeft, @Nullable RangeItems<T> newRight) {
            left = newLeft;
            right = newRight;
            height = 1 + Math.max(height(left), height(right));
            highest = higher(higher(range.to(), left), right);
            return this;
        }
    }

    private final Map<Bytes, RangeItems<T>> keys = new HashMap<>();
    private final Map<KeyRange, RangeItems<T>> ranges = new LinkedHashMap<>();
    private @Nullable RangeItems<T> root;
    private long sequence;

    void add(KeyRange range, T item) {
        if (range.isSingle()) {
            keys.computeIfAbsent(range.from(), k -> new RangeItems<>(range, 0)).items.add(item);
            return;
        }
        RangeItems<T> group = ranges.get(range);
        if (group == null) {
            group = new RangeItems<>(range, sequence++);
            ranges.put(range, group);
            root = insert(root, group);
        }
        group.items.add(item);
    }

    void remove(KeyRange range, T item) {
        if (range.isSingle()) {
            RangeItems<T> group = keys.get(range.from());
            if (group != null && group.items.remove(item) && group.items.isEmpty()) {
                keys.remove(range.from());
            }
            return;
        }
        RangeItems<T> group = ranges.get(range);
        if (group != null && group.items.remove(item) && group.items.isEmpty()) {
            ranges.remove(range);
            root = delete(Objects.requireNonNull(root), group);
        }
    }

    /// Visits every item whose range contains the key.
    void find(Bytes key, Consumer<T> visitor) {
        RangeItems<T> single = keys.get(key);
        if (single != null) {
            single.items.forEach(visitor);
        }
        if (root != null) {
            List<RangeItems<T>> found = new ArrayList<>();
            collect(root, key, found);
            found.sort(Comparator.comparingLong(group -> group.sequence));
            found.forEach(group -> group.items.forEach(visitor));
        }
    }

    List<T> all() {
        List<T> all = new ArrayList<>();
        keys.values().forEach(group -> all.addAll(group.items));
        ranges.values().forEach(group -> all.addAll(group.items));
        return all;
    }

    boolean isEmpty() {
        return keys.isEmpty() && ranges.isEmpty();
    }

    // the interval tree; methods that change a subtree return its new root

    private static <T> void collect(@Nullable RangeItems<T> node, Bytes key, List<RangeItems<T>> found) {
        if (node == null || !isBelow(key, node.highest)) {
            return;
        }
        collect(node.left, key, found);
        if (key.compareTo(node.range.from()) >= 0) {
            if (isBelow(key, node.range.to())) {
                found.add(node);
            }
            collect(node.right, key, found);
        }
    }

    private static boolean isBelow(Bytes key, Bytes bound) {
        return bound.isEmpty() || key.compareTo(bound) < 0;
    }

    private static Bytes higher(Bytes bound, @Nullable RangeItems<?> node) {
        return node != null && !bound.isEmpty() && isBelow(bound, node.highest) ? node.highest : bound;
    }

    private static int height(@Nullable RangeItems<?> node) {
        return node == null ? 0 : node.height;
    }

    private static <T> RangeItems<T> insert(@Nullable RangeItems<T> node, RangeItems<T> added) {
        if (node == null) {
            return added.link(null, null);
        }
        return added.isBefore(node)
                ? balance(insert(node.left, added), node, node.right)
                : balance(node.left, node, insert(node.right, added));
    }

    private static <T> @Nullable RangeItems<T> delete(RangeItems<T> node, RangeItems<T> removed) {
        if (node != removed) {
            return removed.isBefore(node)
                    ? balance(delete(Objects.requireNonNull(node.left), removed), node, node.right)
                    : balance(node.left, node, delete(Objects.requireNonNull(node.right), removed));
        }
        if (node.right == null) {
            return node.left;
        }
        RangeItems<T> successor = node.right;
        while (successor.left != null) {
            successor = successor.left;
        }
        return balance(node.left, successor, delete(node.right, successor));
    }

    /// Joins two subtrees whose heights differ by at most two.
    private static <T> RangeItems<T> balance(@Nullable RangeItems<T> left, RangeItems<T> node, @Nullable RangeItems<T> right) {
        if (left != null && left.height > height(right) + 1) {
            RangeItems<T> inner = left.right;
            return inner == null || inner.height <= height(left.left)
                    ? left.link(left.left, node.link(inner, right))
                    : inner.link(left.link(left.left, inner.left), node.link(inner.right, right));
        }
        if (right != null && right.height > height(left) + 1) {
            RangeItems<T> inner = right.left;
            return inner == null || inner.height <= height(right.right)
                    ? right.link(node.link(left, inner), right.right)
                    : inner.link(node.link(left, inner.left), right.link(inner.right, right.right));
        }
        return node.link(left, right);
    }
}
