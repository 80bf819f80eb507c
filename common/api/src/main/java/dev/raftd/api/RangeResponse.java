package dev.raftd.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of keys in ascending order.
///
/// @param index    the applied index at which the store was read
/// @param revision the revision at which the store was read
/// @param next     token for the next page; pass it as `page` in a request with the same prefix. Null on the last page.
public record RangeResponse(long index, long revision, List<KeyValue> kvs, @Nullable String next) {
    /// Maximum number of keys per page, and the largest allowed `limit`.
    public static final int KEYS_MAX = 1_000;
}
