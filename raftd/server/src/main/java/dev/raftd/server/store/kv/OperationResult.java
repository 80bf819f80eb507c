package dev.raftd.server.store.kv;

import dev.raftd.api.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of an [Operation].
public sealed interface OperationResult
        permits OperationResult.PutResult, OperationResult.Deleted, RangeResult, OperationResult.NestedResult {
    /// @param revision       the store's revision after this put
    /// @param createRevision the revision in which the key was created
    /// @param version        number of puts since then, including this one
    /// @param previous       the previous key-value; null if there was none or it was not requested
    record PutResult(long revision, long createRevision, long version, @Nullable KeyValue previous) implements OperationResult {
        public boolean existed() {
            return version > 1;
        }
    }

    /// @param revision the store's revision after these deletions
    /// @param count    number of deleted keys
    /// @param previous the deleted key-values, sorted by key, if requested
    record Deleted(long revision, long count, List<KeyValue> previous) implements OperationResult {
        public Deleted {
            previous = List.copyOf(previous);
        }
    }

    /// @param succeeded whether the compares held
    record NestedResult(boolean succeeded, List<OperationResult> results) implements OperationResult {
        public NestedResult {
            results = List.copyOf(results);
        }
    }
}
