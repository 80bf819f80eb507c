package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import org.jspecify.annotations.Nullable;

/// A put or delete of one key, optionally with a condition: the simplest [Write], and all that `/v1/kv` offers.
///
/// @param value      null to delete the key
/// @param ifRevision [#UNCONDITIONAL], [#ABSENT], or the modification revision that the key must have
/// @param lease      the lease that the key is attached to, 0 for none
public record KeyWrite(Bytes key, @Nullable Bytes value, long ifRevision, long lease) {
    /// The write does not depend on the key's current state.
    public static final long UNCONDITIONAL = -1;
    /// The write happens only if the key does not exist.
    public static final long ABSENT = 0;

    public KeyWrite {
        Operation.requireKey(key);
        if (ifRevision < UNCONDITIONAL) {
            throw new IllegalArgumentException("ifRevision must be -1, 0 or a revision, not " + ifRevision);
        }
    }

    /// A put without a lease.
    public static KeyWrite put(Bytes key, Bytes value, long ifRevision) {
        return put(key, value, ifRevision, 0);
    }

    public static KeyWrite put(Bytes key, Bytes value, long ifRevision, long lease) {
        return new KeyWrite(key, value, ifRevision, lease);
    }

    public static KeyWrite delete(Bytes key, long ifRevision) {
        return new KeyWrite(key, null, ifRevision, 0);
    }

    public boolean isPut() {
        return value != null;
    }

    /// The equivalent transaction. If the condition does not hold, its result shows the key without its value.
    public Write command() {
        Write write = value == null ? Write.delete(key) : Write.of(new Operation.Put(key, value, lease, false));
        return ifRevision == UNCONDITIONAL ? write : write.ifRevision(key, ifRevision);
    }

    /// The inverse of [#command]; null if the command is not a write of this form.
    public static @Nullable KeyWrite of(Command command) {
        if (!(command instanceof Write write) || write.operations().size() != 1) {
            return null;
        }
        long ifRevision = write.compares().size() == 1 && write.compares().getFirst().operand() instanceof Compare.ModRevision condition
                ? condition.revision()
                : UNCONDITIONAL;
        KeyWrite simple = switch (write.operations().getFirst()) {
            case Operation.Put put ->
                put.value() == null || put.lease() == null ? null : new KeyWrite(put.key(), put.value(), ifRevision, put.lease());
            case Operation.Delete delete -> new KeyWrite(delete.keys().from(), null, ifRevision, 0);
            case RangeQuery _,Write _ -> null;
        };
        return simple != null && simple.command().equals(write) ? simple : null;
    }
}
