package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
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

    /// How a `get` reads its keys. Every field is optional.
    ///
    /// @param revision the revision to read at
    /// @param limit    the maximum number of keys, which applies after sorting
    /// @param sort     `key` (the default), `value`, `version`, `createRevision` or `modRevision`
    /// @param only     `keys` to omit the values, or `count` for only the number of keys
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ReadOptions(@Nullable Long revision, @Nullable Long limit, @Nullable String sort, @Nullable Boolean descending,
            @Nullable String only) {
        public static final ReadOptions NONE = new ReadOptions(null, null, null, null, null);
    }

    /// An operation. Exactly one of `put`, `get`, `delete` and `txn` is set. For `put`, `get` and `delete`, the field's value is the key.
    /// Members of 0.6.0 refuse the fields after `txn`.
    ///
    /// @param value    the value for `put`
    /// @param lease    the lease for `put`, hexadecimal
    /// @param prefix   whether `get` and `delete` apply to all keys with this prefix
    /// @param txn      a nested transaction
    /// @param end      `get` and `delete` apply to the keys up to but excluding this one; one zero byte for no upper bound
    /// @param previous whether `put` and `delete` return the keys as they were
    /// @param keep     what `put` does not change: `value`, `lease` or both
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record TxnOperation(@Nullable Bytes put, @Nullable Bytes value, @Nullable String lease, @Nullable Bytes get,
            @Nullable Bytes delete, @Nullable Boolean prefix, @Nullable TxnRequest txn, @Nullable Bytes end, @Nullable Boolean previous,
            @Nullable List<String> keep, @Nullable ReadOptions read) {
        /// An operation that members of every release accept.
        public TxnOperation(@Nullable Bytes put, @Nullable Bytes value, @Nullable String lease, @Nullable Bytes get, @Nullable Bytes delete,
                @Nullable Boolean prefix, @Nullable TxnRequest txn) {
            this(put, value, lease, get, delete, prefix, txn, null, null, null, null);
        }

        public static TxnOperation put(Bytes key, Bytes value, @Nullable String lease) {
            return new TxnOperation(key, value, lease, null, null, null, null);
        }

        public static TxnOperation get(Bytes key, boolean prefix) {
            return new TxnOperation(null, null, null, key, null, prefix, null);
        }

        public static TxnOperation delete(Bytes key, boolean prefix) {
            return new TxnOperation(null, null, null, null, key, prefix, null);
        }
    }
}
