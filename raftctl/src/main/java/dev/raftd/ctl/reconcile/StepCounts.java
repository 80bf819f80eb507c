package dev.raftd.ctl.reconcile;

import dev.raftd.ctl.reconcile.Step.Effect;
import java.util.EnumMap;
import java.util.Map;

/// Counts steps by their effect. Confined to one thread.
public final class StepCounts {
    /// The JSON form.
    public record PlannedCounts(long create, long change, long delete, long skip, long keep) {}

    private final Map<Effect, Long> counts = new EnumMap<>(Effect.class);

    public void add(Step step) {
        counts.merge(step.effect(), 1L, Long::sum);
    }

    public long of(Effect effect) {
        return counts.getOrDefault(effect, 0L);
    }

    public long writes() {
        return of(Effect.CREATE) + of(Effect.CHANGE) + of(Effect.DELETE);
    }

    public long kept() {
        return of(Effect.KEEP) + of(Effect.KEEP_NEW);
    }

    public long all() {
        return writes() + of(Effect.SKIP) + kept();
    }

    public PlannedCounts planned() {
        return new PlannedCounts(of(Effect.CREATE), of(Effect.CHANGE), of(Effect.DELETE), of(Effect.SKIP), kept());
    }

    /// The summary of a preview.
    public String text() {
        return of(Effect.CREATE) + " to create, " + of(Effect.CHANGE) + " to change, " + of(Effect.DELETE) + " to delete" + leftOut();
    }

    /// The end of [#text] that counts the steps without a write; empty if there are none.
    public String leftOut() {
        return (of(Effect.SKIP) == 0 ? "" : ", " + of(Effect.SKIP) + " skipped (see --detach-ended-leases)")
                + (kept() == 0 ? "" : ", " + kept() + " kept for a live lease");
    }
}
