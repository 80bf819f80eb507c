package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A union of key ranges. Adding a range and looking up a key take logarithmic time. Not thread-safe.
final class KeyRangeSet {
    /// The ranges by their first key. They are not empty and do not overlap.
    private final TreeMap<Bytes, KeyRange> ranges = new TreeMap<>();

    /// The number of separate ranges.
    int size() {
        return ranges.size();
    }

    void add(KeyRange keys) {
        if (keys.isEmpty()) {
            return;
        }
        KeyRange first = containing(keys.from());
        KeyRange joined = first == null ? keys : join(first, keys);
        Map.Entry<Bytes, KeyRange> next;
        while ((next = ranges.ceilingEntry(joined.from())) != null && joined.contains(next.getKey())) {
            joined = join(joined, next.getValue());
            ranges.remove(next.getKey());
        }
        ranges.put(joined.from(), joined);
    }

    /// @param second must start within `first`
    private static KeyRange join(KeyRange first, KeyRange second) {
        return first.to().isEmpty() || !second.to().isEmpty() && first.contains(second.to())
                ? first
                : new KeyRange(first.from(), second.to());
    }

    /// Adds the smaller set to the larger one and returns it. The caller must not use the other set afterwards.
    static KeyRangeSet union(KeyRangeSet a, KeyRangeSet b) {
        if (a.ranges.size() < b.ranges.size()) {
            return union(b, a);
        }
        b.ranges.values().forEach(a::add);
        return a;
    }

    @Nullable
    KeyRange containing(Bytes key) {
        Map.Entry<Bytes, KeyRange> floor = ranges.floorEntry(key);
        return floor != null && floor.getValue().contains(key) ? floor.getValue() : null;
    }

    boolean contains(Bytes key) {
        return containing(key) != null;
    }

    /// Iterates over the smaller of the two sets.
    boolean containsAny(NavigableSet<Bytes> keys) {
        if (keys.size() <= ranges.size()) {
            return keys.stream().anyMatch(this::contains);
        }
        return ranges.values().stream().anyMatch(range -> keys.ceiling(range.from()) instanceof Bytes key && range.contains(key));
    }

    /// Visits the parts of a range that are not in this set, in key order, until the visitor returns false.
    ///
    /// @return false if the visitor returned false
    boolean visitGaps(KeyRange keys, Predicate<KeyRange> visitor) {
        if (keys.isEmpty()) {
            return true;
        }
        KeyRange first = containing(keys.from());
        Bytes from = keys.from();
        for (KeyRange range : ranges.tailMap(first == null ? from : first.from()).values()) {
            if (range != first && !keys.contains(range.from())) {
                break;
            }
            if (from.compareTo(range.from()) < 0 && !visitor.test(new KeyRange(from, range.from()))) {
                return false;
            }
            if (range.to().isEmpty() || !keys.contains(range.to())) {
                return true;
            }
            from = range.to();
        }
        return visitor.test(new KeyRange(from, keys.to()));
    }
}
