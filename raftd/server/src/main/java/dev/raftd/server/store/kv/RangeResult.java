package dev.raftd.server.store.kv;

import dev.raftd.api.KeyValue;
import java.util.List;

/// The result of a [RangeQuery].
///
/// @param revision the store's current revision, not the requested one
/// @param more     whether the limit cut off key-values
/// @param count    total number of keys in the range, regardless of filter and limit
public record RangeResult(long revision, List<KeyValue> kvs, boolean more, long count) implements OperationResult {
    public RangeResult {
        kvs = List.copyOf(kvs);
    }
}
