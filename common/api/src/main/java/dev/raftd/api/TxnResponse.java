package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a transaction.
///
/// @param succeeded whether all conditions held
/// @param results   one for each operation that ran
public record TxnResponse(long revision, boolean succeeded, List<OperationOutput> results) {
    public TxnResponse {
        results = List.copyOf(results);
    }

    /// The result of a nested transaction.
    ///
    /// @param succeeded whether the conditions held
    public record NestedTxn(boolean succeeded, List<OperationOutput> results) {
        public NestedTxn {
            results = List.copyOf(results);
        }
    }

    /// The member that has answered, as it saw itself. Ids are unsigned decimal numbers.
    ///
    /// @param leader `0` if the member knows none
    public record Responder(String clusterId, String id, long term, String leader) {}

    /// The result of one operation. A list is the last field, so that a client can process it while it arrives.
    ///
    /// @param revision the store's revision after the operation; only with `?details`
    /// @param count    the number of keys in the range of `get`, regardless of its limit; only on request, or with `?details`
    /// @param more     true if the limit of `get` has left keys out
    /// @param deleted  the number of keys that `delete` removed
    /// @param txn      the result of a nested transaction
    /// @param kvs      the keys that `get` found
    /// @param previous the keys before `put` or `delete`; only on request
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record OperationOutput(@Nullable Long revision, @Nullable Long count, @Nullable Boolean more, @Nullable Long deleted,
            @Nullable NestedTxn txn, @Nullable List<KeyValue> kvs, @Nullable List<KeyValue> previous) {
        public OperationOutput(@Nullable List<KeyValue> kvs, @Nullable Long deleted, @Nullable NestedTxn txn) {
            this(null, null, null, deleted, txn, kvs, null);
        }
    }
}
