package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An atomic transaction: runs `then` if every condition holds, else `otherwise`.
///
///     {"if": [{"key": "a", "modRevision": 7}], "then": [{"put": "a", "value": "2"}], "else": [{"get": "a"}]}
@JsonInclude(JsonInclude.Include.NON_NULL)
public record TxnRequest(@JsonProperty("if") @Nullable List<TxnCondition> conditions,
        @Nullable List<TxnOperation> then, @JsonProperty("else") @Nullable List<TxnOperation> otherwise) {

    /// A condition on a key. Exactly one field besides the key and the relation is set. For a key that does not exist, the version,
    /// revisions and lease are 0.
    ///
    /// @param exists         whether the key exists
    /// @param modRevision    the revision of its last change
    /// @param createRevision the revision in which it was created
    /// @param version        number of puts since it was created
    /// @param lease          hexadecimal, 0 for none
    /// @param relation       how the key's field compares to the given value: `=` (the default), `!=`, `<` or `>`
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record TxnCondition(Bytes key, @Nullable Boolean exists, @Nullable Long modRevision, @Nullable Long createRevision,
            @Nullable Long version, @Nullable String lease, @Nullable Bytes value, @Nullable String relation) {
        public static TxnCondition exists(Bytes key, boolean exists) {
            return new TxnCondition(key, exists, null, null, null, null, null, null);
        }
    }

    /// An operation. Exactly one of `put`, `get`, `delete` and `txn` is set. For `put`, `get` and `delete`, the field's value is the key.
    ///
    /// @param value  the value for `put`
    /// @param lease  the lease for `put`, hexadecimal
    /// @param prefix whether `get` and `delete` apply to all keys with this prefix
    /// @param txn    a nested transaction
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record TxnOperation(@Nullable Bytes put, @Nullable Bytes value, @Nullable String lease, @Nullable Bytes get,
            @Nullable Bytes delete,
            @Nullable Boolean prefix, @Nullable TxnRequest txn) {
        public static TxnOperation put(Bytes key, Bytes value, @Nullable String lease) {
            return new TxnOperation(key, value, lease, null, null, null, null);
        }

        /// Puts a key unless it already has this value and lease, or has another lease. In the first case, the transaction succeeds. In
        /// the second, the one inside it does.
        ///
        /// @param lease hexadecimal, `0` for none
        public static TxnOperation putIfChanged(Bytes key, Bytes value, String lease) {
            TxnCondition sameValue = new TxnCondition(key, null, null, null, null, null, value, null);
            TxnCondition sameLease = new TxnCondition(key, null, null, null, null, lease, null, null);
            TxnOperation put = put(key, value, lease.equals("0") ? null : lease);
            List<TxnCondition> otherLease = Stream.of("0", lease).distinct()
                    .map(each -> new TxnCondition(key, null, null, null, null, each, null, "!=")).toList();
            return unless(List.of(sameValue, sameLease), unless(otherLease, put));
        }

        private static TxnOperation unless(List<TxnCondition> conditions, TxnOperation operation) {
            return new TxnOperation(null, null, null, null, null, null, new TxnRequest(conditions, List.of(), List.of(operation)));
        }

        public static TxnOperation get(Bytes key, boolean prefix) {
            return new TxnOperation(null, null, null, key, null, prefix, null);
        }

        public static TxnOperation delete(Bytes key, boolean prefix) {
            return new TxnOperation(null, null, null, null, key, prefix, null);
        }
    }
}
