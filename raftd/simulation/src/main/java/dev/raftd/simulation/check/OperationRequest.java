package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.KeyWrite;
import org.jspecify.annotations.Nullable;

/// A client's request.
public sealed interface OperationRequest {
    /// @param idempotencyKey null for none
    record WriteRequest(KeyWrite command, @Nullable Bytes idempotencyKey) implements OperationRequest {
        @Override
        public String toString() {
            Bytes value = command.value();
            String condition = command.ifRevision() == KeyWrite.UNCONDITIONAL ? "" : " if revision is " + command.ifRevision();
            return (value == null ? "delete " + command.key() : "put " + command.key() + "=" + shortened(value)) + condition;
        }
    }

    /// @param serializable whether any past state of the store is acceptable
    record Get(Bytes key, boolean serializable) implements OperationRequest {
        @Override
        public String toString() {
            return (serializable ? "serializable get " : "get ") + key;
        }
    }

    /// The first `limit` keys with this prefix after the key `after`.
    record RangeRead(Bytes prefix, @Nullable Bytes after, int limit, boolean serializable) implements OperationRequest {
        @Override
        public String toString() {
            return (serializable ? "serializable range " : "range ") + prefix + "*" + (after == null ? "" : " after " + after);
        }
    }

    /// Truncates a long value for display.
    static String shortened(Bytes value) {
        String text = value.toString();
        return text.length() <= 24 ? text : text.substring(0, 20) + "... (" + value.size() + " bytes)";
    }
}
