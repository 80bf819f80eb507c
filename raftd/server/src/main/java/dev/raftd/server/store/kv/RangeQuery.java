package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import org.jspecify.annotations.Nullable;

/// A query: which keys to read, at which revision, in which order, and what to return.
///
/// @param revision 0 for the current one
/// @param filter   applied before the limit; does not affect the count in the result
/// @param limit    maximum number of key-values, 0 for all
public record RangeQuery(KeyRange keys, long revision, Filter filter, RangeOrder order, long limit, Detail detail) implements Operation {
    /// Inclusive bounds of a key's revisions; 0 for no bound.
    public record Filter(long minModRevision, long maxModRevision, long minCreateRevision, long maxCreateRevision) {
        public static final Filter NONE = new Filter(0, 0, 0, 0);
    }

    /// Ties are broken by key.
    public record RangeOrder(Target target, boolean descending) {
        public static final RangeOrder BY_KEY = new RangeOrder(Target.KEY, false);
    }

    /// The sort criterion.
    public enum Target {
        KEY,
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE
    }

    /// What to return.
    public enum Detail {
        KEYS_AND_VALUES,
        /// Key-values with an empty value.
        KEYS_ONLY,
        COUNT_ONLY
    }

    public RangeQuery {
        Operation.requireKey(keys.from());
        if (revision < 0 || limit < 0) {
            throw new IllegalArgumentException("revision and limit must not be negative, but are " + revision + " and " + limit);
        }
    }

    /// All key-values of a range in the current state, sorted by key.
    public static RangeQuery of(KeyRange keys) {
        return new RangeQuery(keys, 0, Filter.NONE, RangeOrder.BY_KEY, 0, Detail.KEYS_AND_VALUES);
    }

    /// The same query, limited to keys after the given one; unchanged if it is null.
    public RangeQuery after(@Nullable Bytes key) {
        KeyRange rest = key == null || key.compareTo(keys.from()) < 0 ? keys : new KeyRange(KeyRange.after(key), keys.to());
        return new RangeQuery(rest, revision, filter, order, limit, detail);
    }

    public RangeQuery at(long newRevision) {
        return new RangeQuery(keys, newRevision, filter, order, limit, detail);
    }

    public RangeQuery limit(long newLimit) {
        return new RangeQuery(keys, revision, filter, order, newLimit, detail);
    }

    public RangeQuery filter(Filter newFilter) {
        return new RangeQuery(keys, revision, newFilter, order, limit, detail);
    }

    public RangeQuery order(RangeOrder newOrder) {
        return new RangeQuery(keys, revision, filter, newOrder, limit, detail);
    }

    public RangeQuery keysOnly() {
        return new RangeQuery(keys, revision, filter, order, limit, Detail.KEYS_ONLY);
    }

    public RangeQuery countOnly() {
        return new RangeQuery(keys, revision, filter, order, limit, Detail.COUNT_ONLY);
    }
}
