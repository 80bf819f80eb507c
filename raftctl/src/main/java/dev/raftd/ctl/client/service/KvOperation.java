package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.TxnRequest.ReadOptions;
import dev.raftd.api.TxnRequest.TxnOperation;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A put, get or delete with all options of etcdctl.
public sealed interface KvOperation {
    /// The operation as a step of `POST /v1/txn`. It has only the fields that it needs, because an older member refuses the others.
    TxnOperation step();

    private static @Nullable Boolean flag(boolean isSet) {
        return isSet ? Boolean.TRUE : null;
    }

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
        public TxnOperation step() {
            List<String> keep = Stream.of("value", "lease").filter(field -> field.equals("value") ? ignoreValue : ignoreLease).toList();
            return new TxnOperation(key, ignoreValue ? null : value, lease == 0 ? null : Long.toHexString(lease), null, null, null, null,
                    null, flag(previous), keep.isEmpty() ? null : keep, null);
        }
    }

    /// @param revision 0 for the current one
    /// @param limit    0 for all keys
    record GetKeys(KeySpan keys, long revision, long limit, boolean serializable, KeyDetail detail, KeyOrder order)
            implements
                KvOperation {
        @Override
        public TxnOperation step() {
            String only = switch (detail) {
                case ALL, VALUES -> null;
                case KEYS -> "keys";
                case COUNT -> "count";
            };
            ReadOptions read = new ReadOptions(revision == 0 ? null : revision, limit == 0 ? null : limit,
                    order.target().equals(KeyOrder.BY_KEY.target()) ? null : order.target(), flag(order.descending()), only);
            return new TxnOperation(null, null, null, keys.key(), null, keys.prefix(), null, keys.stepEnd(), null, null,
                    read.equals(ReadOptions.NONE) ? null : read);
        }

        /// The keys of a prefix or a range, for reading them page by page.
        public KeySelection selection(long readRevision) {
            return new KeySelection(keys.key(), keys.rangeEnd(), readRevision, serializable, detail == KeyDetail.KEYS);
        }
    }

    /// @param previous whether to return the deleted keys and values
    record DeleteKeys(KeySpan keys, boolean previous) implements KvOperation {
        @Override
        public TxnOperation step() {
            return new TxnOperation(null, null, null, null, keys.key(), keys.prefix(), null, keys.stepEnd(), flag(previous), null, null);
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

    /// @param target the value of [ReadOptions#sort]
    record KeyOrder(String target, boolean descending) {
        public static final KeyOrder BY_KEY = new KeyOrder("key", false);

        /// Parses the values of `--sort-by` and `--order`.
        ///
        /// @throws IllegalArgumentException if a value is unknown
        public static KeyOrder of(@Nullable String sortBy, @Nullable String order) {
            String target = switch (sortBy == null ? "" : sortBy.toUpperCase(Locale.ROOT)) {
                case "", "KEY" -> "key";
                case "CREATE" -> "createRevision";
                case "MODIFY" -> "modRevision";
                case "VALUE" -> "value";
                case "VERSION" -> "version";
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
