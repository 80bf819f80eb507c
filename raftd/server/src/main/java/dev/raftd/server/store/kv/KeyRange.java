package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;

/// The keys from `from` up to but excluding `to`.
///
/// @param to empty for no upper bound; the range is empty if `to` is not above `from`
public record KeyRange(Bytes from, Bytes to) {
    public static final KeyRange ALL = new KeyRange(Bytes.of(new byte[1]), Bytes.EMPTY);

    /// A single key.
    public static KeyRange of(Bytes key) {
        return new KeyRange(key, after(key));
    }

    /// A key and all keys above it.
    public static KeyRange from(Bytes key) {
        return new KeyRange(key, Bytes.EMPTY);
    }

    /// All keys that start with a prefix; all keys if it is empty.
    public static KeyRange prefix(Bytes prefix) {
        return prefix.isEmpty() ? ALL : new KeyRange(prefix, prefixEnd(prefix));
    }

    /// The lowest key that is greater than every key starting with `prefix`; empty if there is none.
    private static Bytes prefixEnd(Bytes prefix) {
        byte[] bytes = prefix.array();
        int length = bytes.length;
        while (length > 0 && bytes[length - 1] == -1) {
            length--;
        }
        byte[] end = Arrays.copyOf(bytes, length);
        if (length > 0) {
            end[length - 1]++;
        }
        return Bytes.of(end);
    }

    /// The lowest key above the given one.
    public static Bytes after(Bytes key) {
        return Bytes.of(Arrays.copyOf(key.array(), key.size() + 1));
    }

    public boolean contains(Bytes key) {
        return key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to) < 0);
    }

    /// Whether every key of another range is in this one.
    public boolean encloses(KeyRange other) {
        return other.isEmpty() || other.from.compareTo(from) >= 0 && (to.isEmpty() || !other.to.isEmpty() && other.to.compareTo(to) <= 0);
    }

    /// The parts of this range that lie in the others.
    public List<KeyRange> partsIn(List<KeyRange> others) {
        List<KeyRange> parts = new ArrayList<>(1);
        for (KeyRange other : others) {
            Bytes start = other.from.compareTo(from) > 0 ? other.from : from;
            if (other.contains(start) && contains(start)) {
                parts.add(new KeyRange(start, !other.to.isEmpty() && contains(other.to) ? other.to : to));
            }
        }
        return parts;
    }

    /// Whether the range cannot contain any key.
    boolean isEmpty() {
        return !to.isEmpty() && from.compareTo(to) >= 0;
    }

    /// A view of the entries whose keys are in this range.
    <V> SortedMap<Bytes, V> select(SortedMap<Bytes, V> map) {
        return to.isEmpty() ? map.tailMap(from) : map.subMap(from, isEmpty() ? from : to);
    }

    /// Whether the range contains only one possible key.
    public boolean isSingle() {
        return to.size() == from.size() + 1 && to.array()[from.size()] == 0 && to.startsWith(from);
    }
}
