package dev.raftd.ctl.reconcile;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyCursor;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.LiveLeases;
import dev.raftd.ctl.reconcile.Step.Effect;
import dev.raftd.ctl.session.ProgressLine;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Compares the keys of an earlier revision with the current ones.
public final class RevertPlanner {
    private final Cluster cluster;
    private final boolean deletedOnly;
    private final ProgressLine progress;
    private final PutPlanner puts;

    /// @param deletedOnly       whether keys that exist now are left alone
    /// @param detachEndedLeases whether a key whose lease has ended is put back without a lease, instead of being skipped
    public RevertPlanner(Cluster cluster, boolean deletedOnly, boolean detachEndedLeases, ProgressLine progress) {
        this.cluster = cluster;
        this.deletedOnly = deletedOnly;
        this.progress = progress;
        puts = new PutPlanner(new LiveLeases(cluster), detachEndedLeases);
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
                    plan.add(Step.removal(now));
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
                    plan.add(Step.removal(now));
                }
            });
        }
    }

    private void putBack(Bytes key, Bytes value, long lease, @Nullable KeyValue now, RevertPlan plan) throws RequestException, IOException {
        Step step = deletedOnly && now != null ? null : puts.step(key, value, lease, now);
        if (step != null) {
            plan.add(step);
        }
    }
}
