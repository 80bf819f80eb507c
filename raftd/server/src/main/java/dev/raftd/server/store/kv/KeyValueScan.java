package dev.raftd.server.store.kv;

import dev.raftd.api.KeyValue;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.Visitor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The key-values of a query. They are read from the store at each visit, so memory use does not depend on their number. Immutable.
public final class KeyValueScan {
    /// A sorted scan selects this many versions in each pass over its range.
    private static final int SORTED_PAGE_KEYS = 100_000;
    /// While it selects a page, a scan refers to up to twice as many versions.
    private static final int SORT_BYTES_PER_KEY = 40;
    static final KeyValueScan NONE = of(null);

    private final Consumer<Visitor<KeyVersion>> ordered;
    private final Consumer<Visitor<KeyVersion>> unordered;
    private final boolean withValues;

    private KeyValueScan(Consumer<Visitor<KeyVersion>> ordered, Consumer<Visitor<KeyVersion>> unordered, boolean withValues) {
        this.ordered = ordered;
        this.unordered = unordered;
        this.withValues = withValues;
    }

    /// @param version null for an empty scan
    static KeyValueScan of(@Nullable KeyVersion version) {
        Consumer<Visitor<KeyVersion>> single = visitor -> {
            if (version != null) {
                visitor.visit(version);
            }
        };
        return new KeyValueScan(single, single, true);
    }

    static KeyValueScan of(RangeReader reader, RangeQuery query) {
        if (query.detail() == RangeQuery.Detail.COUNT_ONLY) {
            return NONE;
        }
        Consumer<Visitor<KeyVersion>> byKey = visitor -> visitByKey(reader, query, visitor);
        Consumer<Visitor<KeyVersion>> ordered = isSorted(query) ? visitor -> visitSorted(reader, query, visitor) : byKey;
        // with a limit, the order decides which keys belong to the result
        return new KeyValueScan(ordered, query.limit() == 0 ? byKey : ordered, query.detail() == RangeQuery.Detail.KEYS_AND_VALUES);
    }

    private static boolean isSorted(RangeQuery query) {
        return !query.order().equals(RangeQuery.RangeOrder.BY_KEY) && !query.keys().isSingle();
    }

    static boolean isSortedOrFiltered(RangeQuery query) {
        return query.detail() != RangeQuery.Detail.COUNT_ONLY && (isSorted(query) || !query.filter().equals(RangeQuery.Filter.NONE));
    }

    private static long limit(RangeQuery query) {
        return query.limit() == 0 ? Long.MAX_VALUE : query.limit();
    }

    /// The approximate memory that a scan needs to sort its keys.
    static long sortBytes(RangeReader reader, RangeQuery query) {
        return isSorted(query) ? Math.min(Math.min(limit(query), SORTED_PAGE_KEYS), reader.count(query.keys())) * SORT_BYTES_PER_KEY : 0;
    }

    private static void visitByKey(RangeReader reader, RangeQuery query, Visitor<KeyVersion> visitor) {
        long[] left = {limit(query)};
        reader.visit(query.keys(), version -> !RangeReader.matches(query.filter(), version) || (visitor.visit(version) && --left[0] > 0));
    }

    private static void visitSorted(RangeReader reader, RangeQuery query, Visitor<KeyVersion> visitor) {
        KeyVersion last = null;
        for (long left = limit(query); left > 0; left -= SORTED_PAGE_KEYS) {
            List<KeyVersion> page = reader.first(query, last, Math.min(left, SORTED_PAGE_KEYS));
            for (KeyVersion version : page) {
                if (!visitor.visit(version)) {
                    return;
                }
            }
            if (page.size() < SORTED_PAGE_KEYS) {
                return;
            }
            last = page.getLast();
        }
    }

    /// Whether the query asked for values. The visited versions always have one.
    public boolean withValues() {
        return withValues;
    }

    /// Visits the versions in the order of the query.
    public void forEach(Consumer<KeyVersion> action) {
        ordered.accept(all(action));
    }

    /// Visits the same versions as [#forEach], but avoids sorting them where possible.
    public void forEachUnordered(Consumer<KeyVersion> action) {
        unordered.accept(all(action));
    }

    private static Visitor<KeyVersion> all(Consumer<KeyVersion> action) {
        return version -> {
            action.accept(version);
            return true;
        };
    }

    /// Copies a visited version.
    public KeyValue keyValue(KeyVersion version) {
        return RangeReader.keyValue(version, withValues);
    }

    List<KeyValue> toList() {
        List<KeyValue> kvs = new ArrayList<>();
        forEach(version -> kvs.add(keyValue(version)));
        return kvs;
    }
}
