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

    /// The result of one operation.
    ///
    /// @param kvs     the keys that `get` found
    /// @param deleted the number of keys that `delete` removed
    /// @param txn     the result of a nested transaction
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record OperationOutput(@Nullable List<KeyValue> kvs, @Nullable Long deleted, @Nullable NestedTxn txn) {}
}
