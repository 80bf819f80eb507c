package dev.raftd.server.start.upkeep;

import dev.raftd.api.Alarm;
import dev.raftd.api.SpaceTrend;
import dev.raftd.condition.Effects;
import dev.raftd.server.insight.inspect.Observation;
import dev.raftd.server.insight.space.ExpiryCounter.Expired;
import dev.raftd.server.insight.space.SpaceTracker;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.store.kv.StoreView;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/// Passes the state of a replica to its [SpaceTracker]. Must run once a second, on one thread at a time.
record SpaceSampler(Replica replica, SpaceTracker tracker) implements Runnable {
    void exportTo(PrometheusRegistry registry) {
        GaugeWithCallback.builder().name("raftd_store_full_in_seconds")
                .help("Time until the store reaches a limit; +Inf unless it grows steadily and will reach one soon.").callback(callback -> {
                    SpaceTrend trend = tracker.trend();
                    long millis = trend == null ? -1 : trend.forecast().fullInMillis();
                    callback.call(millis < 0 ? Double.POSITIVE_INFINITY : millis / 1e3);
                }).register(registry);
    }

    @Override
    public void run() {
        Expired expired = replica.expiries().take();
        // loading the store at a start is not growth
        if (tracker.trend() == null && !(replica.recovered().isDone() && replica.isReady())) {
            return;
        }
        tracker.sampleCompaction(System.nanoTime() / 1_000_000, replica.instruments().counters().earlyCompaction.getAndSet(null));
        Observation seen = replica.observe();
        Alarm full = replica.conditions().alarms().stream().filter(alarm -> Effects.of(alarm) == Effects.STORE_FULL).findFirst()
                .orElse(null);
        try (StoreView store = replica.store()) {
            tracker.sample(System.nanoTime() / 1_000_000, store, new SpaceTracker.MemberState(seen.capacity(), full,
                    !replica.historyGivesWay(), replica.leader() != 0, seen.view().store().leaseCount(), expired));
        }
    }
}
