package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The key ranges on which roles have one kind of access: an interval tree, balanced as an AVL tree. All users share it, so a change of a
/// user or a role invalidates nothing. A change takes logarithmic time, and so does a lookup for each distinct range around the key.
/// Immutable.
final class PermissionIndex {
    static final PermissionIndex EMPTY = new PermissionIndex(null);

    /// An empty end means that the range has no bound.
    private static final Comparator<Bytes> END_ORDER = (a, b) -> (a.isEmpty() || b.isEmpty())
            ? Boolean.compare(a.isEmpty(), b.isEmpty())
            : a.compareTo(b);
    private static final Comparator<KeyRange> RANGE_ORDER = Comparator.comparing((KeyRange keys) -> keys.from())
            .thenComparing(KeyRange::to, END_ORDER);

    /// @param roles how many permissions each role has for exactly these keys; a role from etcd can have several
    private record Grant(KeyRange keys, TreePMap<String, Integer> roles) {
        Grant change(String role, int change) {
            int count = roles.getOrDefault(role, 0) + change;
            return new Grant(keys, count == 0 ? roles.minus(role) : roles.plus(role, count));
        }

        /// Iterates over the smaller of the two sets of roles.
        boolean appliesTo(AuthUser user) {
            return roles.size() < user.roles().size()
                    ? roles.keySet().stream().anyMatch(user::hasRole)
                    : user.roles().stream().anyMatch(roles::containsKey);
        }
    }

    /// @param end the highest end of a range in this subtree
    private record Node(@Nullable Node left, Grant grant, @Nullable Node right, int height, Bytes end) {}

    private final @Nullable Node root;

    private PermissionIndex(@Nullable Node root) {
        this.root = root;
    }

    /// @param change 1 to add a permission of the role, -1 to remove one that was added
    PermissionIndex change(String role, KeyRange keys, int change) {
        return new PermissionIndex(change(root, role, keys, change));
    }

    /// Of the user's ranges that contain the key, the one that ends last; null if there is none.
    @Nullable
    KeyRange containing(AuthUser user, Bytes key) {
        return containing(root, user, key, null);
    }

    /// Whether the user's ranges together contain all the keys. An inverted range selects nothing, but its response still shows the
    /// store's revision, so it counts as its first key.
    boolean covers(AuthUser user, KeyRange keys) {
        KeyRange range = containing(user, keys.from());
        while (range != null && END_ORDER.compare(range.to(), keys.to()) < 0) {
            range = containing(user, range.to());
        }
        return range != null;
    }

    private static @Nullable KeyRange containing(@Nullable Node node, AuthUser user, Bytes key, @Nullable KeyRange found) {
        if (node == null || !improves(node.end, key, found)) {
            return found;
        }
        KeyRange best = found;
        KeyRange keys = node.grant.keys;
        if (keys.from().compareTo(key) <= 0) {
            best = containing(node.right, user, key, best);
            if (improves(keys.to(), key, best) && node.grant.appliesTo(user)) {
                best = keys;
            }
        }
        return containing(node.left, user, key, best);
    }

    private static boolean improves(Bytes end, Bytes key, @Nullable KeyRange found) {
        return found == null ? (end.isEmpty() || end.compareTo(key) > 0) : END_ORDER.compare(end, found.to()) > 0;
    }

    private static @Nullable Node change(@Nullable Node node, String role, KeyRange keys, int change) {
        if (node == null) {
            return node(null, new Grant(keys, TreePMap.singleton(role, change)), null);
        }
        int order = RANGE_ORDER.compare(keys, node.grant.keys);
        if (order < 0) {
            return balance(change(node.left, role, keys, change), node.grant, node.right);
        }
        if (order > 0) {
            return balance(node.left, node.grant, change(node.right, role, keys, change));
        }
        Grant changed = node.grant.change(role, change);
        if (!changed.roles.isEmpty()) {
            return node(node.left, changed, node.right);
        }
        return node.right == null ? node.left : balance(node.left, first(node.right), withoutFirst(node.right));
    }

    private static Grant first(Node node) {
        return node.left == null ? node.grant : first(node.left);
    }

    private static @Nullable Node withoutFirst(Node node) {
        return node.left == null ? node.right : balance(withoutFirst(node.left), node.grant, node.right);
    }

    /// Joins two subtrees whose heights differ by at most two.
    private static Node balance(@Nullable Node left, Grant grant, @Nullable Node right) {
        if (left != null && left.height > height(right) + 1) {
            if (height(left.left) >= height(left.right)) {
                return node(left.left, left.grant, node(left.right, grant, right));
            }
            Node inner = Objects.requireNonNull(left.right);
            return node(node(left.left, left.grant, inner.left), inner.grant, node(inner.right, grant, right));
        }
        if (right != null && right.height > height(left) + 1) {
            if (height(right.right) >= height(right.left)) {
                return node(node(left, grant, right.left), right.grant, right.right);
            }
            Node inner = Objects.requireNonNull(right.left);
            return node(node(left, grant, inner.left), inner.grant, node(inner.right, right.grant, right.right));
        }
        return node(left, grant, right);
    }

    private static Node node(@Nullable Node left, Grant grant, @Nullable Node right) {
        return new Node(left, grant, right, Math.max(height(left), height(right)) + 1, laterEnd(left, laterEnd(right, grant.keys.to())));
    }

    private static Bytes laterEnd(@Nullable Node node, Bytes end) {
        return node != null && END_ORDER.compare(node.end, end) > 0 ? node.end : end;
    }

    private static int height(@Nullable Node node) {
        return node == null ? 0 : node.height;
    }
}
