package dev.raftd.server.kv;

import dev.raftd.api.KeyValue;
import dev.raftd.server.mvcc.KeyVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Reads the result of a query in pages, so memory use does not depend on the size of the range. Not thread-safe.
public final class RangeCursor {
    /// Page size for queries in key order.
    private static final int PAGE_KEYS = 1_000;
    /// Page size for other orders, where each page scans the whole range.
    private static final int SORTED_PAGE_KEYS = 100_000;

    private final RangeReader reader;
    private final RangeQuery query;
    private final long revision;
    /// Selected versions that were not returned yet. They share their data with the store.
    private final Queue<KeyVersion> page = new ArrayDeque<>();
    private @Nullable KeyVersion lastReturned;
    private boolean isLastPage;
    /// Number of key-values that the limit still allows.
    private long remaining;

    RangeCursor(RangeReader reader, RangeQuery query, long revision) {
        this.reader = reader;
        this.query = query;
        this.revision = revision;
        isLastPage = query.detail() == RangeQuery.Detail.COUNT_ONLY;
        remaining = query.limit() == 0 ? Long.MAX_VALUE : query.limit();
    }

    public boolean hasNext() {
        return remaining > 0 && fillPage();
    }

    /// The next key-values that fit into `bytesMax`, but at least one if any is left.
    public List<KeyValue> next(long bytesMax) {
        boolean values = query.detail() == RangeQuery.Detail.KEYS_AND_VALUES;
        List<KeyValue> kvs = new ArrayList<>();
        long bytes = 0;
        while (hasNext()) {
            KeyVersion version = page.element();
            bytes += version.size() - (values ? 0 : version.valueSize());
            if (bytes > bytesMax && !kvs.isEmpty()) {
                break;
            }
            kvs.add(RangeReader.keyValue(version, values));
            lastReturned = page.remove();
            remaining--;
        }
        return kvs;
    }

    /// Builds the final part of the result: `kvs`, plus the revision, the `more` flag and the number of keys in the whole range.
    public RangeResult result(List<KeyValue> kvs) {
        return new RangeResult(revision, kvs, fillPage(), reader.count(query.keys()));
    }

    /// @return whether a version is left, regardless of the limit
    private boolean fillPage() {
        if (page.isEmpty() && !isLastPage) {
            long wanted = Math.min(remaining, query.order().equals(RangeQuery.RangeOrder.BY_KEY) ? PAGE_KEYS : SORTED_PAGE_KEYS) + 1;
            page.addAll(reader.first(query, lastReturned, wanted));
            isLastPage = page.size() < wanted;
        }
        return !page.isEmpty();
    }
}
