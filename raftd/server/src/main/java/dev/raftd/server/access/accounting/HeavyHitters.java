package dev.raftd.server.access.accounting;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The heaviest keys of a stream, each with a value: Space-Saving, with eviction in batches. Not thread-safe.
///
/// A row's count starts at the highest count that was evicted so far, so no key has had more weight than its count. When the table has
/// twice its size, the lighter half is evicted. The [#error] then never exceeds the total weight divided by the size.
final class HeavyHitters<K, V> {
    static final class Row<K, V> {
        final K key;
        final V value;
        private long count;

        private Row(K key, V value, long count) {
            this.key = key;
            this.value = value;
            this.count = count;
        }
    }

    private final int size;
    private final Supplier<V> newValue;
    private final Map<K, Row<K, V>> rows = new HashMap<>();
    private long error;

    HeavyHitters(int size, Supplier<V> newValue) {
        this.size = size;
        this.newValue = newValue;
    }

    /// A table of keys without values.
    static <K> HeavyHitters<K, Boolean> ofKeys(int size) {
        return new HeavyHitters<>(size, () -> true);
    }

    /// Returns the key's value.
    V add(K key, long weight) {
        Row<K, V> row = rows.get(key);
        if (row == null) {
            if (rows.size() == 2 * size) {
                evict();
            }
            row = new Row<>(key, newValue.get(), error);
            rows.put(key, row);
        }
        row.count += weight;
        return row.value;
    }

    private void evict() {
        List<Row<K, V>> lighter = rows().subList(size, rows.size());
        error = lighter.getFirst().count;
        lighter.forEach(row -> rows.remove(row.key));
    }

    /// Heaviest first.
    List<Row<K, V>> rows() {
        return rows.values().stream().sorted(Comparator.comparingLong((Row<K, V> row) -> row.count).reversed()).toList();
    }

    @Nullable
    K heaviest() {
        return rows.isEmpty() ? null : rows().getFirst().key;
    }

    /// Whether the heaviest key stands out from the evicted ones, so that it is not an arbitrary one of many.
    boolean hasClearHeaviest() {
        return rows.isEmpty() || rows().getFirst().count >= 2 * error;
    }

    /// The most weight that a key can have had before its row was created, or without having a row.
    long error() {
        return error;
    }
}
