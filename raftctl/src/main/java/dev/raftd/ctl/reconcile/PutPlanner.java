package dev.raftd.ctl.reconcile;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.LiveLeases;
import dev.raftd.ctl.reconcile.Step.Effect;
import org.jspecify.annotations.Nullable;

/// Decides what happens to a wanted key.
///
/// @param detachEndedLeases whether a key whose lease has ended is written without a lease, instead of being skipped
record PutPlanner(LiveLeases leases, boolean detachEndedLeases) {
    /// @param now the key in the store; null if it does not exist
    /// @return null if the key is as wanted
    @Nullable
    Step step(Bytes key, Bytes value, long lease, @Nullable KeyValue now) throws RequestException {
        boolean hasSameValue = now != null && now.value().equals(value);
        long currentLease = now == null ? 0 : now.lease();
        // a service that has registered again has the same key under a new lease
        if (hasSameValue && (currentLease == 0) == (lease == 0)) {
            return null;
        }
        if (currentLease != 0 && currentLease != lease) {
            return new Step(Effect.KEEP, key, value, lease, 0);
        }
        Step step = new Step(now == null ? Effect.CREATE : Effect.CHANGE, key, value, lease, now == null ? 0 : now.modRevision());
        if (lease == currentLease || leases.contains(lease)) {
            return step;
        }
        if (hasSameValue) {
            // an earlier run has written the key without its lease
            return null;
        }
        return detachEndedLeases ? step.withoutLease() : new Step(Effect.SKIP, key, value, lease, 0);
    }
}
