package dev.raftd.server.insight.space;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyPrefixes;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.mvcc.KeySizes;
import dev.raftd.server.store.mvcc.KeySizes.RangeSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Divides the keys of a view into a tree of prefixes, without visiting every key.
///
/// A prefix can have millions of children. After the first few, the search skips a fixed number of bytes before each child that it
/// measures. It cannot skip a whole child that is larger than this step, so it finds all children that matter.
final class PrefixTree {
    private static final int CHILDREN_WITHOUT_SKIPPING = 100;
    /// A single key is listed only if it takes this share of the root.
    private static final int KEY_PERCENT_MIN = 1;
    /// From this number of versions on, keys such as `job-1` and `job-2` are grouped under `job-`.
    private static final int NUMBERED_MIN = 10;
    private static final Comparator<Branch> LARGEST_FIRST = Comparator.comparingLong((Branch branch) -> branch.size.bytes()).reversed();

    /// @param children    the most children of one prefix
    /// @param steps       a child is always found if it is larger than the root divided by this
    /// @param measuredMax no further prefix is divided after this many children were measured
    record Effort(int depth, int children, int steps, int measuredMax) {}

    /// A prefix, or a single key.
    static final class Branch {
        final Bytes prefix;
        final KeyRange keys;
        final RangeSize size;
        private final int depth;
        /// Largest first.
        List<Branch> children = List.of();

        private Branch(Bytes prefix, KeyRange keys, RangeSize size, int depth) {
            this.prefix = prefix;
            this.keys = keys;
            this.size = size;
            this.depth = depth;
        }
    }

    private final KeySizes sizes;
    private final List<KeyRange> visible;
    private int measured;

    /// @param visible only these keys count; sorted, and without overlaps
    PrefixTree(KeySizes sizes, List<KeyRange> visible) {
        this.sizes = sizes;
        this.visible = visible;
    }

    /// Divides the largest prefixes first.
    Branch build(Bytes prefix, Effort effort) {
        Branch root = branch(prefix, KeyRange.prefix(prefix), 0);
        long stepBytes = visibleParts(root.keys).stream().mapToLong(this::storedBytes).sum() / effort.steps;
        PriorityQueue<Branch> undivided = new PriorityQueue<>(LARGEST_FIRST);
        undivided.add(root);
        measured = 0;
        while (!undivided.isEmpty() && measured < effort.measuredMax) {
            Branch parent = undivided.remove();
            if (parent.depth < effort.depth && !parent.keys.isSingle()) {
                parent.children = children(parent, stepBytes).stream().filter(child -> isListed(child, parent, root)).sorted(LARGEST_FIRST)
                        .limit(effort.children).toList();
                undivided.addAll(parent.children);
            }
        }
        return root;
    }

    /// The number of prefixes and keys that the last [#build] has measured.
    int measured() {
        return measured;
    }

    private static boolean isListed(Branch child, Branch parent, Branch root) {
        return child.size.bytes() > 0 && !child.prefix.equals(parent.prefix)
                && (!child.keys.isSingle() || 100 * child.size.bytes() >= KEY_PERCENT_MIN * root.size.bytes());
    }

    private List<Branch> children(Branch parent, long stepBytes) {
        List<Branch> children = new ArrayList<>();
        Bytes key = seek(parent.keys, 0);
        while (key != null) {
            Branch child = child(parent, key);
            measured++;
            // `job-` also contains `job-/`, which came earlier
            while (!children.isEmpty() && child.keys.encloses(children.getLast().keys)) {
                children.removeLast();
            }
            children.add(child);
            Bytes end = child.keys.to();
            key = end.isEmpty()
                    ? null
                    : seek(new KeyRange(end, parent.keys.to()), children.size() < CHILDREN_WITHOUT_SKIPPING ? 0 : stepBytes);
        }
        return children;
    }

    private Branch child(Branch parent, Bytes key) {
        int length = childLength(parent.prefix.size(), key);
        Bytes prefix = length == 0 ? key : Bytes.of(Arrays.copyOf(key.array(), length));
        return branch(prefix, length == 0 ? KeyRange.of(key) : KeyRange.prefix(prefix), parent.depth + 1);
    }

    /// The length of the next longer prefix of a key; 0 if the key stands alone.
    private int childLength(int parentLength, Bytes key) {
        int end = Math.min(key.size(), parentLength + KeyPrefixes.SIZE_MAX);
        for (int i = Math.max(1, parentLength); i < end; i++) {
            if (KeyPrefixes.isSeparator(key.array()[i])) {
                return i + 1;
            }
        }
        int stem = KeyPrefixes.size(key);
        if (stem > parentLength && stem < key.size()) {
            RangeSize numbered = size(new KeyRange(withLast(key, stem, '0'), withLast(key, stem, '9' + 1)));
            if (numbered.keys() + numbered.oldVersions() >= NUMBERED_MIN) {
                return stem;
            }
        }
        return end < key.size() ? end : 0;
    }

    private static Bytes withLast(Bytes key, int length, int last) {
        byte[] bytes = Arrays.copyOf(key.array(), length + 1);
        bytes[length] = (byte) last;
        return Bytes.of(bytes);
    }

    private Branch branch(Bytes prefix, KeyRange keys, int depth) {
        return new Branch(prefix, keys, size(keys), depth);
    }

    private RangeSize size(KeyRange keys) {
        RangeSize sum = RangeSize.NONE;
        for (KeyRange part : visibleParts(keys)) {
            sum = sum.plus(size(sizes, part));
        }
        return sum;
    }

    static RangeSize size(KeySizes sizes, KeyRange keys) {
        return sizes.of(keys.from(), keys.to());
    }

    private long storedBytes(KeyRange keys) {
        return sizes.storedBytes(keys.from(), keys.to());
    }

    /// Like [KeySizes#seek], among the visible keys of a range.
    private @Nullable Bytes seek(KeyRange keys, long skipBytes) {
        long rest = skipBytes;
        for (KeyRange part : visibleParts(keys)) {
            Bytes key = sizes.seek(part.from(), rest);
            if (key == null || part.contains(key)) {
                return key;
            }
            rest -= storedBytes(part);
        }
        return null;
    }

    List<KeyRange> visibleParts(KeyRange keys) {
        return keys.partsIn(visible);
    }
}
