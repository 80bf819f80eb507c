package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.Visitor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the keys at one revision.
interface RangeReader {
    /// Decides whether key-values are copied into a result.
    @FunctionalInterface
    interface CopyLimit {
        /// @param needsDisk whether one of the values would be read from disk
        boolean allows(long bytes, boolean needsDisk);
    }

    @Nullable
    KeyVersion get(Bytes key);

    /// Visits the keys of a range in key order.
    void visit(KeyRange keys, Visitor<KeyVersion> visitor);

    long count(KeyRange keys);

    /// Answers a query.
    ///
    /// @param revision the store's current revision
    default RangeResult range(RangeQuery query, long revision) {
        return range(query, revision, (_, _) -> true);
    }

    /// @param mayCopy receives the size of the key-values before they are copied; if it returns false, the result leaves them out
    default RangeResult range(RangeQuery query, long revision, CopyLimit mayCopy) {
        if (query.keys().isSingle()) {
            KeyVersion found = get(query.keys().from());
            List<KeyVersion> matching = found != null && matches(query.filter(), found) ? List.of(found) : List.of();
            return result(query, revision, matching, found == null ? 0 : 1, mayCopy);
        }
        long count = count(query.keys());
        if (query.detail() == RangeQuery.Detail.COUNT_ONLY) {
            return new RangeResult(revision, List.of(), false, count);
        }
        // read one extra key to find out whether the limit cuts off the result
        long wanted = query.limit() == 0 || query.limit() == Long.MAX_VALUE ? Long.MAX_VALUE : query.limit() + 1;
        return result(query, revision, first(query, null, wanted), count, mayCopy);
    }

    /// The first versions that pass a query's filter, in the query's order. Ignores the query's limit. Memory use depends on `count`, not
    /// on the range.
    ///
    /// @param after the version after which to continue in that order, null to start at the beginning
    default List<KeyVersion> first(RangeQuery query, @Nullable KeyVersion after, long count) {
        boolean inKeyOrder = query.order().equals(RangeQuery.RangeOrder.BY_KEY);
        Comparator<KeyVersion> order = comparator(query.order());
        List<KeyVersion> found = new ArrayList<>();
        visit(inKeyOrder && after != null ? query.after(after.key()).keys() : query.keys(), version -> {
            if (matches(query.filter(), version) && (after == null || order.compare(version, after) > 0)) {
                found.add(version);
            }
            if (found.size() / 2 >= count) {
                keepFirst(found, order, count);
            }
            return !inKeyOrder || found.size() < count;
        });
        if (!inKeyOrder) {
            keepFirst(found, order, count);
        }
        return found;
    }

    private static void keepFirst(List<KeyVersion> versions, Comparator<KeyVersion> order, long count) {
        versions.sort(order);
        versions.subList((int) Math.min(count, versions.size()), versions.size()).clear();
    }

    private static RangeResult result(RangeQuery query, long revision, List<KeyVersion> found, long count, CopyLimit mayCopy) {
        if (query.detail() == RangeQuery.Detail.COUNT_ONLY) {
            return new RangeResult(revision, List.of(), false, count);
        }
        boolean more = query.limit() > 0 && found.size() > query.limit();
        boolean withValue = query.detail() == RangeQuery.Detail.KEYS_AND_VALUES;
        List<KeyVersion> returned = more ? found.subList(0, (int) query.limit()) : found;
        return new RangeResult(revision, copy(returned, withValue, mayCopy), more, count);
    }

    /// Converts versions to key-values; returns none if `mayCopy` rejects their size.
    static List<KeyValue> copy(List<KeyVersion> versions, boolean withValue, CopyLimit mayCopy) {
        long bytes = 0;
        boolean needsDisk = false;
        for (KeyVersion version : versions) {
            bytes += version.size() - (withValue ? 0 : version.valueSize());
            needsDisk = needsDisk || (withValue && version.needsDisk());
        }
        if (!mayCopy.allows(bytes, needsDisk)) {
            return List.of();
        }
        List<KeyValue> kvs = new ArrayList<>(versions.size());
        for (KeyVersion version : versions) {
            kvs.add(keyValue(version, withValue));
        }
        return kvs;
    }

    static KeyValue keyValue(KeyVersion version) {
        return keyValue(version, true);
    }

    static KeyValue keyValue(KeyVersion v, boolean withValue) {
        return new KeyValue(v.key(), withValue ? v.value() : Bytes.EMPTY, v.createRevision(), v.modRevision(), v.version(), v.lease());
    }

    static boolean matches(RangeQuery.Filter filter, KeyVersion v) {
        return isWithin(v.modRevision(), filter.minModRevision(), filter.maxModRevision())
                && isWithin(v.createRevision(), filter.minCreateRevision(), filter.maxCreateRevision());
    }

    private static boolean isWithin(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    static int compareKeys(KeyVersion a, KeyVersion b) {
        return Arrays.compareUnsigned(a.array(), a.keyOffset(), a.valueOffset(), b.array(), b.keyOffset(), b.valueOffset());
    }

    private static Comparator<KeyVersion> comparator(RangeQuery.RangeOrder order) {
        Comparator<KeyVersion> byKey = RangeReader::compareKeys;
        Comparator<KeyVersion> comparator = switch (order.target()) {
            case KEY -> byKey;
            case VERSION -> Comparator.comparingLong(KeyVersion::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyVersion::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyVersion::modRevision);
            case VALUE -> (a, b) -> a.compareValue(b.remembered().array(), b.valueOffset());
        };
        return (order.descending() ? comparator.reversed() : comparator).thenComparing(byKey);
    }
}
