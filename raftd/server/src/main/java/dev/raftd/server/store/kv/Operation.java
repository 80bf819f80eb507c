package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import org.jspecify.annotations.Nullable;

/// One operation of a [Write]. It sees the changes of the previous operations.
public sealed interface Operation permits Operation.Put, Operation.Delete, RangeQuery, Write {
    /// Sets the value of a key.
    ///
    /// @param value    null to keep the current value; the write is rejected if there is none
    /// @param lease    the lease that the key is attached to, 0 for none, null to keep the current one; the write is rejected if the key or
    ///                 the lease does not exist
    /// @param previous whether the result includes the previous key-value
    record Put(Bytes key, @Nullable Bytes value, @Nullable Long lease, boolean previous) implements Operation {
        public Put {
            requireKey(key);
        }

        /// A put without a lease.
        public Put(Bytes key, Bytes value) {
            this(key, value, 0L, false);
        }

        /// Whether the key must exist, because its value or lease is kept.
        boolean needsExistingKey() {
            return value == null || lease == null;
        }
    }

    /// Deletes all keys of a range.
    ///
    /// @param previous whether the result includes the deleted key-values
    record Delete(KeyRange keys, boolean previous) implements Operation {
        public Delete {
            requireKey(keys.from());
        }
    }

    /// @throws IllegalArgumentException if the key is empty
    static void requireKey(Bytes key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key must not be empty");
        }
    }
}
