package dev.raftd.ctl.revert;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyCursor;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.LiveLeases;
import dev.raftd.ctl.revert.RevertPlan.Effect;
import dev.raftd.ctl.revert.RevertPlan.Step;
import dev.raftd.ctl.session.ProgressLine;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Compares the keys of an earlier revision with the current ones.
public final class RevertPlanner {
    private final Cluster cluster;
    private final boolean deletedOnly;
    private final boolean detachEndedLeases;
    private final ProgressLine progress;
    private final LiveLeases leases;

    /// @param deletedOnly       whether keys that exist now are left alone
    /// @param detachEndedLeases whether a key whose lease has ended is put back without a lease, instead of being skipped
    public RevertPlanner(Cluster cluster, boolean deletedOnly, boolean detachEndedLeases, ProgressLine progress) {
        this.cluster = cluster;
        this.deletedOnly = deletedOnly;
        this.detachEndedLeases = detachEndedLeases;
        this.progress = progress;
        leases = new LiveLeases(cluster);
    }

    /// Adds a step for each key that differs.
    public void compare(Bytes prefix, KeyCursor past, RevertPlan plan) throws RequestException, IOException {
        try (KeyCursor present = KeyCursor.of(cluster, KeySelection.of(prefix))) {
            KeyValue then = past.next();
            KeyValue now = present.next();
            for (long count = 0; then != null || now != null; count++) {
                int order = then == null ? 1 : now == null ? -1 : then.key().compareTo(now.key());
                if (then != null && order <= 0) {
                    putBack(then.key(), then.value(), then.lease(), order == 0 ? now : null, plan);
                    then = past.next();
                } else if (now != null && !deletedOnly) {
                    plan.add(removal(now));
                }
                if (order >= 0) {
                    now = present.next();
                }
                long compared = count;
                progress.update(() -> "comparing: " + compared + " keys");
            }
        }
    }

    /// Adds a step for each key of an earlier plan that still differs.
    public void resume(Bytes prefix, KeptPlan kept, RevertPlan plan) throws RequestException, IOException {
        try (KeyCursor present = KeyCursor.of(cluster, KeySelection.of(prefix))) {
            AtomicReference<@Nullable KeyValue> next = new AtomicReference<>(present.next());
            RevertPlan.forEachIn(kept.file(), step -> {
                KeyValue now = next.get();
                while (now != null && now.key().compareTo(step.key()) < 0) {
                    now = present.next();
                }
                next.set(now);
                now = now != null && now.key().equals(step.key()) ? now : null;
                if (step.effect() != Effect.DELETE && step.effect() != Effect.KEEP_NEW) {
                    putBack(step.key(), step.value(), step.lease(), now, plan);
                } else if (now != null) {
                    plan.add(removal(now));
                }
            });
        }
    }

    private static Step removal(KeyValue now) {
        return new Step(now.lease() == 0 ? Effect.DELETE : Effect.KEEP_NEW, now.key(), Bytes.EMPTY, 0, now.modRevision());
    }

    private void putBack(Bytes key, Bytes value, long lease, @Nullable KeyValue now, RevertPlan plan) throws RequestException, IOException {
        boolean hasSameValue = now != null && now.value().equals(value);
        long currentLease = now == null ? 0 : now.lease();
        // a service that has registered again has the same key under a new lease
        boolean hasLikeLease = (currentLease == 0) == (lease == 0);
        if ((deletedOnly && now != null) || (hasSameValue && hasLikeLease)) {
            return;
        }
        Step step = new Step(now == null ? Effect.CREATE : Effect.CHANGE, key, value, lease, now == null ? 0 : now.modRevision());
        if (currentLease != 0 && currentLease != lease) {
            plan.add(new Step(Effect.KEEP, key, value, lease, 0));
        } else if (lease == 0 || leases.contains(lease)) {
            plan.add(step);
        } else if (hasSameValue && currentLease == 0) {
            // an earlier revert has put the key back without its lease
            return;
        } else {
            plan.add(detachEndedLeases ? step.withoutLease() : new Step(Effect.SKIP, key, value, lease, 0));
        }
    }
}
