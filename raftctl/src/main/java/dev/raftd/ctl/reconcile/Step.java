package dev.raftd.ctl.reconcile;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.output.Printable;
import java.util.Locale;

/// What happens to a key that differs from the wanted one.
///
/// @param lease       0 for none
/// @param modRevision the revision of the key's last change when it was read; 0 if the key did not exist
public record Step(Effect effect, Bytes key, Bytes value, long lease, long modRevision) {
    /// Where a Kubernetes API server keeps its objects by default.
    public static final String REGISTRY = "/registry/";

    private static final int SHOWN_VALUE_BYTES_MAX = 60;

    /// A [KeptPlan] stores these names.
    public enum Effect {
        CREATE,
        CHANGE,
        DELETE,
        /// The key is left as it is, because its lease has ended.
        SKIP,
        /// The key is left as it is, because it now has another lease. It may be a lock that the lease's client holds.
        KEEP,
        /// Like [#KEEP], for a key that is not wanted.
        KEEP_NEW;

        public boolean writes() {
            return this == CREATE || this == CHANGE || this == DELETE;
        }

        String label() {
            return (this == KEEP_NEW ? KEEP : this).name().toLowerCase(Locale.ROOT);
        }
    }

    /// A step in the JSON form of a preview.
    public record PlannedKey(String action, Bytes key) {}

    /// The step for an existing key that is not wanted. The lease of an existing key is always live.
    static Step removal(KeyValue now) {
        return new Step(now.lease() == 0 ? Effect.DELETE : Effect.KEEP_NEW, now.key(), Bytes.EMPTY, 0, now.modRevision());
    }

    Step withoutLease() {
        return new Step(effect, key, value, 0, modRevision);
    }

    public PlannedKey planned() {
        return new PlannedKey(effect.label(), key);
    }

    /// The step's line in a preview.
    public String line() {
        String start = effect.label() + " " + Printable.word(key);
        return switch (effect) {
            case CREATE, CHANGE ->
                start + " = " + (value.size() > SHOWN_VALUE_BYTES_MAX ? "(" + value.size() + " bytes)" : Printable.word(value));
            case DELETE -> start;
            case SKIP -> start + ": its lease " + Long.toHexString(lease) + " has ended";
            case KEEP, KEEP_NEW -> start + ": it now belongs to a live lease";
        };
    }
}
