package dev.raftd.server.store.kv;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What the store remembers of a command with a [RequestId]: enough to recognise a repeat and to return the same result.
///
/// The full result is not stored. To reproduce it, the store evaluates the repeated write against the revision that the original write
/// saw, without applying its changes.
///
/// @param fingerprint hash of the command, to reject another command with the same id
/// @param index       index of the entry that ran the command
/// @param before      the store's revision before the command
/// @param changed     whether the command changed the store; if so, the revision increased by one
/// @param refusal     null if the command took effect
record RememberedResult(long fingerprint, long index, long term, long before, boolean changed, @Nullable StoreRefusal refusal) {
    static final int BYTES = 4 * Long.BYTES + 2;

    private static final StoreRefusal[] REFUSALS = StoreRefusal.values();

    /// The store's revision after the command.
    long after() {
        return changed ? before + 1 : before;
    }

    void write(ByteBuffer out) {
        out.putLong(fingerprint).putLong(index).putLong(term).putLong(before).put((byte) (changed ? 1 : 0))
                .put((byte) (refusal == null ? 0 : refusal.ordinal() + 1));
    }

    static RememberedResult read(ByteBuffer in) {
        long fingerprint = in.getLong();
        long index = in.getLong();
        long term = in.getLong();
        long before = in.getLong();
        boolean changed = in.get() != 0;
        int refusal = in.get();
        return new RememberedResult(fingerprint, index, term, before, changed, refusal == 0 ? null : REFUSALS[refusal - 1]);
    }
}
