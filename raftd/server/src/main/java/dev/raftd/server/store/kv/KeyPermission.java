package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;

/// A role's permission on keys. It keeps etcd's encoding of the range, because a revocation must repeat it exactly.
///
/// @param rangeEnd empty for only `key`; one zero byte for all keys from `key` on
public record KeyPermission(Type type, Bytes key, Bytes rangeEnd) {
    /// The order is that of etcd's numbers, and part of the formats.
    public enum Type {
        READ,
        WRITE,
        READWRITE;

        /// @throws IllegalArgumentException if no type has this number
        public static Type of(int number) {
            return switch (number) {
                case 0 -> READ;
                case 1 -> WRITE;
                case 2 -> READWRITE;
                default -> throw new IllegalArgumentException("unknown permission type " + number);
            };
        }

        public int number() {
            return switch (this) {
                case READ -> 0;
                case WRITE -> 1;
                case READWRITE -> 2;
            };
        }
    }

    public KeyRange keys() {
        return keys(key, rangeEnd);
    }

    static KeyRange keys(Bytes key, Bytes rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return KeyRange.of(key);
        }
        return rangeEnd.size() == 1 && rangeEnd.array()[0] == 0 ? KeyRange.from(key) : new KeyRange(key, rangeEnd);
    }

    boolean isValid() {
        return !key.isEmpty() && !keys().isEmpty();
    }

    boolean hasRange(Bytes otherKey, Bytes otherEnd) {
        return key.equals(otherKey) && rangeEnd.equals(otherEnd);
    }
}
