package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.TxnRequest.TxnOperation;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A put, get or delete with all options of etcdctl.
public sealed interface KvOperation {
    /// The same operation in raftd's own API; empty if only etcd's API can express it.
    Optional<TxnOperation> plain();

    /// Parses a hexadecimal lease id; 0 means no lease.
    ///
    /// @throws IllegalArgumentException if the text is not a lease id
    static long leaseId(String text) {
        if (!text.matches("[0-9a-fA-F]{1,16}")) {
            throw new IllegalArgumentException("'" + text + "' is not a lease id of 1 to 16 hexadecimal digits");
        }
        return Long.parseUnsignedLong(text, 16);
    }

    /// @param lease       0 for none
    /// @param previous    whether to return the replaced value
    /// @param ignoreValue whether the key keeps its value
    /// @param ignoreLease whether the key keeps its lease
    record PutKey(Bytes key, Bytes value, long lease, boolean previous, boolean ignoreValue, boolean ignoreLease) implements KvOperation {
        @Override
        public Optional<TxnOperation> plain() {
            return previous || ignoreValue || ignoreLease
                    ? Optional.empty()
                    : Optional.of(TxnOperation.put(key, value, lease == 0 ? null : Long.toHexString(lease)));
        }
    }

    /// @param revision 0 for the current one
    /// @param limit    0 for all keys
    record GetKeys(KeySpan keys, long revision, long limit, boolean serializable, KeyDetail detail, KeyOrder order)
            implements
                KvOperation {
        @Override
        public Optional<TxnOperation> plain() {
            boolean isPlain = keys.isKeyOrPrefix() && revision == 0 && limit == 0 && !serializable && detail == KeyDetail.ALL
                    && order.equals(KeyOrder.BY_KEY);
            return isPlain ? Optional.of(TxnOperation.get(keys.key(), keys.prefix())) : Optional.empty();
        }
    }

    /// @param previous whether to return the deleted keys and values
    record DeleteKeys(KeySpan keys, boolean previous) implements KvOperation {
        @Override
        public Optional<TxnOperation> plain() {
            return keys.isKeyOrPrefix() && !previous ? Optional.of(TxnOperation.delete(keys.key(), keys.prefix())) : Optional.empty();
        }
    }

    /// The part of a read's result that the user wants.
    enum KeyDetail {
        ALL,
        KEYS,
        VALUES,
        COUNT;

        /// @throws IllegalArgumentException if the options contradict each other
        public static KeyDetail of(boolean keysOnly, boolean valuesOnly, boolean countOnly) {
            if (keysOnly ? valuesOnly || countOnly : valuesOnly && countOnly) {
                throw new IllegalArgumentException("only one of these is allowed: --keys-only, --print-value-only, --count-only");
            }
            return keysOnly ? KEYS : valuesOnly ? VALUES : countOnly ? COUNT : ALL;
        }
    }

    /// @param target the name of a sort target in etcd's API
    record KeyOrder(String target, boolean descending) {
        public static final KeyOrder BY_KEY = new KeyOrder("KEY", false);

        /// Parses the values of `--sort-by` and `--order`.
        ///
        /// @throws IllegalArgumentException if a value is unknown
        public static KeyOrder of(@Nullable String sortBy, @Nullable String order) {
            String target = switch (sortBy == null ? "" : sortBy.toUpperCase(Locale.ROOT)) {
                case "", "KEY" -> "KEY";
                case "CREATE" -> "CREATE";
                case "MODIFY" -> "MOD";
                case "VALUE" -> "VALUE";
                case "VERSION" -> "VERSION";
                default -> throw new IllegalArgumentException("--sort-by is '" + sortBy + "'; use KEY, CREATE, MODIFY, VALUE or VERSION");
            };
            return new KeyOrder(target, switch (order == null ? "" : order.toUpperCase(Locale.ROOT)) {
                case "", "ASCEND" -> false;
                case "DESCEND" -> true;
                default -> throw new IllegalArgumentException("--order is '" + order + "'; use ASCEND or DESCEND");
            });
        }
    }

    /// Parses the value of `--consistency`.
    ///
    /// @throws IllegalArgumentException if the value is unknown
    static boolean isSerializable(@Nullable String consistency) {
        return switch (consistency) {
            case null -> false;
            case "l" -> false;
            case "s" -> true;
            default -> throw new IllegalArgumentException("--consistency is '" + consistency + "'; use l or s");
        };
    }
}
