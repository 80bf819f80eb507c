package dev.raftd.server.watch;

import dev.raftd.api.Bytes;
import dev.raftd.server.kv.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Finds the watched ranges that contain a key. Confined to one thread.
///
/// Single keys are found by hash. The bounds of all other ranges split the key space into segments, and each segment lists the ranges that
/// cover it:
///
///     ranges    a────────m        segments   a: {1}   f: {1, 2}   m: {2}   t: {}
///                    f───────t
///
/// @param <T> what is registered for a range
final class RangeIndex<T> {
    /// The items registered for one range. Equal ranges share one instance.
    private static final class RangeItems<T> {
        private final Set<T> items = new LinkedHashSet<>();
    }

    private final Map<Bytes, RangeItems<T>> keys = new HashMap<>();
    private final Map<KeyRange, RangeItems<T>> ranges = new LinkedHashMap<>();
    private final NavigableMap<Bytes, Set<RangeItems<T>>> segments = new TreeMap<>();
    /// Number of ranges that begin or end at each bound.
    private final Map<Bytes, Integer> bounds = new HashMap<>();

    RangeIndex() {
        segments.put(Bytes.EMPTY, new LinkedHashSet<>());
    }

    void add(KeyRange range, T item) {
        if (range.isSingle()) {
            keys.computeIfAbsent(range.from(), k -> new RangeItems<>()).items.add(item);
            return;
        }
        RangeItems<T> group = ranges.get(range);
        if (group == null) {
            group = new RangeItems<>();
            ranges.put(range, group);
            addBound(range.from());
            if (!range.to().isEmpty()) {
                addBound(range.to());
            }
            for (Set<RangeItems<T>> segment : covered(range)) {
                segment.add(group);
            }
        }
        group.items.add(item);
    }

    private void addBound(Bytes bound) {
        if (bounds.merge(bound, 1, Integer::sum) == 1) {
            segments.put(bound, new LinkedHashSet<>(segments.floorEntry(bound).getValue()));
        }
    }

    private Collection<Set<RangeItems<T>>> covered(KeyRange range) {
        if (range.to().isEmpty()) {
            return segments.tailMap(range.from(), true).values();
        }
        return range.from().compareTo(range.to()) < 0
                ? segments.subMap(range.from(), true, range.to(), false).values()
                : List.of();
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
            for (Set<RangeItems<T>> segment : covered(range)) {
                segment.remove(group);
            }
            removeBound(range.from());
            if (!range.to().isEmpty()) {
                removeBound(range.to());
            }
        }
    }

    private void removeBound(Bytes bound) {
        if (bounds.merge(bound, -1, Integer::sum) == 0) {
            bounds.remove(bound);
            segments.remove(bound);
        }
    }

    /// Visits every item whose range contains the key.
    void find(Bytes key, Consumer<T> visitor) {
        RangeItems<T> single = keys.get(key);
        if (single != null) {
            single.items.forEach(visitor);
        }
        for (RangeItems<T> group : segments.floorEntry(key).getValue()) {
            group.items.forEach(visitor);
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
}
