package dev.raftd.server.insight.space;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyPrefixes;
import dev.raftd.server.insight.space.PrefixTree.Branch;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.mvcc.KeySizes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.stream.Stream;

/// How the store's size was distributed at one time: the number of bytes below each bound of its largest prefixes. That gives the exact
/// size of these prefixes, and an interval for the size of any other range. Immutable.
final class SizeProfile {
    private static final int PREFIXES_MAX = 300;

    private final Bytes[] bounds;
    /// The bytes below each bound, and finally all bytes.
    private final long[] bytesBelow;

    /// @param root the tree of the whole store
    SizeProfile(KeySizes sizes, Branch root) {
        TreeSet<Bytes> sorted = new TreeSet<>();
        all(root).filter(branch -> branch.prefix.size() <= KeyPrefixes.SIZE_MAX)
                .sorted(Comparator.comparingLong(branch -> -branch.size.bytes())).limit(PREFIXES_MAX).forEach(branch -> {
                    sorted.add(branch.keys.from());
                    sorted.add(branch.keys.to());
                });
        sorted.remove(Bytes.EMPTY);
        bounds = sorted.toArray(Bytes[]::new);
        bytesBelow = new long[bounds.length + 1];
        for (int i = 0; i < bounds.length; i++) {
            bytesBelow[i + 1] = bytesBelow[i] + sizes.of(bounds[i], i + 1 < bounds.length ? bounds[i + 1] : Bytes.EMPTY).bytes();
        }
    }

    private static Stream<Branch> all(Branch branch) {
        return Stream.concat(Stream.of(branch), branch.children.stream().flatMap(SizeProfile::all));
    }

    /// The smallest change that agrees with this profile.
    ///
    /// @param bytes the present size of the range
    long growth(KeyRange keys, long bytes) {
        return bytes - Math.clamp(bytes, leastBytes(keys), mostBytes(keys));
    }

    boolean isExact(KeyRange keys) {
        return leastBytes(keys) == mostBytes(keys);
    }

    private long leastBytes(KeyRange keys) {
        return Math.max(0, below(keys.to(), false) - below(keys.from(), true));
    }

    private long mostBytes(KeyRange keys) {
        return below(keys.to(), true) - below(keys.from(), false);
    }

    /// The bytes below the next lower or higher bound. The first bound is the lowest possible key, and an empty key is the end.
    private long below(Bytes key, boolean roundUp) {
        int at = key.isEmpty() ? bounds.length : Arrays.binarySearch(bounds, key);
        return bytesBelow[at >= 0 ? at : roundUp ? -1 - at : -2 - at];
    }
}
